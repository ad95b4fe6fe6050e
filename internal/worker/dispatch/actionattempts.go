package dispatch

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Each failed attempt of an action is recorded with its number and the time of the next one, and is
// committed before that begins. The last one is recorded as a refusal in doubt. A retry of the method
// or a resume drops these records, so that the count begins again.

// AttemptNumber returns the number of the present attempt, from 1. It counts over restarts.
func (a *Action) AttemptNumber() int { return a.failed.Attempts + 1 }

// Retrying reports whether an action of the step has failed attempts, and no outcome yet.
func (attempt *Attempt) Retrying() bool {
	if attempt.n == 1 {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for _, m := range attempt.e.history {
		if m.Attempts > 0 && m.Result == nil {
			return true
		}
	}
	return false
}

// GivenUp reports whether Kept is the failure of an action whose attempts were spent.
func (a *Action) GivenUp() bool {
	return a.Kept != nil && a.Kept.Failure != nil && a.failed.Attempts > 0 && !engine.FlagUnconfirmed.IsOn(a.Kept.Failure)
}

// LogParkingError is the key of a log attribute with the error of an action that parks its invocation, or is in trouble. An exploration fails on such an entry.
const LogParkingError = "trouble"

// parkAfter records the last attempt of an action, which stays in doubt, and parks the invocation.
func (a *Action) parkAfter(f fate.Fate, cause *engine.Failure) error {
	if cause = cause.Shortened(briefFailure / 4); !f.OnRelease { // an attempt after a crash or a cancel parks the invocation again
		f.Counts.Unexpected = engine.NoAttemptLeft
	}
	if err := a.recordAttempt(f, cause); err != nil {
		return err
	}
	if f.Form == fate.Unconfirmed {
		return a.stop(a.attempt.awaitingSettlement(a.unconfirmed(cause)))
	}
	if f.Form == fate.Keyless && f.OnRelease {
		return a.parkKeyless(cause)
	}
	return a.park(cause)
}

// errOfLastAttempt stands for the recorded error of the last action attempt, which a later attempt does not get.
var errOfLastAttempt = &engine.Failure{Message: "see the history of the invocation"}

// park ends the attempt, and parks the invocation with the error of the action's last action attempt. engine.ProblemOf reads the message.
func (a *Action) park(cause *engine.Failure) error {
	attempt, count := a.attempt, fmt.Sprintf("in attempt %d", a.failed.Attempts)
	if n := a.Backoff.Attempts; n > 1 && n == a.failed.Attempts-a.failed.Expired {
		count = fmt.Sprintf("%d of %[1]d attempts", n)
	}
	f := a.hintForAction().Put(&engine.Failure{Causes: []*engine.Failure{cause}, Message: fmt.Sprintf(
		"action %q failed %s; last error: %s. It may still have taken effect", a.name, count, cause.Text())})
	if isMistake(cause) {
		f = a.parkingMistake(cause)
	}
	attempt.c.log.Warn("an action will not be retried automatically", "actor", attempt.req.Actor, "invocation", attempt.req.ID, LogParkingError, f.Message)
	return a.stop(f)
}

// stop ends the attempt, and parks the invocation with the action in doubt.
func (a *Action) stop(why *engine.Failure) error {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	a.attempt.stopToPark(why.From(a.id).Doubted())
	return a.attempt.Check()
}

// recordAttempt records why an action attempt has failed, and the wait for the next one. The record says so if the attempt only waits.
func (a *Action) recordAttempt(f fate.Fate, cause *engine.Failure) error {
	a.free()
	attempt, c, g, now := a.attempt, a.attempt.c, a.attempt.progress.Load(), time.Now()
	sleeps := f.Next == fate.TryAgain
	a.failed, a.doubt, a.announced = f.Counts, f.Doubt, f.Doubt
	a.noteAging(f.Doubt)
	if err := a.mayRecord(); err != nil {
		return err
	}
	attempt.forgetOpen(a.id)
	if n := a.failed.Attempts; sleeps && n&(n-1) == 0 { // attempts 1, 2, 4, 8 and so on are enough in a log
		c.log.Warn("an action failed, and will be retried", "actor", attempt.req.Actor, "method", attempt.req.Method, "action", a.name,
			"invocation", attempt.req.ID, "tries", n, "last_error", cause.Text())
	}
	r := engine.Result{
		ID: a.id, Name: a.name, Outcome: engine.Outcome{Failure: cause}, Ran: now.Sub(a.began), Next: now.Add(f.Wait),
		Attempts: uint32(a.failed.Attempts), NamedWaits: uint32(a.failed.Named), Unexpected: uint32(a.failed.Unexpected),
		Streak: uint32(a.failed.Streak), Expired: uint32(a.failed.Expired), OnRelease: f.OnRelease, NotDone: !f.Doubt,
	}
	if f.Doubt {
		a.recordedLife = a.keyLife()
		r.Since, r.KeyLife, r.Unreplied = a.firstUse(), a.recordedLife, a.unreplied
	}
	progress := engine.Progress{Results: append(a.repeatSaved(), r)}
	c.mu.Lock()
	a.setActing(false)
	a.progressed = false
	attempt.e.history.note(engine.Made{
		ID: a.id, Doubt: f.Doubt, Attempts: r.Attempts, NamedWaits: r.NamedWaits, Unexpected: r.Unexpected, Streak: r.Streak, Expired: r.Expired, Next: r.Next,
		Since: r.Since, KeyLife: r.KeyLife, Unreplied: r.Unreplied,
	})
	if sleeps && g.live == len(g.waiters)+1 && attempt.quiet() {
		progress.Idle = engine.Sleeps
	}
	c.mu.Unlock()
	return attempt.note(progress)
}

// Again is Failed for an action without a limit of attempts, whose code has named the wait.
func (a *Action) Again(ctx context.Context, cause *engine.Failure, wait time.Duration) error {
	_, err := a.Failed(ctx, fate.Ending{Kind: fate.Retry, Wait: &wait}, cause)
	return err
}

// tryAgain records why an attempt of the action has failed, and waits until the next one is due. It returns
// an error if there must be none.
func (a *Action) tryAgain(ctx context.Context, f fate.Fate, cause *engine.Failure) error {
	c := a.attempt.c
	if f.Spread {
		f.Wait = c.spread(&a.Backoff, f.Wait)
	}
	if f.Doubt && a.isHeld() {
		f.Wait, f.Counts.Unexpected = 0, engine.HeldForSettle
	}
	if cause = cause.Shortened(briefFailure); a.Backoff.Patient && f.Counts.Streak == fate.TroubleAfter && f.Counts.Unexpected > a.failed.Unexpected {
		c.log.Warn("an action keeps failing", "actor", a.attempt.req.Actor, "invocation", a.attempt.req.ID, LogParkingError, fmt.Sprintf(
			"the action %q failed %d times in a row with an undeclared error, and is still being retried: %s", a.name, f.Counts.Streak, cause.Text()))
	}
	if err := a.recordAttempt(f, cause); err != nil {
		return err
	}
	recorded := c.session.Last()
	if err := a.sleep(ctx, false); err != nil {
		return err
	}
	if err := c.commit(ctx, recorded); err != nil {
		return err
	}
	if err := a.acquire(ctx); err != nil {
		return err
	}
	if !a.announcement().recorded {
		return a.commitBeforeAttempt(ctx, engine.Progress{})
	}
	return a.checkKey()
}

// sleep waits until the next action attempt is due. With announce it tells the engine that the attempt sleeps.
func (a *Action) sleep(ctx context.Context, announce bool) error {
	a.attempt.c.mu.Lock()
	next := a.attempt.e.history.find(a.id).Next
	a.attempt.c.mu.Unlock()
	if err := a.sleepUntil(ctx, next, announce); err != nil {
		return err
	}
	return a.awaitMove(ctx)
}

func (a *Action) sleepUntil(ctx context.Context, end time.Time, announce bool) error {
	c, due := a.attempt.c, make(chan struct{})
	c.mu.Lock()
	timer := time.AfterFunc(time.Until(end), func() { close(due) })
	a.timer = timer
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		timer.Stop()
		a.timer = nil
	}()
	return a.await(ctx, due, announce)
}

// wakeIfDue ends the sleep of an action whose next attempt an operator has made due. Worker.mu is held.
func (a *Action) wakeIfDue() {
	if a.timer != nil && !a.attempt.holdsRetries() && a.attempt.e.history.find(a.id).Next.IsZero() && a.timer.Stop() {
		a.timer.Reset(0)
	}
}

// TryNow implements engine.Handler.
func (c *Worker) TryNow(r *engine.Request, waits []engine.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.find(r)
	if e == nil {
		return
	}
	if attempt := e.inv.Load(); attempt != nil {
		attempt.run.endSleeps(waits)
	}
	for _, id := range waits {
		if m := e.history.find(id); m != nil && m.ID == id {
			m.Saved = nil
		}
	}
	if len(waits) > 0 && waits[0] != r.ID {
		return
	}
	for _, m := range e.history {
		if m.Note != engine.NoteSleep {
			m.Next, m.held = time.Time{}, m.held || m.Doubt && slices.Contains(waits, engine.HoldOf(m.ID))
		}
	}
	if attempt := e.inv.Load(); attempt != nil && attempt.progress.Load() != nil {
		for _, a := range attempt.progress.Load().waiters {
			a.wakeIfDue()
		}
	}
	if e.delay != nil && e.delay.timer != nil && e.delay.claim == nil {
		c.undelay(e)
		c.schedule(e.actor)
	}
}
