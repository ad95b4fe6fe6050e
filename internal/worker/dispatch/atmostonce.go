package dispatch

import (
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Each attempt of an action that happens at most once is announced in a commit, with a mark that outlasts its release. Such an action in
// doubt gets no further attempt: its code learns that it is unconfirmed.

// CheckAtMostOnce returns an error unless an action with a declaration can happen at most once.
func (attempt *Attempt) CheckAtMostOnce(d Declaration) error {
	switch {
	case attempt.read: // it cannot have any action
	case d == ReadStep || d == RepeatStep:
		return attempt.errorf(engine.ErrBadMethod, "an action that happens at most once cannot also be declared as a read, or as safe to repeat")
	}
	return nil
}

// declare records what going back does with the action.
func (a *Action) declare(ctx context.Context) {
	if a.AtMostOnce = a.AtMostOnce || a.isMarked; a.AtMostOnce {
		a.Declared = KeepStep
	}
	a.attempt.run.declare(ctx, a.step, a.Declared)
}

var errCutOff = &engine.Failure{Message: "an earlier attempt started it, and received no answer"}

// endWithoutAttempt records the outcome of such an action that an earlier attempt or repetition has begun.
func (a *Action) endWithoutAttempt() (err error) {
	if a.began = time.Now(); a.earlier != nil {
		err = a.End(a.earlier)
	} else {
		_, err = a.Follow(a.attempt, fate.Unconfirm(a.policy(), a.past()), errCutOff)
	}
	a.release()
	return err
}

// unconfirmed returns the error for fate.Unconfirmed.
func (a *Action) unconfirmed(cause *engine.Failure) *engine.Failure {
	return engine.FlagUnconfirmed.Put(&engine.Failure{Message: fmt.Sprintf(
		"the action %q is unconfirmed: it may have happened, and is not tried again, since it must happen at most once: %s", a.name, cause.Shortened(briefFailure/4).Text())})
}

// parksUnconfirmed reports whether f passes on such an error of the attempt's own action, and a run or a caller would wait for the
// settlement. No operator could settle the action of an invocation that has ended. Worker.mu is held.
func (attempt *Attempt) parksUnconfirmed(f *engine.Failure) bool {
	if r := attempt.req; !engine.FlagUnconfirmed.IsOn(f) || attempt.run == nil && !r.Once && r.Delegation == nil {
		return false
	}
	return attempt.e.history.hasError(engine.FlagUnconfirmed)
}

// retriesUnconfirmed returns the reason to park an invocation whose code asks for a retry, which may be nil, because of such an error.
// No retry would end that error.
func (attempt *Attempt) retriesUnconfirmed(r *Retry) *engine.Failure {
	if r == nil || r.Cause == nil {
		return nil
	}
	steps := stepsOf(r.Cause)
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for _, id := range steps {
		if m := attempt.e.history.find(id); m != nil && m.hasError(engine.FlagUnconfirmed) {
			return attempt.awaitingSettlement(m.Result.Failure.From(id))
		}
	}
	return nil
}
