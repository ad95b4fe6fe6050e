package dispatch

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// A try of an action that has run for 60 to 90 s without saving progress is slow. The engine then lists its invocation among the problems.
// Component.mu is held for all functions of this file.

// watchTry is called when a try begins, saves progress or ends.
func (a *Action) watchTry(runs bool) {
	c, g := a.attempt.c, a.attempt.progress.Load()
	if runs {
		c.watchStalls().tries[a] = stallLooks
	} else {
		delete(c.mu.stalls.tries, a)
	}
	if i := slices.Index(g.slowTries, a); i >= 0 {
		if g.slowTries = slices.Delete(g.slowTries, i, i+1); len(g.slowTries) == 0 {
			a.attempt.setStay(nil)
		}
		a.attempt.showSlowTry()
	}
}

func (w *stallWatch) findSlowTries() {
	for a := range w.tries {
		if w.tries[a]--; w.tries[a] == 0 {
			delete(w.tries, a)
			g := a.attempt.progress.Load()
			if g.slowTries = append(g.slowTries, a); len(g.slowTries) == 1 {
				a.attempt.showSlowTry()
			}
		}
	}
}

// showSlowTry tells the engine of the attempt's first slow try, if it has one.
func (attempt *Attempt) showSlowTry() {
	if slow := attempt.progress.Load().slowTries; len(slow) > 0 && !attempt.over.Load() {
		attempt.setStay(&engine.Stay{Stalled: fmt.Sprintf("a try of the action %q has run for a minute without progress. "+
			"If its call hangs, give the action a time-out. If it is long work, let it save its progress", slow[0].name)})
	}
}
