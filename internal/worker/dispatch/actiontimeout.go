package dispatch

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An action whose policy names no timeout has that of fate.DefaultLimit. The dispatcher counts the expiries, and the binding times the attempts.

// DefaultTimeout returns the time for which the present attempt may run without saving progress, or 0 if the policy names a timeout.
func (a *Action) DefaultTimeout() time.Duration { return time.Duration(a.defaultTimeout.Load()) }

// TimeToFinish returns the longest time for which the present attempt runs while Finishes is true.
func (a *Action) TimeToFinish() time.Duration { return max(a.Backoff.Timeout, a.DefaultTimeout()) }

// becomeLong is called when the action saves progress. Under the default timeout, nothing bounds the attempt from then on, so it no longer
// finishes, and gets the interruptions that it was spared.
func (a *Action) becomeLong() {
	finished := a.Finishes()
	if a.isLong.Swap(true) || !finished || a.Finishes() {
		return
	}
	c := a.attempt.c
	c.mu.Lock()
	if a.onCancel != nil && a.cancelHolds() {
		a.onCancel()
	}
	c.mu.Unlock()
	if a.onLong != nil {
		a.onLong()
	}
}

// checkTimeoutOfOnce parks the invocation before an attempt of an action that the code declares as at most once, unless its policy names a timeout.
// Such an attempt is the only one, so a default that is too short would leave long work unconfirmed. The code gets no error, which it might take
// for a failed attempt, and a replay of a recorded result needs no timeout.
func (a *Action) checkTimeoutOfOnce() error {
	if !a.isOnceByCode || a.Backoff.NamesTimeout() {
		return nil
	}
	fix := "Give the action a retry policy with a timeout, or set one in the default policy."
	if a.OfTool {
		fix = "Set a timeout in the agent's policy for tools, or in the default policy."
	}
	f := &engine.Failure{Message: fmt.Sprintf("the action %q must happen at most once, and has no timeout, so Pawl did not start it", a.name)}
	a.attempt.c.log.Warn("an action cannot start", "actor", a.attempt.req.Actor, "invocation", a.attempt.req.ID, LogParkingError, f.Message+". "+fix)
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	a.attempt.stopToPark(a.attempt.awaitingFix(engine.Hint{Fixes: []string{fix}}.Put(f)))
	return a.attempt.Check()
}
