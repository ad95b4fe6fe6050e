package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// A binding describes how the code of an attempt has ended, and package fate decides what follows. This file carries that out.

// Decide returns the fate of the present attempt. Cause is its error, or nil. The caller must then call Follow or LeaveUnrecorded.
func (a *Action) Decide(e fate.Ending, cause *engine.Failure) fate.Fate {
	if e.Kind == fate.Unknown && isMistake(cause) {
		e.Kind = fate.Misuse
	}
	a.ofAgent, a.isKeyUnread = e.Place.OfAgent(), e.KeyUnread
	f := fate.Decide(e, a.policy(), a.past())
	if f.Unreplied || f.Next == fate.Park && a.undo == nil { // a cancel must not hide an action that waits for an operator
		a.noteUnreplied()
	}
	return f
}

func (a *Action) policy() fate.Policy {
	p := fate.Policy{Language: a.Language, Backoff: a.Backoff}
	p.Reads, p.Repeats, p.Transaction = a.Declared == ReadStep, a.Declared == RepeatStep, a.isTransaction
	p.AtMostOnce, p.OfTool, p.HasUndo, p.IsLong = a.AtMostOnce, a.OfTool, a.undo != nil, a.isLong.Load() || a.isRequest
	return p
}

func (a *Action) past() fate.Past {
	past := fate.Past{Counts: a.failed, Doubt: a.doubt, OpenRequest: a.hasOpenRequest(), KeyLife: fate.Life(a.recordedLife)}
	if !a.since.IsZero() {
		past.KeyAge = time.Since(a.since)
	}
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	m := a.attempt.e.history.find(a.id)
	past.HasProgress, past.Progressed = m != nil && m.ID == a.id && m.Saved != nil, a.progressed
	return past
}

// Follow carries out the fate of an action attempt that has failed. It returns the recorded outcome of the action, or nil when the next action attempt may
// run. After fate.Park it returns the error of the ended attempt.
func (a *Action) Follow(ctx context.Context, f fate.Fate, cause *engine.Failure) (*engine.Outcome, error) {
	switch {
	case f.Doubt && a.cancelHolds() && a.Finishes():
		a.doubt = true
		return nil, a.abandon()
	case f.Next == fate.TryAgain && !f.KeepsKey:
		return nil, a.renewKey(ctx, cause)
	case f.Next == fate.TryAgain:
		return nil, a.tryAgain(ctx, f, cause)
	case f.Next == fate.Park:
		return nil, a.parkAfter(f, cause)
	}
	o := &engine.Outcome{Failure: cause}
	return o, a.end(f, o)
}

// Failed is Decide and Follow.
func (a *Action) Failed(ctx context.Context, e fate.Ending, cause *engine.Failure) (*engine.Outcome, error) {
	return a.Follow(ctx, a.Decide(e, cause), cause)
}

// LeaveUnrecorded takes the place of Follow for an error that the code gets, but that a later attempt could not rebuild from
// a record. That attempt runs the action again, with the same key.
func (a *Action) LeaveUnrecorded(f fate.Fate) {
	if a.noteAging(f.Doubt); !f.Doubt {
		a.doubt = false
		a.withdraw()
	}
}

// End records an answer: a value, or else a refusal, which it replaces in o by the error that the code gets.
// A value is not waited for, so that it shares the commit of the attempt's next record.
func (a *Action) End(o *engine.Outcome) error {
	e := fate.Ending{Kind: fate.Value}
	if o.Failure != nil {
		e.Kind = fate.Refusal
	}
	return a.end(a.Decide(e, o.Failure), o)
}

// GiveUp records that a run no longer waits for the answer of an action, and returns its outcome. Otherwise the next
// attempt would run the action again, and might take another way.
func (a *Action) GiveUp(cause *engine.Failure) (*engine.Outcome, error) {
	return a.Failed(a.attempt, fate.Ending{Kind: fate.Abandoned, Idle: !a.isTrying()}, cause)
}

// isTrying reports whether an attempt has begun, and its end is not recorded.
func (a *Action) isTrying() bool {
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	_, open := a.attempt.progress.Load().open[a.id]
	return open
}

// errorForCode returns the error that the code gets for that of the last attempt.
func (a *Action) errorForCode(f fate.Fate, cause *engine.Failure) *engine.Failure {
	given := a.attempt.c.shortened(cause)
	switch brief := cause.Shortened(briefFailure); f.Form {
	case fate.Quoted:
		if f.Refusal {
			a.logSkippedHandler(brief)
		}
		given = &engine.Failure{Message: fmt.Sprintf("the action %q may have had an effect, and was then refused: %s", a.name, brief.Text())}
	case fate.GivenUp:
		given = &engine.Failure{
			Message: fmt.Sprintf(wording.ActionGivenUp+"%s", a.name, f.Counts.Attempts, brief.Text()),
			Reason:  engine.ReasonActionGivenUp, Causes: []*engine.Failure{brief},
		}
		if !f.Doubt { // else its doubt tells the error from a refusal
			given = engine.FlagSpent.Put(given)
		}
	case fate.Unconfirmed:
		given = a.unconfirmed(cause)
	}
	if f.Undeclared {
		given = engine.FlagUndeclared.Put(given)
	}
	if !f.Doubt {
		return given
	}
	if a.OfTool && !a.isKeyUnread {
		given = engine.FlagUnsettled.Put(given)
	}
	if a.ofAgent {
		given = given.Because(&engine.Failure{Message: "the key of the step in doubt", Reason: engine.ReasonKeyInDoubt, Detail: fmt.Appendf(nil, "%q", a.Key())})
	}
	return given.Doubted()
}

// LogSkippedHandler is the key of a log attribute that describes a refusal which has not reached its handler. An exploration shows such an entry.
const LogSkippedHandler = "skipped"

// ExploredRefusal is the code of the refusal that an exploration itself gives to an attempt after a lost answer.
const ExploredRefusal = "explore.refused"

func (a *Action) logSkippedHandler(refusal *engine.Failure) {
	if req := a.attempt.req; a.Backoff.Patient && refusal.Code != ExploredRefusal {
		a.attempt.c.log.Warn("a declared error is in doubt", "actor", req.Actor, "invocation", req.ID, LogSkippedHandler, fmt.Sprintf(
			"%[1]v did not receive the declared error %[2]q of action %[3]q, because an earlier attempt lost its response and may have taken effect. "+
				"Your handler for that error is skipped: the code receives an outcome-unknown error instead. "+
				"If the provider always returns the same response for an idempotency key, declare that the error holds for the key (%[4]s)",
			req.Actor, refusal.Text(), a.name, a.attempt.spelling().HoldsForKey))
	}
}

// end records the outcome of the action.
func (a *Action) end(f fate.Fate, o *engine.Outcome) error {
	a.free()
	defer a.leave()
	attempt, c, g := a.attempt, a.attempt.c, a.attempt.progress.Load()
	r := engine.Result{ID: a.id, Name: a.name, Ran: time.Since(a.began), Since: a.since, AtMostOnce: a.AtMostOnce}
	if attempt.remembers() {
		r.Ended = cmp.Or(a.Ended, time.Now())
	}
	if a.doubt || f.Doubt {
		a.firstUse()
		a.noteAging(f.Doubt && f.Undeclared) // the code continues after any other end
	}
	if f.Counts.Attempts > a.failed.Attempts {
		r.Attempts = uint32(f.Counts.Attempts)
	}
	a.failed, a.doubt = f.Counts, a.doubt || f.Doubt
	c.mu.Lock()
	g.size += weight(o.Value)
	size, appended := g.size, a.takeEntries(o)
	c.mu.Unlock()
	if err := a.mayRecord(); err != nil {
		return err
	}
	err := cmp.Or(appended.err,
		engine.CheckValue("the result of the action "+a.name, large.Size(o.Value), c.cfg.PayloadLimit),
		engine.CheckSize("the list of the step's results", size, c.cfg.OutcomeLimit))
	if err != nil {
		return a.LoseResult(err)
	}
	if o, err = attempt.storeResult(a.id, o); isUnstored(err) || errors.Is(err, engine.ErrTooLarge) { // the caller keeps the value
		return a.LoseResult(err)
	} else if err != nil {
		return err
	}
	var results []engine.Result
	if o.Failure != nil {
		if o.Failure, results = a.errorForCode(f, o.Failure), a.repeatSaved(); f.KeepsKey {
			r.Doubt, r.Next, r.Unreplied = true, time.Now(), a.unreplied
		}
	}
	if r.Outcome = *o; r.Doubt || attempt.run == nil { // the repetition of a method also sends the key of a success again
		r.KeyLife = a.keyLife()
	}
	if o.Failure != nil {
		o.Failure = o.Failure.From(a.id) // see ofStep
	}
	if from := c.cfg.LargeValuesFrom; c.poster != nil && compressed.IsLarge(o.Value, from) && !large.Is(o.Value) { // a server would compress for all attempts in one goroutine
		r.Compressed = compressed.Of(o.Value, from != 0)
	}
	results = append(results, r)
	lazy := c.poster != nil && o.Failure == nil && !a.AtMostOnce && appended.entries == nil
	if lazy {
		attempt.sendLazily(results)
	} else if err := a.noteResults(results, appended.entries); errors.Is(err, engine.ErrTooLarge) {
		return a.LoseResult(err)
	} else if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if lazy {
		g.unsure = append(g.unsure, results...)
	}
	delete(g.open, a.id)
	attempt.e.history.note(engine.Made{ID: a.id, Failed: o.Failure != nil, Result: o, Doubt: r.Doubt, Attempts: r.Attempts, Since: a.since, KeyLife: r.KeyLife, Unreplied: r.Unreplied, AtMostOnce: a.AtMostOnce, When: r.Ended})
	attempt.advanceClock(r.Ended)
	a.watchDoubt(o, true)
	a.ended, a.outcome = r.Attempts == 0, o
	return nil
}

func (attempt *Attempt) sendLazily(results []engine.Result) {
	attempt.markLasting(results)
	_, _ = attempt.Session().Send(attempt.ref(), effectsOf(engine.Progress{Results: results, Lazy: true})) // it may be lost
}
