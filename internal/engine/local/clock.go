package local

import (
	"fmt"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

const (
	// lookEvery bounds how late a jump of the wall clock is noticed, while anything waits
	// for its time.
	lookEvery = time.Second
	// never is when to look again if nothing waits for its time: at the next alarm.
	never = time.Duration(math.MaxInt64)
	// firesPerTick and firePause spread firings that are due together, above all those missed
	// while the engine was down.
	firesPerTick = 200
	firePause    = 5 * time.Millisecond
	// fullPause is the time after which firings look for memory again.
	fullPause = 50 * time.Millisecond
)

// signal wakes the goroutine that receives from c, a channel of size 1.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// wakeClock makes the clock check for due work.
func (e *Engine) wakeClock() { signal(e.alarm) }

// keepTime does the due work until the engine is closed. It sleeps until the next thing is
// due; of a wall clock that may be set no longer than lookEvery.
func (e *Engine) keepTime() {
	t := time.NewTimer(0)
	defer t.Stop()
	for {
		select {
		case <-e.quit:
			return
		case <-e.alarm:
		case <-t.C:
		}
		t.Reset(e.tick())
	}
}

// tick does the due work, and returns the time until the next check.
func (e *Engine) tick() time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.set.Now() // not earlier: it would seem to go back
	if e.usable() != nil || !e.mu.flow.Live {
		return never
	}
	next, err := e.doDue(now)
	if err != nil {
		e.again.Warn("local engine: due reminders and tells are delayed", "dir", e.set.dir, "error", err)
		return lookEvery
	}
	if next == never || e.set.disk.Steady {
		return next
	}
	return min(next, lookEvery)
}

// doDue does the due work, and returns the time until more is due. mu is held.
func (e *Engine) doDue(now time.Time) (time.Duration, error) {
	if err := e.followClock(now); err != nil {
		return 0, err
	}
	next := never
	for _, do := range []func(time.Time) (time.Duration, error){e.fireDue, e.expireLone, e.tellCallers, e.logMissing, e.storeFailed, e.putBackSurplus, e.retryDiffering, e.askToMove, e.reviewRunLimits, e.sweepIfDue} {
		wait, err := do(now)
		if err != nil {
			return 0, err
		}
		next = min(next, wait)
	}
	return next, nil
}

// followClock brings forward repeated reminders and delayed tells after the wall clock was
// set back, while the engine ran or before it was opened. mu is held.
func (e *Engine) followClock(now time.Time) error {
	wall := now.Round(0) // to compare it without the monotonic reading
	seen := e.mu.seen
	e.mu.seen = wall
	if !seen.IsZero() && seen.Sub(wall) < lookEvery {
		return nil
	}
	if b := &e.mu.flow.Ledger.Backlog; b.NextTimer != 0 && time.Duration(b.Clock-record.Nanos(wall)) >= lookEvery {
		e.mu.flow.Pages.SetBack = true
		e.mu.flow.Pages.Rouse()
	}
	e.mu.flow.Due.Shorten(now)
	w := record.NewEncoder()
	defer w.Free()
	for _, of := range e.mu.flow.Reminders.ByActor {
		for _, r := range of {
			due := r.Soonest(wall)
			if due.Equal(r.Due) {
				continue
			}
			w.Reset()
			w.Advanced(r.Actor, r.Name, due, time.Time{})
			at, err := e.append(w)
			if err != nil {
				e.mu.seen = time.Time{} // look at all again
				return err
			}
			e.mu.flow.Advance(r.Actor, r.Name, due, time.Time{}, at)
			e.applied(at)
			e.shareMutex()
		}
	}
	return nil
}

// fireDue records the delayed tells and reminders that are due. mu is held.
func (e *Engine) fireDue(now time.Time) (time.Duration, error) {
	w := record.NewEncoder()
	defer w.Free()
	defer e.mu.flow.NoteFirstTimer()
	for range firesPerTick {
		it, ok := e.mu.flow.Due.First()
		if !ok {
			return never, nil
		}
		if wait := it.When.Sub(now); wait > 0 {
			return wait, nil
		}
		if e.mu.flow.IsNearlyFull() {
			return fullPause, nil
		}
		if stored := e.mu.flow.Ledger.Backlog.NextTimer; stored != 0 && stored < record.Nanos(it.When) { // earlier ones are being loaded
			e.mu.flow.Pages.Rouse()
			return lookEvery, nil
		}
		if err := e.fireTimer(w, it, now); err != nil {
			return 0, err
		}
		e.shareMutex()
	}
	return firePause, nil
}

// fireTimer does the work of a timer that is due. It resets w. mu is held.
func (e *Engine) fireTimer(w *record.Encoder, it flow.DueItem, now time.Time) error {
	switch w.Reset(); {
	case it.Tell == nil:
		return e.fire(w, it.Reminder, now)
	case it.Tell.Request.AwaitsTurn():
		e.mu.flow.ExamineTurn(it.Tell)
		return nil
	}
	return e.arrive(w, it.Tell)
}

// arrive records that a delayed tell enters the flow.
func (e *Engine) arrive(w *record.Encoder, p *flow.Pending) error {
	w.IDOp(record.OpDue, p.Request.ID)
	at, err := e.append(w)
	if err == nil {
		e.mu.flow.Arrive(p, at)
		e.applied(at)
	}
	return err
}

// expireLone ends calls with ErrNoHost that have waited too long for a missing type or
// method. mu is held.
func (e *Engine) expireLone(now time.Time) (time.Duration, error) {
	f := e.mu.flow
	for len(f.Placement.Expiring) > 0 {
		v := f.Placement.Expiring[0]
		if p := v.Pending; p.Vigil == v && p.MayExpire() {
			if wait := v.Since.Add(e.set.MissingTimeout).Sub(now); wait > 0 {
				return wait, nil
			}
			if f.WaitsWithRun(p) {
				continue
			}
			why := fmt.Sprintf("no worker has hosted %q for %v", p.Request.Actor.Type, e.set.MissingTimeout)
			if n := f.Placement.NeedOf(p.Actor); n.Method != "" {
				why = fmt.Sprintf("no worker has had %s for %v", wording.Code(n.Type, n.Method), e.set.MissingTimeout)
			}
			fail := flow.FailureOf(p, engine.ErrNoHost, why+e.set.inDirectory()+adviceOnHost)
			if _, err := e.conclude(p, &engine.Outcome{Failure: fail}, 0); err != nil {
				return 0, err
			}
		}
		f.Placement.Expiring[0] = nil
		f.Placement.Expiring, f.Placement.Told = f.Placement.Expiring[1:], max(0, f.Placement.Told-1)
		e.shareMutex()
	}
	return never, nil
}

// conclude records an outcome that the engine, or an operator, gives to an
// invocation of which no code runs. mu is held.
func (e *Engine) conclude(p *flow.Pending, o *engine.Outcome, flags uint64) (engine.Position, error) {
	return e.concludeFor(nil, p, o, flags)
}

// concludeFor is conclude for an operator's act that may be sent again.
func (e *Engine) concludeFor(call *record.SessionOp, p *flow.Pending, o *engine.Outcome, flags uint64) (engine.Position, error) {
	if o.Failure != nil && p.Status == flow.Parked {
		if err := e.skipCalls(e.mu.flow.GivenUpCalls(p), runGivenUp); err != nil {
			return 0, err
		}
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Call = call
	attempts := p.Tried()
	x := &record.Ending{
		ID: p.Request.ID, Step: p.Request.Step, Outcome: o, Ended: e.set.Now(), Flags: flags | record.Unbegun(attempts),
		Earlier: max(attempts, 1) - 1,
	}
	e.writeEnding(w, p, x, flow.Ender{})
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	e.mu.flow.Conclude(p, x, at)
	e.applied(at)
	return at, nil
}
