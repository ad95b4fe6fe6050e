package dispatch

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The engine is told why a run is in memory and makes no step (engine.Stay): it only waits, or it is stalled. One timer of
// the worker looks for the stalled runs, and for the attempts of actions that make no progress (actionattempts.go).

// staying is the part of a Run for the look at it.
type staying struct {
	looksLeft int // until the run is examined; 0 unless it is in stallWatch.runs
	warned    bool
}

// stallWatch has the runs that have changed lately. Worker.mu guards it.
type stallWatch struct {
	runs     map[*Run]struct{}
	attempts map[*Action]int // the attempts that run, with the looks until they are slow
	timer    *time.Timer     // nil while none runs
	due      time.Time       // of the next look
}

// A run is examined at the third look after its last change, which is after 60 to 90 s.
const (
	stallLookEvery = 30 * time.Second
	stallLooks     = 3
)

// mostLag is the delay of a look above which the process counts as overloaded, so that the look blames no code.
const mostLag = time.Second

// setStay tells the engine of a change in the background. Worker.mu is held.
func (attempt *Attempt) setStay(s *engine.Stay) {
	g := attempt.progress.Load()
	if g.stay == s {
		return
	}
	if g.stay = s; !g.telling {
		g.telling = true
		go attempt.tellStay(s)
	}
}

// tellStay sends the changes one at a time, so that the last one counts.
func (attempt *Attempt) tellStay(s *engine.Stay) {
	g := attempt.progress.Load()
	for again := true; again; {
		_, _ = attempt.Session().Send(attempt.ref(), effectsOf(engine.Progress{Stay: cmp.Or(s, &engine.Stay{})})) // the attempt continues without it
		attempt.c.mu.Lock()
		again = g.stay != s
		s, g.telling = g.stay, again
		attempt.c.mu.Unlock()
	}
}

// watchStalls returns the watch, whose timer runs. Worker.mu is held.
func (c *Worker) watchStalls() *stallWatch {
	w := &c.mu.stalls
	if w.timer == nil {
		w.runs, w.attempts, w.timer = map[*Run]struct{}{}, map[*Action]int{}, time.AfterFunc(stallLookEvery, c.lookForStalls)
		w.due = time.Now().Add(stallLookEvery)
	}
	return w
}

// watchForStall is called after a change of the run. Worker.mu is held.
func (r *Run) watchForStall() {
	if r.looksLeft == 0 {
		r.c.watchStalls().runs[r] = struct{}{}
	}
	r.looksLeft = stallLooks
}

// unwatch is called when the code of a run, which may be nil, has ended.
func (r *Run) unwatch() {
	if r != nil {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		delete(r.c.mu.stalls.runs, r)
	}
}

func (c *Worker) lookForStalls() {
	if lag := c.lagOfLook(); lag > mostLag {
		c.log.Warn("the process is overloaded, and its runs are slow: give it more processor time, or add workers", "lag", lag.Round(time.Second))
		c.mu.Lock()
		defer c.mu.Unlock()
		c.mu.stalls.lookLater()
		return
	}
	for r, why := range c.findStalls() {
		c.log.Warn("the run of a workflow is stalled", "actor", r.attempt.req.Actor, "invocation", r.attempt.req.ID, "why", why)
	}
}

// lagOfLook returns the time for which a look has waited for a processor and for the engine, or 0 if no run seems stalled. A run that
// waits for either looks like a run whose code hangs.
func (c *Worker) lagOfLook() time.Duration {
	c.mu.Lock()
	due, suspects := c.mu.stalls.due, false
	for r := range c.mu.stalls.runs {
		if suspects = r.looksLeft == 1 && r.stall() != ""; suspects {
			break
		}
	}
	c.mu.Unlock()
	if !suspects {
		return 0
	}
	c.session.Release() // has no effect, and queues behind the calls that wait for an engine in this process
	return time.Since(due)
}

// lookLater sets the timer for the next look. Worker.mu is held.
func (w *stallWatch) lookLater() {
	w.due = time.Now().Add(stallLookEvery)
	w.timer.Reset(stallLookEvery)
}

// findStalls tells the engine of the stalled runs, and returns those that are not logged yet.
func (c *Worker) findStalls() map[*Run]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	w, found := &c.mu.stalls, map[*Run]string{}
	for r := range w.runs {
		if r.looksLeft--; r.looksLeft > 0 {
			continue
		}
		delete(w.runs, r)
		if why := r.stall(); why != "" {
			if r.attempt.setStay(&engine.Stay{Stalled: why}); !r.warned {
				r.warned, found[r] = true, why
			}
		} else {
			r.attempt.showSlowAttempt()
		}
	}
	if w.findSlowAttempts(); len(w.runs)+len(w.attempts) == 0 {
		*w = stallWatch{}
	} else {
		w.lookLater()
	}
	return found
}

// stall explains why a run that has not changed for a minute is stalled, or returns "". Worker.mu is held.
func (r *Run) stall() string {
	attempt, g := r.attempt, r.attempt.progress.Load()
	works := r.replay.Count(replay.Looking, replay.Polling, replay.Working) > 0
	var what, remedy string
	switch {
	case r.c.mu.stopped, attempt.e.inv.Load() != attempt, g.held != nil, attempt.over.Load() && !g.rests:
		return ""
	case r.awaitsRoom:
		what = "has waited for memory for a minute, because other runs with many branches or children fill its process"
		remedy = "It continues when those end or leave memory. To run more of them at once, raise the memory limit of the workers"
	case g.rests:
		what = "is still executing a minute after Pawl ended its attempt"
		remedy = "Its code catches the signal that suspends a run, or blocks in its clean-up: let that signal pass, and restart the process"
	case r.replay.Count(replay.Held, replay.Ready) > 0 && (!works || r.code() == replay.Busy && !r.replay.Unordered()):
		what = "has a step that cannot continue, because its code has been busy for a minute"
		remedy = "Wait with Pawl's functions, and not with a loop, a lock, a channel or a timer of the language"
	case !works && attempt.out.Load() == 0:
		what = "has made no step for a minute, and is not waiting in a Pawl function"
		remedy = "Move slow work into an action, and replace a lock or a limiter that runs share with a limit of Pawl"
	default:
		return ""
	}
	if last := r.replay.Last(); last != nil {
		return fmt.Sprintf("the run %s. Its last step is %v. %s", what, last, remedy)
	}
	return fmt.Sprintf("the run %s. It has not reached its first step. %s", what, remedy)
}

// endSleeps makes the open sleeps due that are among the waits of TryNow. The run may be nil. Worker.mu is held.
func (r *Run) endSleeps(waits []engine.ID) {
	if r == nil {
		return
	}
	now, ended := time.Now(), map[engine.ID]bool{}
	for _, id := range waits {
		if m := r.attempt.e.history.find(id); m != nil && m.ID == id && m.Note == engine.NoteSleep && m.Next.After(now) {
			m.Next, ended[id] = now, true
		}
	}
	for w := range r.blocked {
		if slices.ContainsFunc(w.sleeps, func(id engine.ID) bool { return ended[id] }) {
			w.end()
		}
	}
}

// suspendWaitingRun lets the run of a paused actor leave memory if it only waits. Worker.mu is held.
func (a *actor) suspendWaitingRun() {
	if a.box == nil || !a.paused {
		return
	}
	for e := range a.box.line.Held {
		if attempt := e.inv.Load(); attempt != nil && attempt.run != nil && attempt.run.timer != nil {
			attempt.run.timer.Reset(0)
		}
	}
}
