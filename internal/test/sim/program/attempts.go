package program

import (
	"hash/crc32"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The code declares some charges as at most once, and takes some refusals for attempts that were not done. Package unkind
// has partners whose requests take time.

// picks draws one of n debts.
func (r *run) picks(n uint32, debt string) bool {
	return (crc32.ChecksumIEEE([]byte(debt))+uint32(r.w.bank.seed))%n == 0
}

// isAtMostOnce leaves out the charges that would need a settlement, which the operator does not make, and those of methods, which may have a plain caller.
func (r *run) isAtMostOnce(debt string, a Act) bool {
	return a.Verb == Charge && !a.CleanUp && !a.Unchanged && a.Declared == dispatch.Undeclared && r.attempt.Run() != nil && r.picks(2, debt)
}

// isNotDone reports whether the code takes the refusal of an attempt for status 429.
func (r *run) isNotDone(action *dispatch.Action, debt string) bool {
	return action.AttemptNumber() == 1 && r.picks(3, debt)
}

// checkAtMostOnce is called before an attempt.
func (w *world) checkAtMostOnce(r *run, action *dispatch.Action) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.bank.of(action.Key())
	if c.atMostOnce = c.atMostOnce || action.AtMostOnce; c.atMostOnce && c.paid {
		w.failLocked("rule 1: %s sends the key %s again, although its action happens at most once", r.text(), c.key)
	}
}
