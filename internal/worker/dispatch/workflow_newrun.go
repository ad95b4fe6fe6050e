package dispatch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// A start with Call.NewRun leaves as an offer of the kind engine.OfferStart.

var errNoStart = &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("only the start of a workflow can ask for a new run")}

// offerOfNewRun returns the offer for a start.
func (c *Worker) offerOfNewRun(call *Call) (Offer, error) {
	o := Offer{Offer: engine.Offer{
		Actor: call.To, Name: engine.StartName, Key: call.Key, Value: call.Payload, Kind: engine.OfferStart,
		NextRun: &engine.NextRun{Labels: call.labels, NotBefore: call.NotBefore, Within: min(max(call.Within, 0), longestWait), Release: c.cfg.Version},
	}}
	switch {
	case call.Method != engine.WorkflowMethod:
		return o, errNoStart
	case call.Key == "":
		return o, o.misused("the start of a new run needs a key, so that Pawl can recognize a repeated start: use the id of the order or of the webhook's event")
	}
	return o, c.check(call)
}

// sendNewRun is SendStart with Call.NewRun.
func (c *Worker) sendNewRun(ctx context.Context, call Call) (func(context.Context) (Started, error), error) {
	n, err := c.present(ctx)
	if err != nil {
		return nil, err
	}
	call.labels = LabelsOf(ctx)
	o, err := n.offerOfNewRun(&call)
	if err != nil {
		return nil, err
	}
	reply, err := n.sendAwaited(ctx, o)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (Started, error) {
		started := Started{ID: n.session.Origin().RunID(o.Actor)}
		resp, err := reply(ctx)
		switch {
		case err != nil:
		case isOfParkedRun(resp.Outcome):
			err = unknownReply(&o, errors.New("the last run waits for an operator"))
		default:
			started.Answer, err = answerIn(resp, o.Actor, o.Value)
			started.Handle = c.handleOf(&call, started.Answer, resp.StartToken)
		}
		return started, err
	}, nil
}

// answerIn reads the reply to the start of a run with an input.
func answerIn(resp *engine.Response, run engine.Actor, input []byte) (engine.StartAnswer, error) {
	switch o := resp.Outcome; {
	case resp.Input != 0 && !slices.Contains(fingerprint.OfNewRun(run, input), resp.Input):
		return engine.StartUnanswered, engine.StartKeyReused(run)
	case o.Failure != nil:
		return engine.StartUnanswered, &engine.Error{Code: engine.Code(o.Failure.Code), Actor: run.String(), Err: errors.New(o.Failure.Message)}
	case len(o.Value) == 0:
		return engine.StartUnanswered, nil
	}
	return engine.StartAnswer(resp.Outcome.Value[0]), nil
}

// startNewRun is Attempt.Tell with Call.NewRun. The start of a method leaves with the outcome, and so behind the method's cancels.
func (attempt *Attempt) startNewRun(ctx context.Context, call *Call) (engine.ID, error) {
	o, err := attempt.c.offerOfNewRun(call)
	if err = cmp.Or(err, o.Check()); err != nil {
		return engine.ID{}, err
	}
	id := attempt.c.session.Origin().RunID(call.To)
	if o.NextRun.Starter = attempt.asStarter(); attempt.run == nil {
		return id, attempt.Offer(ctx, o)
	}
	call.Once = "" // the step has the name of a plain start
	return attempt.run.tell(ctx, call, &engine.Request{Frame: engine.Frame{ID: id, Actor: call.To}}, engine.Effects{Offers: []engine.Offer{o.Offer}})
}
