package v1

import (
	"context"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/engine"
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
	hasOutcome := in.Value != nil || in.Error != nil
	switch s = (engine.Settlement{Step: in.Step, Seen: in.Seen}); {
	case in.Step+in.Seen == "" && !hasOutcome && !in.NewKey:
	case in.Step == "" || in.Seen == "":
		err = problem(CodeBadRequest, "a settlement needs step and seen: send an empty body first, whose answer has both in doubts")
	case hasOutcome == in.NewKey || in.Value != nil && in.Error != nil:
		err = problem(CodeBadRequest, "a settlement needs exactly one of value (null if the action has no result), error and new_key")
	case in.Error != nil && in.Error.Code == "":
		err = problem(CodeBadRequest, "a refusal needs the code by which the application knows the error: its registered code, or the name of its class")
	case hasOutcome:
		s.Outcome, err = in.outcome()
	}
	return s, err
}

// settleStep serves POST /v1/invocations/{inv}/settle.
func (h *Handler) settleStep(w http.ResponseWriter, r *http.Request) error {
	var in Settlement
	if err := body(r, &in); err != nil {
		return err
	}
	s, err := in.checked()
	if err != nil {
		return err
	}
	return h.act(w, r, func(ctx context.Context, op engine.Operator, id engine.ID) error {
		if err := op.Settle(ctx, id, s); err != nil || s.Step != "" {
			return err
		}
		return awaitPark(ctx, op, id)
	})
}

// parkWait bounds the wait for a try that is still running, or for a worker. After that the answer has the status 202.
const parkWait = 5 * time.Second

func awaitPark(ctx context.Context, op engine.Operator, id engine.ID) error {
	for end := time.Now().Add(parkWait); time.Now().Before(end); time.Sleep(parkWait / 200) {
		if in, err := op.Invocation(ctx, id); err != nil || !in.Status.InFlow() {
			return err
		}
	}
	return nil
}
