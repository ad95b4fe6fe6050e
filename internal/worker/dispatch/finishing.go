package dispatch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// An undo does not overtake its action: an attempt that finishes (fate.Finishes) runs to its answer, whatever becomes of the code that has begun it.
// The value is recorded for the undo. If the code does not get that value, the outcome of the step says so, and the engine undoes or reports the action.

// Finishes reports whether the binding must let the attempts of the action run until their time-out.
func (a *Action) Finishes() bool { return fate.Finishes(a.policy()) }

// AttemptContext returns the context for the attempts of an action whose code runs in this process.
func (a *Action) AttemptContext(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	attempt := a.attempt
	if !a.Finishes() {
		ctx, cancel := context.WithCancelCause(ctx) // directly on an attempt, it needs no goroutine
		a.OnCancel(func() { cancel(attempt.Canceled()) })
		return ctx, cancel
	}
	inner, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := attempt.AfterFunc(func() {
		if !attempt.LetsAttemptsFinish() {
			cancel(attempt.Check())
		}
	})
	a.OnCancel(func() { cancel(attempt.Canceled()) })
	a.onLong = func() {
		follow := func() { cancel(context.Cause(ctx)) }
		if ctx.Err() != nil { // the save that calls this has to return the error
			follow()
		}
		stopFollowing := context.AfterFunc(ctx, follow)
		context.AfterFunc(inner, func() { stopFollowing() })
	}
	return inner, func(cause error) { stop(); cancel(cause) }
}

// LetsAttemptsFinish reports whether an attempt that has ended can still record the action attempts that finish: it is about to be parked, or has timed out.
func (attempt *Attempt) LetsAttemptsFinish() bool {
	return attempt.Resting() || errors.Is(attempt.Err(), context.DeadlineExceeded)
}

// mayRecord returns an error if the end of an attempt no longer counts.
func (a *Action) mayRecord() error {
	if err := a.attempt.Check(); err != nil && (!a.Finishes() || !a.attempt.LetsAttemptsFinish()) {
		return err
	}
	return nil
}

// Unused says why the code does not get the value of an action. The texts are those of docs/reference/protocol.md.
type Unused string

// The reasons.
const (
	Unwanted  Unused = "abandoned" // the code has received a cancel in its place, or has given up the wait: the undo is sent
	Unawaited Unused = "unawaited" // the workflow has returned first, and may still want the effect: operators get a report
)

// LeaveValue says that the code does not get the value of the action, if the action has one when its step ends.
func (a *Action) LeaveValue(why Unused) {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	a.leaveValue(why)
}

func (a *Action) leaveValue(why Unused) {
	g := a.attempt.progress.Load()
	if g.unused == nil {
		g.unused = map[*Action]Unused{}
	}
	if g.unused[a] != Unwanted {
		g.unused[a] = why
	}
}

// watchHost returns Handover.ended for an action, or nil.
func (a *Action) watchHost() func(got bool) {
	if r := a.attempt.run; r == nil || r.host == nil {
		return nil
	}
	return func(got bool) {
		if !got {
			a.leaveValue(Unwanted)
		}
	}
}

// Withhold follows End with a value. It returns the error that the code gets in its place, if a cancel or the end of ctx has come during an attempt
// that finishes. Code with a deadline of its own has had to wait anyway, and gets the value. So does code whose action has no undo.
func (a *Action) Withhold(ctx context.Context) error {
	if !a.Finishes() || a.undo == nil {
		return nil
	}
	if err := a.withholdIfCanceled(); err != nil || !errors.Is(ctx.Err(), context.Canceled) || cmp.Or(a.attempt.Check(), a.attempt.Returned()) != nil {
		return err
	}
	a.LeaveValue(Unwanted)
	a.release()
	return cmp.Or(a.Handover.take(abandonedBy(ctx)), context.Cause(ctx))
}

// withholdIfCanceled returns ErrCanceled in place of a recorded value if a cancel holds.
func (a *Action) withholdIfCanceled() error {
	if a.outcome == nil || a.outcome.Failure != nil || !a.cancelHolds() {
		return nil
	}
	a.outcome = nil
	a.LeaveValue(Unwanted)
	return a.attempt.Canceled()
}

// unusedValues returns the actions whose values the code has not got, and engine.Effects.Unwanted.
func (attempt *Attempt) unusedValues() (all, unwanted []engine.ID) {
	g := attempt.progress.Load()
	if g == nil {
		return nil, nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for a, why := range g.unused {
		m := attempt.e.history.find(a.id)
		if m == nil || m.Result == nil || m.Failed && !m.hasError(engine.FlagUnconfirmed) || a.Declared == ReadStep {
			continue
		}
		if all = append(all, a.id); why == Unwanted && !m.Failed {
			unwanted = append(unwanted, a.id)
		}
	}
	slices.SortFunc(all, engine.ID.Compare)
	slices.SortFunc(unwanted, engine.ID.Compare)
	return all, unwanted
}

// announcement returns the entry of progress.open for an attempt that begins.
func (a *Action) announcement() openAction {
	open := openAction{name: a.name, since: a.since, keyLife: a.keyLife(), atMostOnce: a.AtMostOnce, unreplied: a.unreplied}
	open.recorded = a.announced && open.keyLife == a.recordedLife
	if p := a.policy(); fate.GuardsUndo(p) {
		if open.recorded, open.unreplied = false, time.Now(); fate.Finishes(p) {
			open.unreplied = open.unreplied.Add(a.TimeToFinish())
		}
	}
	return open
}

// closeAnnouncement takes the time-out from the announcement of an attempt that has ended, or does not begin.
func (a *Action) closeAnnouncement() {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	g := a.attempt.progress.Load()
	if open, is := g.open[a.id]; is {
		open.unreplied = a.unreplied
		g.open[a.id] = open
	}
}

// noteUnreplied is called for an attempt that has ended without any reply. Its request may land after an undo, or after a cancel.
func (a *Action) noteUnreplied() {
	if now := time.Now(); (a.undo == nil || fate.GuardsUndo(a.policy())) && now.After(a.unreplied) {
		a.unreplied = now
	}
}

// awaitLostAttempts is called before an end that may send undos. It waits out the time-outs of the attempts that a crash has cut off.
// It returns false if the worker ends first.
func (attempt *Attempt) awaitLostAttempts() (ok bool) {
	if attempt.n == 1 {
		return true
	}
	c, left := attempt.c, time.Duration(0)
	c.mu.Lock()
	for _, m := range attempt.e.history {
		if m.Doubt && !m.Unreplied.IsZero() {
			left = max(left, time.Until(m.Unreplied))
		}
	}
	c.mu.Unlock()
	if left <= 0 {
		return true
	}
	attempt.noteProgress()
	c.mu.Lock()
	attempt.progressing().awaitsLost = true
	c.wakeDrain()
	c.mu.Unlock()
	c.idly(attempt.e.actor, func() {
		select {
		case <-time.After(left):
			ok = true
		case <-c.ended:
		}
	})
	return ok
}
