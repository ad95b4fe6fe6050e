package pawl

import (
	"cmp"
	"context"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
)

// Request makes an [Offer] to the run of a workflow, and waits for the run's [Question.Reply]:
//
//	verdict, err := pawl.Request[Verdict](ctx, Checkout.Ref("c7"), "coupon", code, pawl.Key(clickID))
//
// The options are [Key], [Workflow.OrStart] and [NextRun]. A request with a known key gets the first reply to that key, while the run
// is open and for at least 7 days. That also holds if the first sender has made an Offer, in a method or through the outbox. The errors are:
//
//   - [ErrNotFound]: the run has ended without receiving the request, or refuses its name ([RefuseRequests]). Operators get no report.
//   - [ErrBadPayload]: the value does not fit the run's question, or the input of OrStart does not fit the workflow.
//   - [ErrNoReply]: the run has received the request, and has ended or made a tail call without a reply.
//   - [ErrParked]: the run waits for an operator. The request stays open.
//   - [ErrOutcomeUnknown]: ctx has ended. The request stays open, also if its run has not started yet.
//
// In a [Workflow] a request is a step, which happens once and takes no key. It takes [Undo], [Within] and a [Declaration]:
//
//	hold, err := pawl.Request[Hold](ctx, Stock.Ref(sku), "reserve", item, Release.Undo())
//
// The run waits on disk, also while the other run is parked. A cancel, the end of ctx and Within withdraw the request, which then
// returns [ErrCanceled] or [ErrExpired]. If the other run has received the request, the wait continues, so that no undo overtakes its effect.
// After ErrNoReply the step is in doubt.
//
// A method makes a request inside an action ([Act]), with the action's key.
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
	offer, err := newOffer(o.app, to.actor(), name, value, opts)
	if err != nil {
		return reply, err
	}
	send := o.comp.SendRequest
	if o.try != nil {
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
	offer, err := newOffer(o.app, to, name, value, others)
	if err = cmp.Or(err, refuseDeadline(ctx, o.try), undo.fits(reflect.TypeOf(value), reflect.TypeFor[Reply]())); err != nil {
		return reply, o.app.placed(err)
	}
	call, err := undo.call(ctx)
	if err != nil {
		return reply, err
	}
	ctx, scope, err := o.try.OpenAction(ctx)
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

// RefuseRequests lets a workflow refuse the requests with a name, which would otherwise wait for as long as the run is open:
//
//	err = pawl.RefuseRequests(ctx, "signature")
//
// The requests that wait, and all later ones, get [ErrNotFound]. That holds over tail calls, until the run asks for the name again.
// A repetition of an earlier request still gets its reply, and a plain [Offer] still waits.
func RefuseRequests(ctx context.Context, name string) error {
	o, err := stepOrigin(ctx, "RefuseRequests")
	if err != nil {
		return err
	}
	err = o.try.RefuseRequests(name)
	o.run().LeaveIfResting()
	return o.app.placed(err)
}

// Reply replies to the event that a workflow has received from the question, or to each event of its batch:
//
//	coupon := pawl.Ask[string](ctx, "coupon", nil)
//	code, err := coupon.Wait(ctx)
//	...
//	err = coupon.Reply(ctx, Verdict{Accepted: true})
//
// The reply is a step, and is sent once. The sender of a [Request] gets it when all earlier steps are committed. Reply does nothing
// for an event without a key, and returns [ErrBadMethod] if the question has no event or has a reply already.
func (q *Question[T]) Reply(ctx context.Context, value any) error {
	o, err := stepOrigin(ctx, "Reply")
	asked, unasked := q.question()
	if err = cmp.Or(err, unasked); err != nil {
		return err
	}
	encoded, err := encodeFor(exactjson.PlainJSON, o.app.cfg.Codec, value)
	if err != nil {
		return badPayload("encode", "reply", value, err)
	}
	err = asked.Reply(encoded)
	o.run().LeaveIfResting()
	return o.app.placed(err)
}
