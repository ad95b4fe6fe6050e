package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// An action in doubt relies on its provider to remember the idempotency key. This file knows the age of that key, and stops the action
// when package fate allows no further attempt.

// inheritDoubt examines the doubt that earlier attempts have left, before the first action attempt of this attempt.
func (a *Action) inheritDoubt() {
	attempt := a.attempt
	if !a.doubt {
		a.since = time.Time{}
		return
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	h, req := attempt.e.history, attempt.req
	isRecorded := h.find(a.id) != nil
	switch {
	case !a.since.IsZero():
	case !isRecorded && a.wouldBeRecorded():
		a.doubt = false
	case req.KeyScope != 0 && h.find(engine.FirstUse) != nil:
		a.since = h.find(engine.FirstUse).When
	case !a.followsResult || isRecorded && attempt.run == nil:
		if a.since = req.Created; req.NotBefore.After(req.Created) { // a missed or backfilled firing was due long before it was made
			a.since = req.NotBefore
		}
	case isRecorded:
		a.since = a.runClock
	default: // only the first actions of a step begin without a record
		a.since = time.Now()
	}
}

// wouldBeRecorded reports whether a lost attempt cannot have begun a patient action of which the engine has no record: an undo, and the mark
// at most once, are committed before their action begins. That proves nothing for the first actions of another release, which may have lacked both.
func (a *Action) wouldBeRecorded() bool {
	sender := a.attempt.req.Release
	isSameRelease := sender == "" || sender == a.attempt.c.cfg.Version
	return a.attempt.e.d.Cut && (a.Backoff.Patient && a.undo != nil && isSameRelease || a.AtMostOnce && (isSameRelease || a.followsResult))
}

// notePlace notes the run's clock, and whether a recorded step precedes the action. inheritDoubt derives the age of an unrecorded key from both.
func (a *Action) notePlace() {
	attempt := a.attempt
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if attempt.run != nil {
		a.runClock = attempt.run.replay.Now()
	}
	for _, m := range attempt.e.history {
		if !m.unreached && m.Note != engine.NoteRead && m.Note != engine.NoteSent && (m.Result != nil || !m.When.IsZero()) {
			a.followsResult = true
			return
		}
	}
}

// firstUse returns the earliest time at which the key may have been sent, once an attempt has begun.
func (a *Action) firstUse() time.Time {
	a.since = cmp.Or(a.since, a.began)
	return a.since
}

// keyLife returns engine.Result.KeyLife.
func (a *Action) keyLife() time.Duration {
	return time.Duration(fate.LifeOf(a.policy(), fate.Life(a.recordedLife)))
}

// noteAging remembers, for the advice after a park, whether the action now relies on its key.
func (a *Action) noteAging(doubt bool) {
	policy, past := a.policy(), a.past()
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	g := a.attempt.progress.Load()
	if past.Doubt = doubt; !fate.ReliesOnKey(policy, past) {
		delete(g.aging, a.id)
		return
	}
	if g.aging == nil {
		g.aging = map[engine.ID]engine.AgingKey{}
	}
	g.aging[a.id] = engine.AgingKey{Step: a.name, Since: a.firstUse(), Until: a.since.Add(fate.Life(a.keyLife()).OrUsual())}
}

// markAging adds the key that is the first to grow too old to the failure that parks an attempt.
func (attempt *Attempt) markAging(f *engine.Failure) *engine.Failure {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progress.Load()
	if g == nil || len(g.aging) == 0 {
		return f
	}
	return f.Shortened(briefFailure / 2).Aging(slices.MinFunc(slices.Collect(maps.Values(g.aging)), func(x, y engine.AgingKey) int {
		return cmp.Or(x.Until.Compare(y.Until), cmp.Compare(x.Step, y.Step))
	}))
}

// checkKey is called right before an attempt. It parks the invocation if an operator wants to settle the action, or if the key is too old.
func (a *Action) checkKey() error {
	switch {
	case !a.doubt && !a.lostSince.IsZero():
		return a.checkLostTime()
	case !a.doubt:
		return nil
	case a.isHeld():
		return a.stopForSettlement(fmt.Sprintf("an operator stopped the retries of the action %q, which may have happened. "+
			"Settle the action, or resume to retry with the same idempotency key", a.name))
	case fate.MayTry(a.policy(), a.past()):
		return nil
	}
	return a.stopForSettlement(fmt.Sprintf("the action %q may have happened, and is not retried: its idempotency key is %v old, so the provider may have forgotten the key. "+
		"Ask the provider what happened to the key %s, and record its answer with `%s`", a.name, time.Since(a.since).Round(time.Second), a.Key(), a.settleCommand()))
}

func (a *Action) settleCommand() string {
	if a.attempt.req.IsRun() {
		return "pawl runs settle"
	}
	return "pawl invocations settle"
}

func (a *Action) stopForSettlement(why string) error {
	return a.stop(a.attempt.awaitingSettlement(&engine.Failure{Message: why}))
}

// awaitingSettlement returns the reason to park the invocation until an operator has settled an action.
func (attempt *Attempt) awaitingSettlement(why *engine.Failure) *engine.Failure {
	if req := attempt.req; req.Nested() && req.Once {
		return why.AwaitingSettlement(req.ID.String())
	}
	return why.AwaitingSettlement("")
}

// isHeld reports whether the action is engine.HeldForSettle, on record or by Worker.TryNow.
func (a *Action) isHeld() bool {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	m := a.attempt.e.history.find(a.id)
	return a.failed.Unexpected == engine.HeldForSettle || m != nil && m.held
}

// renewKey gives the action its next key, since the present one is known to have no effect. It returns when the next attempt may run.
func (a *Action) renewKey(ctx context.Context, cause *engine.Failure) error {
	attempt, old := a.attempt, a.id
	a.free()
	attempt.forgetOpen(old)
	a.noteAging(false)
	next := old.Again()
	g := engine.Progress{Results: []engine.Result{
		{ID: old, Name: a.name, Outcome: engine.Outcome{Failure: cause.Shortened(briefFailure)}},
		{ID: next, Name: a.name, Next: time.Now(), Withdrawn: true},
	}}
	if err := attempt.note(g); err != nil {
		return err
	}
	attempt.c.mu.Lock()
	a.setActing(false)
	a.id, a.doubt, a.since, a.announced = next, false, time.Time{}, false
	attempt.e.history.note(engine.Made{ID: next})
	attempt.run.forgetUndo(old)
	attempt.c.mu.Unlock()
	attempt.run.noteUndo(next, a.step, a.undo)
	a.inheritLostTime()
	return a.begin(ctx, a.undo, time.Time{})
}

// ClosesKey reports whether a transaction that is refused in the present attempt has to close its key, since an earlier attempt may still commit.
func (a *Action) ClosesKey() bool {
	return a.isTransaction && a.doubt
}

type closingKey struct{}

// WithClosing returns the context of an attempt for which ClosesKey is true. The function recognizes the refusals of the application.
func WithClosing(ctx context.Context, isDeclared func(error) bool) context.Context {
	return context.WithValue(ctx, closingKey{}, isDeclared)
}

// ClosingOf returns the function of WithClosing, or nil.
func ClosingOf(ctx context.Context) func(error) bool {
	isDeclared, _ := ctx.Value(closingKey{}).(func(error) bool)
	return isDeclared
}
