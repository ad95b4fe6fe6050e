package pawltest

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// LostAnswers makes [Explore] also test lost responses, with up to n in one run. The default is 0. The action runs and
// takes effect, but Pawl sees a timeout instead of its result.
//
// Each lost response is tested twice: the retry either runs normally, or fails with the declared error
// "explore.refused" without running. So your checks must accept both a result and an error for which
// pawl.OutcomeUnknown is true. A method that returns that error is held, which fails the test, unless the action has an
// undo. The retries of undos and deferred methods never fail in this way, and an action with pawl.AtMostOnce has no retry.
func LostAnswers(n int) Option { return optionFunc(func(c *config) { c.lostAnswers = n }) }

// beforeAnswer is the step at which an answer can be lost. Nothing else fails there, since BeforeResult follows.
const beforeAnswer Step = "answer"

var errLost = fmt.Errorf("the attempt timed out, because pawltest dropped its response: %w", context.DeadlineExceeded)

// Attempts implements probe.Losing.
func (o observer) Attempts(attempt *dispatch.Attempt, a *dispatch.Action, code func() (any, error)) (any, error) {
	run, s := runOf(attempt)
	if code = s.mortal(code); s == nil || o.w.cfg.lostAnswers == 0 {
		return code()
	}
	if _, doomed := o.w.doomed.LoadAndDelete(a.Key()); doomed {
		o.w.note(event{kind: started, text: fmt.Sprintf("the next attempt of the action %q is refused", a.Name())})
		return nil, pawl.Final(&pawl.AppError{Code: dispatch.ExploredRefusal, Message: "pawltest rejects the attempt that follows a lost response"})
	}
	v, err := code()
	if err != nil {
		return v, err
	}
	var f fault
	o.w.hold(s, place{step: beforeAnswer, what: a.Name(), run: run, fault: &f, atMostOnce: a.AtMostOnce})
	if !f.loses() {
		return v, nil
	}
	if f == refusal {
		o.w.doomed.Store(a.Key(), true)
	}
	o.w.note(event{kind: answerLost, by: run, text: a.Name(), atMostOnce: a.AtMostOnce})
	return nil, errLost
}

// lostAnswers returns a hint for each lost answer that another attempt follows.
func lostAnswers(events []event) (hints []string) {
	for _, e := range events {
		if e.kind == answerLost && !e.atMostOnce {
			hints = append(hints, fmt.Sprintf("the action %q of %v has happened, but its answer was lost. Give the service pawl.StepID(ctx) as "+
				"its idempotency key, so that it recognizes the retry; if it takes no key, use pawl.AtMostOnce. "+
				"If pawl.OutcomeUnknown is true for an error, the action may have "+
				"happened: give it a pawl.Undo, and try nothing else in its place.", e.text, e.by))
		}
	}
	return hints
}
