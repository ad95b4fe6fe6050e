package dispatch

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/edition"
)

// The start of a method or a run leaves without an answer. The engine keeps a receipt, for which a run may ask. See decision 222.

// ErrNoAnswer is the error for a question about a start whose answer nobody has kept.
var ErrNoAnswer error = &engine.Error{Code: engine.ErrBadMethod, Err: errors.New(
	"it is unknown whether a run has begun: a client learns that about its start from a server newer than 0.7, and a workflow about a start that it has made in edition 3")}

// lacksReceipts reports whether the engine of an actor is of format 46 or older.
func (c *Component) lacksReceipts(a engine.Actor) bool {
	s, ok := c.sessionOf(a).(engine.AtMostOnceLacker)
	return ok && s.LacksAtMostOnce()
}

// asStarter returns engine.Request.Starter for the starts of the attempt.
func (attempt *Attempt) asStarter() *engine.Starter {
	switch {
	case !attempt.Edition().Has(edition.StartReceipts):
		return nil
	case attempt.run == nil:
		return &engine.Starter{Actor: attempt.req.Actor}
	}
	return &engine.Starter{Actor: attempt.req.Actor, Step: attempt.req.Step}
}

// askForReceipt names the attempt in a start. Each attempt of a method gives the same start the same token, so a retry finds its own run.
func (attempt *Attempt) askForReceipt(start *engine.Request) {
	if start.Starter = attempt.asStarter(); start.Starter != nil && attempt.run == nil {
		start.StartToken = engine.OnceID(attempt.req.Keys(), attempt.req.Step, engine.StartName+start.ID.String()).StartToken()
	}
}

// Began begins the step with which a run asks whether a start, which may be nil, has begun a run. The value is true or false in JSON.
func (s *Start) Began() (Pending, error) {
	if s == nil || !s.by.Edition().Has(edition.StartReceipts) {
		return Pending{}, ErrNoAnswer
	}
	step, err := s.by.Observe("began " + s.of.String())
	if err != nil {
		return Pending{}, err
	}
	return step.Await(s.readReceipt), nil
}

func (s *Start) readReceipt(ctx context.Context) (*engine.Outcome, error) {
	r := s.by
	defer r.watchOtherRun()()
	if r.c.lacksReceipts(s.of) {
		return nil, r.parkFor(ctx, errors.New("to ask whether a start has begun a run, a workflow needs a newer release of Pawl at the server: upgrade it, and resume"))
	}
	if err := r.c.commit(ctx, r.attempt.Session().Last()); err != nil { // the start has then arrived in its shard
		return nil, err
	}
	ask := Offer{Offer: engine.Offer{Kind: engine.OfferWithdrawal, Actor: s.of, Name: engine.StartName, Key: s.key}}
	for asked := 0; ; asked++ {
		resp, err := r.c.responseTo(ctx, ask)
		if err == nil && !isOfParkedRun(resp.Outcome) {
			return beganOutcome(answerIn(resp, s.of, s.input)), nil
		}
		if err != nil && !engine.CodeOf(err).Retryable() {
			return nil, err
		}
		if err := r.pauseBeforeLook(ctx, asked); err != nil {
			return nil, err
		}
	}
}

func beganOutcome(answer engine.StartAnswer, err error) *engine.Outcome {
	if answer == engine.StartUnanswered {
		return &engine.Outcome{Failure: failureOf(cmp.Or(err, ErrNoAnswer))}
	}
	return &engine.Outcome{Value: strconv.AppendBool(nil, answer == engine.StartBegan)}
}
