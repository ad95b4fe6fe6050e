package dispatch

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Some actions cannot continue before their code changes. Each new release then gets one attempt at the invocation. A run and an undo function
// are parked meanwhile. A method is held, so that its caller and the later requests of its actor wait, as they do for a retry.

// codeNeedsFix is the code of the cause that marks the error of such an action.
const codeNeedsFix engine.Code = "action_needs_fix"

// awaitingFix returns f with that mark.
func (attempt *Attempt) awaitingFix(f *engine.Failure) *engine.Failure {
	if attempt.req.Method == engine.UndoMethod {
		return f.AwaitingRelease()
	}
	return f.Because(engine.Fail(codeNeedsFix, ""))
}

func awaitsFix(f *engine.Failure) bool {
	return slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return c.Is(codeNeedsFix) })
}

// parkKeyless parks the invocation for fate.Keyless.
func (a *Action) parkKeyless(cause *engine.Failure) error {
	attempt := a.attempt
	f := engine.Hint{
		Fixes: []string{"Fix the bug. The action then runs again."},
		Remedies: []string{
			"If the action has taken effect and must not run again, record its result before you deploy:\n" + command("settle", attempt.req),
			"To run it again on this release:\n" + command("resume", attempt.req),
			"If the action only reads, mark it " + attempt.spelling().ReadStep + ". Pawl then retries it after a bug too.",
		},
	}.Put(&engine.Failure{Causes: []*engine.Failure{cause}, Message: fmt.Sprintf(
		"action %q has a bug, and did not use its idempotency key, so a retry could repeat its effect: %s", a.name, cause.Text())})
	attempt.c.log.Warn("an action will not be retried automatically", "actor", attempt.req.Actor, "invocation", attempt.req.ID, LogParkingError, f.Message)
	return a.stop(attempt.awaitingFix(f))
}
