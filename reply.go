package pawl

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/exactjson"
)

// Request makes an [Offer] to the run of a workflow, and waits for the run's [Question.Reply]:
//
//	verdict, err := pawl.Request[Verdict](ctx, Checkout.Ref("c7"), "coupon", code, pawl.Key(clickID))
//
// The options are [Key], [Workflow.OrStart] and [NextRun]. A request with a known key gets the first reply to that key, for 7 days.
// That also holds if the first sender has made an Offer, in a method or through the outbox. The errors are:
//
//   - [ErrNotFound]: the run has ended without receiving the request. Operators get no report.
//   - [ErrNoReply]: the run has received the request, and has ended without a reply.
//   - [ErrParked]: the run waits for an operator. The request stays open.
//   - [ErrOutcomeUnknown]: ctx has ended. The request stays open, also if its run has not started yet.
//
// A method makes a request inside an action ([Act]), with the action's key.
func Request[Reply, In, Out any](ctx context.Context, to Ref[Workflow[In, Out]], name string, value any, opts ...TellOption) (reply Reply, err error) {
	o, err := answerOrigin(ctx, "a request")
	if err != nil {
		return reply, err
	}
	offer, err := newOffer(o.app, to.actor(), name, value, opts)
	if err != nil {
		return reply, err
	}
	outcome, err := o.comp.Request(ctx, offer)
	if err != nil {
		return reply, err
	}
	return resultOf[Reply](o.app, outcome)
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
