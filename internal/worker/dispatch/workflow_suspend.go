package dispatch

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run is suspended when its code only waits, and no wait will end soon (replay.Idleness). Its attempt then ends without an
// outcome, and the engine moves the run to disk. An open call keeps the run in memory, since the callee refers to its caller.

// idleness measures how long a run has only waited, and has the data for the record that suspends the run.
type idleness struct {
	idleSince time.Time
	looks     int // counts the times since then that an unordered run has waited for replay.Patience
	timer     *time.Timer
	saving    sync.WaitGroup // see awaitSaving
	// suspendedFor is engine.Progress.Awaits once the attempt has ended in order to be suspended.
	suspendedFor      []engine.ID
	suspendedShielded bool      // is engine.Progress.Shielded then
	suspendedUndo     engine.ID // is engine.Progress.AwaitsUndo then
	suspendedUntil    time.Time // is engine.Progress.WakeAt then
}

// graceInCrowd replaces replay.Grace for a long sleep if more than Config.Sleepers runs wait in memory. A burst of starts would otherwise hold all runs of a
// second in memory, each with two goroutines.
const graceInCrowd = 50 * time.Millisecond

// mostInStay bounds engine.Stay.Awaits, which a run with thousands of delegates records again after each answer.
const mostInStay = 512

// saveAfter is the time after which a run that waits for a call records the order of the results that it has received since its last record.
const saveAfter = time.Second

func (r *Run) suspendAfter() time.Duration {
	return cmp.Or(r.attempt.e.actor.typ.Linger, r.c.cfg.Linger)
}

// watchIdleness restarts the timer after which leaveIfIdle looks at the run. Worker.mu is held, as for stopWatching.
func (r *Run) watchIdleness() {
	r.attempt.setStay(nil)
	r.watchForStall()
	after := replay.Grace(r.suspendAfter())
	if r.attempt.moves() {
		after = min(after, restAfter)
	}
	switch {
	case r.replay.Expects():
		after = replay.Patience
	case len(r.blocked)+len(r.attempt.progress.Load().waiters) == 0:
		if after = saveAfter; !r.replay.Unsaved() {
			r.stopWatching()
			return
		}
	case r.host != nil && r.code() != replay.Idle:
		r.askIdle()
	case r.c.mu.waitingRuns > r.c.cfg.Sleepers && r.onlySleepsLong():
		after = min(after, graceInCrowd)
	}
	if r.idleSince, r.looks = time.Now(), 0; r.timer == nil {
		r.timer = time.AfterFunc(after, r.leaveIfIdle)
	} else {
		r.timer.Reset(after)
	}
}

// onlySleepsLong reports whether each wait of the run is a sleep that is long enough to suspend the run.
func (r *Run) onlySleepsLong() bool {
	for w := range r.blocked {
		if w.questions != nil || time.Until(w.until) <= r.suspendAfter()+time.Second {
			return false
		}
	}
	return len(r.attempt.progress.Load().waiters) == 0
}

func (r *Run) stopWatching() {
	if r.timer != nil {
		r.timer.Stop()
	}
}

// leaveIfIdle ends the attempt of a run that only waits. If the run has to stay in memory, it records the order of its steps.
func (r *Run) leaveIfIdle() {
	attempt := r.attempt
	r.sendForOpenWaits()
	r.c.mu.Lock()
	where, again := r.whereabouts()
	switch {
	case where == replay.Suspend:
		r.beginSuspension()
	case where == replay.Rest:
		attempt.beginRest()
	case again > 0:
		r.timer.Reset(again)
	case r.replay.Expects() && time.Since(r.idleSince) >= replay.Patience:
		r.waitForThreads()
	}
	if where != replay.Stay {
		r.watchForStall()
	} else if attempt.progress.Load().stay == nil && r.onlyWaits() && !slices.ContainsFunc(attempt.progress.Load().waiters, (*Action).awaitsPermit) {
		awaited := r.awaited()
		attempt.setStay(&engine.Stay{Awaits: awaited[:min(len(awaited), mostInStay)]})
	}
	saves := !r.returned && !attempt.over.Load() && r.replay.Unsaved() && r.replay.Count(replay.Working) > 0
	if saves {
		r.saving.Add(1)
		defer r.saving.Done()
	}
	r.c.mu.Unlock()
	if where != replay.Stay {
		attempt.seat.close()
	} else if saves {
		attempt.RecordResults()
	}
}

// waitForThreads is called when the threads of an unordered run have not begun a recorded step in time. Worker.mu is held.
func (r *Run) waitForThreads() {
	if r.looks++; r.looks < r.replay.Looks(false) {
		r.timer.Reset(replay.Patience)
		return
	}
	r.replay.StopWaiting()
	r.advance()
}

// awaitSaving returns when no such record of a run, which may be nil, is under way. It follows Returned. The next run with the same id has the
// same numbers of step and attempt, so a record that came behind the outcome would enter the trail of that run.
func (r *Run) awaitSaving() {
	if r != nil {
		r.saving.Wait()
	}
}

// whereabouts decides whether the run stays in memory, and when to ask again. Worker.mu is held, as for the functions that follow.
func (r *Run) whereabouts() (replay.Whereabouts, time.Duration) {
	s, waits := r.attempt.idleness()
	if !waits || !r.onlyWaits() || r.owesDelegates() {
		return replay.Stay, 0
	}
	s.SuspendAfter, s.For = r.suspendAfter(), s.Now.Sub(r.idleSince)
	if r.keepsOthersOut() {
		s.SuspendAfter = min(s.SuspendAfter, yieldAfter)
	}
	s.Paused = r.attempt.e.actor.paused
	s.Crowded = r.c.mu.sleepers+r.c.mu.waitingRuns > r.c.cfg.Sleepers
	for w := range r.blocked {
		s.Pauses = append(s.Pauses, replay.Pause{Until: w.until, Answer: w.questions != nil, Stays: w.ended})
	}
	where, again := s.Where()
	if where != replay.Stay && (r.foreignWaits > 0 || r.sawForeign && !s.Crowded && !s.Paused && !s.Moves) {
		r.warnOfGoroutines()
		return replay.Stay, 0
	}
	if r.code() != replay.Idle {
		return replay.Stay, 0
	}
	return where, again
}

// onlyWaits reports whether all open steps of the run wait for a time, an answer or a permit.
func (r *Run) onlyWaits() bool {
	pauses := len(r.blocked) + len(r.attempt.progress.Load().waiters)
	return pauses > 0 && r.replay.Count(replay.Working) == pauses && r.replay.Count(replay.Looking, replay.Polling) == 0 &&
		!r.returned && !r.attempt.over.Load() && !r.replay.Expects()
}

// awaited returns the sleeps, questions, joins and actions for which the run waits. Waits for nothing but delegates come last.
func (r *Run) awaited() (ids []engine.ID) {
	var joins []engine.ID
	for _, w := range r.blockedInOrder() {
		if ids = append(ids, w.sleeps...); len(w.joins) == len(w.questions) {
			joins = append(joins, w.questions...)
		} else {
			ids = append(ids, w.questions...)
		}
	}
	for _, a := range r.attempt.progress.Load().waiters {
		if a.awaits != nil {
			ids = append(ids, a.awaits.note)
		} else {
			ids = append(ids, a.id)
		}
	}
	return append(ids, joins...)
}

func (r *Run) warnOfGoroutines() {
	if t := r.attempt.e.actor.typ; !t.warnedOfGoroutines {
		t.warnedOfGoroutines = true
		r.c.log.Warn("the runs of a workflow wait in memory, since they use goroutines that Pawl did not start: start them with pawl.Branches", "workflow", t.Name)
	}
}

// beginSuspension notes what an idle run waits for, and cancels the context of its attempt.
func (r *Run) beginSuspension() {
	r.suspendedFor, r.attempt.progress.Load().rests = r.awaited(), true
	r.suspendedShielded, r.suspendedUntil = r.onlyCleansUp(), r.nextLookAtRequests()
	if r.attempt.moves() {
		r.suspendedUntil = time.Now()
	}
	r.attempt.close(errRests)
}

// recordSuspension tells the engine to move the run to disk. The code has returned.
func (c *Worker) recordSuspension(attempt *Attempt) *entry {
	e := attempt.e
	attempt.endToRest()
	r := attempt.run
	err := attempt.note(engine.Progress{Idle: engine.Suspends, Awaits: r.suspendedFor, Shielded: r.suspendedShielded, AwaitsUndo: r.suspendedUndo, WakeAt: r.suspendedUntil})
	switch {
	case err == nil:
		return c.leave(e, true)
	case errors.Is(err, engine.ErrTooLarge): // a result that was sent lazily
		return c.unable(e, attempt.tooLarge(err), nil)
	case e.overruling.Load() != nil: // the engine keeps the actor until it hears of the end of the code
		return c.refuse(e)
	}
	return c.abandon(e)
}

func (a *Action) awaitsPermit() bool { return a.timer == nil && a.awaits == nil }
