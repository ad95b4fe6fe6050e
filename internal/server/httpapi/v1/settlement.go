package v1

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Settlement is the body of POST /v1/invocations/{inv}/settle. An empty body parks an invocation that retries an action.
type Settlement struct {
	Step string `json:"step,omitempty"`
	Seen string `json:"seen,omitempty"` // of the step, from the invocation's doubts

	// The finding is one of three: the value with which the action has happened, its refusal, or NewKey.
	Answer
	NewKey bool `json:"new_key,omitempty"` // the action has not happened, and is tried with a new key
}

func (in *Settlement) checked() (s engine.Settlement, err error) {
	hasFinding := in.Value != nil || in.Error != nil || in.NewKey
	switch s = (engine.Settlement{Step: in.Step, Seen: in.Seen}); {
	case in.Step == "" && in.Seen == "" && !hasFinding:
	case in.Step == "" || in.Seen == "":
		err = problem(CodeBadRequest, "a settlement needs step and seen: send an empty body first, whose answer has both in doubts")
	default:
		s.Outcome, err = in.finding()
	}
	return s, err
}

// finding returns engine.Settlement.Outcome.
func (in *Settlement) finding() (*engine.Outcome, error) {
	switch hasOutcome := in.Value != nil || in.Error != nil; {
	case hasOutcome == in.NewKey || in.Value != nil && in.Error != nil:
		return nil, problem(CodeBadRequest, "a settlement needs exactly one of value (null if the action has no result), error and new_key")
	case in.Error != nil && in.Error.Code == "":
		return nil, problem(CodeBadRequest, "a settlement with an error needs the code by which the application knows that error: its registered code, or the name of its class. "+
			"--code is missing (over HTTP, error.code). Add it, as in: --error declined --code CardDeclined")
	case in.NewKey:
		return nil, nil
	}
	return in.outcome()
}

// settleStep serves POST /v1/invocations/{inv}/settle.
func (h *Handler) settleStep(w http.ResponseWriter, r *http.Request) error {
	var in Settlement
	if err := body(r, &in); err != nil {
		return err
	}
	in.Value = lifted(r, in.Value)
	s, err := in.checked()
	if err != nil {
		return err
	}
	return h.act(w, r, func(ctx context.Context, op engine.Operator, id engine.ID) error {
		before, err := op.Invocation(ctx, id)
		if err == nil {
			err = op.Settle(ctx, id, s)
		}
		switch deadline := time.Now().Add(parkWait); {
		case err != nil:
		case s.Step == "":
			_, err = awaitInvocation(ctx, op, id, deadline, hasStopped)
		default:
			_, err = awaitVerdict(ctx, op, &before, deadline)
		}
		return err
	})
}

// parkWait bounds the wait for an attempt that is still running, or for a worker. After that the answer has the status 202.
const parkWait = 5 * time.Second

// awaitInvocation describes an invocation once it is as wanted, or at the deadline.
func awaitInvocation(ctx context.Context, op engine.Operator, id engine.ID, deadline time.Time, isWanted func(*engine.Info) bool) (engine.Info, error) {
	waits := backoff.Doubling{Wait: time.Millisecond, Most: parkWait / 50}
	for {
		if in, err := op.Invocation(ctx, id); err != nil || isWanted(&in) || time.Now().After(deadline) {
			return in, err
		}
		time.Sleep(waits.Next())
	}
}

func hasStopped(in *engine.Info) bool {
	return !in.Status.InFlow() || in.Missing != "" && in.Doubts != nil
}

// awaitVerdict returns the doubts of a settled invocation, once its code has examined the findings or cannot do so now.
func awaitVerdict(ctx context.Context, op engine.Operator, before *engine.Info, deadline time.Time) ([]engine.Doubt, error) {
	after, err := awaitInvocation(ctx, op, before.Request.ID, deadline, func(in *engine.Info) bool {
		isParkedAgain := in.Status == engine.StatusParked && !in.Ended.Equal(before.Ended) // a call stays parked until its run comes to it
		return isParkedAgain || in.Missing != "" || !slices.ContainsFunc(in.Doubts, func(d engine.Doubt) bool { return d.Unaccepted })
	})
	if errors.Is(err, engine.ErrNotFound) { // it has ended, and nothing is kept of it
		return nil, nil
	}
	return after.Doubts, err
}
