package pawl

import (
	"cmp"
	"context"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Request sends an event to a run, as [Offer] does, and waits for the run's reply ([Question.Reply]). Other systems
// call this an update.
//
//	verdict, err := pawl.Request[Verdict](ctx, Checkout.Ref("c7"), "coupon", code, pawl.Key(clickID))
//
// The options are [Key], [Workflow.OrStart] and [NextRun]. A repeated request with the same key gets the first reply,
// while the run is open and for at least 7 days. That also holds if the event was first sent with [Offer], in a method
// or through the outbox. The errors are:
//
//   - [ErrNotFound]: the run ended without receiving the request, or rejects its name ([RefuseRequests]). Pawl lists
//     nothing in `pawl problems`.
//   - [ErrBadPayload]: the value does not decode as the type that the run waits for, or the input of OrStart as the
//     workflow's input.
//   - [ErrNoReply]: the run received the request, but ended or made a tail call without replying.
//   - [ErrParked]: the run waits for a fix or an operator. The request stays open.
//   - [ErrOutcomeUnknown]: ctx ended. The request stays open, even if the run has not started yet.
//
// In a [Workflow], a request is a recorded step, so it happens once and takes no key. It takes [Undo], [Within] and a
// [Declaration]:
//
//	hold, err := pawl.Request[Hold](ctx, Stock.Ref(sku), "reserve", item, Release.Undo())
//
// The sending run waits on disk, even while the other run is parked. A cancellation, the end of ctx or Within withdraws
// the request, which then returns [ErrCanceled] or [ErrExpired]. But if the other run has already received the request,
// the wait continues, so that an undo cannot overtake its effect. After ErrNoReply, the step may or may not have taken
// effect.
//
// In a method, call Request inside an action ([Act]), with the action's key.
func Request[Reply, In, Out any](ctx context.Context, to Ref[Workflow[In, Out]], name string, value any, opts ...TellOption) (reply Reply, err error) {
	if o, err := originOf(ctx); actionOf(ctx) == nil && o.run() != nil {
		if err != nil {
			return reply, err
		}
		return requestAsStep[Reply](ctx, o, to.actor(), name, value, opts)
	}
	o, err := answerOrigin(ctx, "a request")
	if err != nil {
		return reply, err
	}
	offer, err := newOffer(&o, to.actor(), name, value, opts)
	if err != nil {
		return reply, err
	}
	send := o.comp.SendRequest
	if o.attempt != nil {
		send = actionOf(ctx).SendRequest
	}
	wait, err := send(ctx, offer)
	if err != nil {
		return reply, err
	}
	outcome, err := wait(ctx)
	if err != nil {
		return reply, err
	}
	return resultOf[Reply](o.app, outcome)
}

func requestAsStep[Reply any](ctx context.Context, o origin, to engine.Actor, name string, value any, opts []TellOption) (reply Reply, err error) {
	var undo *UndoOption
	var within time.Duration
	var others []TellOption
	for _, opt := range opts {
		switch opt := opt.(type) {
		case *UndoOption:
			undo = opt
		case AskOption:
			within = opt.within
		default:
			others = append(others, opt)
		}
	}
	offer, err := newOffer(&o, to, name, value, others)
	if err = cmp.Or(err, refuseDeadline(ctx, o.attempt), undo.fits(reflect.TypeOf(value), reflect.TypeFor[Reply]())); err != nil {
		return reply, o.app.placed(err)
	}
	call, err := undo.call(ctx)
	if err != nil {
		return reply, err
	}
	ctx, scope, err := o.attempt.OpenAction(ctx)
	if err != nil {
		return reply, o.app.logged(err)
	}
	defer scope.Close()
	var outcome *engine.Outcome
	step, err := o.run().NewRequest(offer, call, within)
	if err == nil {
		outcome, err = step.Outcome(ctx)
	}
	if o.run().LeaveIfResting(); err != nil {
		return reply, o.app.placed(err)
	}
	return stepResultOf[Reply](ctx, o.app, outcome)
}

// RefuseRequests makes a workflow reject each [Request] with this name. Call it once you no longer wait for that name,
// because such requests would otherwise block for as long as the run is open:
//
//	err = pawl.RefuseRequests(ctx, "signature")
//
// Waiting and later requests get [ErrNotFound]. That holds across tail calls, until the run waits for the name again. A
// repeat of an earlier request still gets its reply, and an event from [Offer] is still buffered.
func RefuseRequests(ctx context.Context, name string) error {
	o, err := stepOrigin(ctx, "RefuseRequests")
	if err != nil {
		return err
	}
	err = o.attempt.RefuseRequests(name)
	o.run().LeaveIfResting()
	return o.app.placed(err)
}

// Reply sends a reply to the [Request] that this wait received, or to each request of its batch:
//
//	coupon := pawl.Ask[string](ctx, "coupon", nil)
//	code, err := coupon.Wait(ctx)
//	...
//	err = coupon.Reply(ctx, Verdict{Accepted: true})
//
// The reply is a recorded step, and is sent once. The sender gets it when all earlier steps are committed. Reply does
// nothing for an event without a key. It returns [ErrBadMethod] if the wait has received no event, or if you have
// already replied.
func (q *Question[T]) Reply(ctx context.Context, value any) error {
	o, err := stepOrigin(ctx, "Reply")
	asked, unasked := q.question()
	if err = cmp.Or(err, unasked); err != nil {
		return err
	}
	encoded, err := valuecodec.EncodeFor(exactjson.PlainJSON, o.app.cfg.Codec, value)
	if err != nil {
		return valuecodec.BadPayload("encode", "reply", value, err)
	}
	noteFormerEncoding(&o, encoded, value)
	err = asked.Reply(encoded)
	o.run().LeaveIfResting()
	return o.app.placed(err)
}
