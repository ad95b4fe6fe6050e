package dispatch

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

// An attempt of an action that has run for 60 to 90 s without saving progress is slow. The engine then lists its invocation among the problems.
// Worker.mu is held for the functions that follow.

// watchAttempt is called when an attempt begins, saves progress or ends.
func (a *Action) watchAttempt(runs bool) {
	c, g := a.attempt.c, a.attempt.progress.Load()
	if runs {
		c.watchStalls().attempts[a] = stallLooks
	} else {
		delete(c.mu.stalls.attempts, a)
	}
	if i := slices.Index(g.slowAttempts, a); i >= 0 {
		if g.slowAttempts = slices.Delete(g.slowAttempts, i, i+1); len(g.slowAttempts) == 0 {
			a.attempt.setStay(nil)
		}
		a.attempt.showSlowAttempt()
	}
}

func (w *stallWatch) findSlowAttempts() {
	for a := range w.attempts {
		if w.attempts[a]--; w.attempts[a] == 0 {
			delete(w.attempts, a)
			g := a.attempt.progress.Load()
			if g.slowAttempts = append(g.slowAttempts, a); len(g.slowAttempts) == 1 {
				a.attempt.showSlowAttempt()
			}
		}
	}
}

// showSlowAttempt tells the engine of the attempt's first slow action attempt, if it has one.
func (attempt *Attempt) showSlowAttempt() {
	if slow := attempt.progress.Load().slowAttempts; len(slow) > 0 && !attempt.over.Load() {
		attempt.setStay(&engine.Stay{Stalled: slow[0].whySlow()})
	}
}

// whySlow describes a slow attempt, with its remedy.
func (a *Action) whySlow() string {
	text := fmt.Sprintf("an attempt of the action %q has run for a minute without progress", a.name)
	remedy := wording.SpellingOf(a.Language).ObeyTimeout
	limits := slices.DeleteFunc([]time.Duration{a.Backoff.Timeout, a.Backoff.ProgressTimeout, a.DefaultTimeout()}, func(d time.Duration) bool { return d <= 0 })
	if slices.Min(limits) > time.Minute {
		return fmt.Sprintf("%s. Its timeout of %v ends a hanging call only if you %s. If it is long work, let it save its progress", text, slices.Min(limits), remedy)
	}
	return fmt.Sprintf("%s, which exceeds its timeout of %v. The next attempt cannot start until that code returns, so %s", text, slices.Min(limits), remedy)
}
