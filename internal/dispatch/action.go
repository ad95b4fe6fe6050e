package dispatch

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Action is an action of an attempt on the outside world: the rule act. The binding runs its
// code. The actions of an attempt may run side by side, each on one goroutine.
type Action struct {
	// Kept is the outcome that an earlier attempt has recorded. If it is set, the code must not run.
	Kept *engine.Outcome

	try    *Attempt
	id     engine.ID
	name   string
	began  time.Time
	tries  int
	doubt  bool           // an earlier try may have happened
	acting bool           // it counts in progress.acting
	permit *engine.Permit // nil without a limit

	onCancel func() // guarded by Component.mu
}

// BeginAction returns when the code of the named action may run: all that the attempt has seen
// is committed, and so is the undo, if there is one. It returns ErrKeyReused if the attempt has
// used the name before, and ErrCanceled after a cancel. The caller must
// call Close.
func (try *Attempt) BeginAction(ctx context.Context, name string, undo *Call) (*Action, error) {
	m, err := try.name("action", name, engine.ActionID(try.req.Scope(), try.req.Step, name))
	if err != nil {
		return nil, err
	}
	a := &Action{Kept: m.Result, try: try, id: m.ID, name: name, doubt: m.Doubt}
	if a.Kept != nil {
		return a, nil
	}
	if err := a.abandon(); err != nil {
		return nil, err
	}
	var g engine.Progress
	if undo != nil {
		if g.Undo, err = try.undo(ctx, a.id, *undo); err != nil {
			return nil, err
		}
	}
	if undo != nil || len(try.unsure()) > 0 {
		err = try.note(g)
	} else {
		err = try.confirm()
	}
	if err == nil {
		err = try.synced(ctx, try.c.session.Last())
	}
	if err == nil {
		err = a.enter(ctx)
	}
	if err = cmp.Or(err, try.Check()); err != nil {
		return nil, err
	}
	return a, nil
}

// Key returns the action's idempotency key, of 26 characters. It changes only after the action
// was refused, is not in doubt, and the method has asked for another attempt.
func (a *Action) Key() string { return a.id.String() }

// Name returns the action's name.
func (a *Action) Name() string { return a.name }

// End records the outcome of the action's code. A failure is a refusal, which drops the undo. If
// an earlier try may have happened, the undo stays, and End adds the cause ErrOutcomeUnknown to o.
// A value is not waited for, so that it shares the commit of the attempt's next record.
func (a *Action) End(o *engine.Outcome) error {
	a.free()
	defer a.leave()
	try, c, g := a.try, a.try.c, a.try.progress.Load()
	c.mu.Lock()
	g.size += len(o.Value)
	size := g.size
	c.mu.Unlock()
	if err := try.Check(); err != nil {
		return err
	}
	err := cmp.Or(
		engine.CheckSize("the result of the action "+a.name, len(o.Value), c.cfg.PayloadLimit),
		engine.CheckSize("the list of the step's results", size, c.cfg.OutcomeLimit))
	if err != nil {
		return try.Fault(a.name, err)
	}
	r := engine.Result{ID: a.id, Name: a.name, Ran: time.Since(a.began)}
	if o.Failure = c.shortened(o.Failure); o.Failure != nil && a.doubt {
		o.Failure, r.Doubt, r.Next = o.Failure.Doubted(), true, time.Now()
	}
	r.Outcome = *o
	results := []engine.Result{r}
	lazy := c.poster != nil && o.Failure == nil
	if lazy {
		a.sendLazily(results)
	} else if err := try.note(engine.Progress{Results: results}); errors.Is(err, engine.ErrTooLarge) {
		return try.Fault(a.name, err)
	} else if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if lazy {
		g.unsure = append(g.unsure, results...)
	}
	delete(g.open, a.id)
	try.e.note(engine.Made{ID: a.id, Failed: o.Failure != nil, Result: o, Doubt: r.Doubt})
	return nil
}

func (a *Action) sendLazily(results []engine.Result) {
	_, _ = a.try.c.session.Send(a.try.attempt(), &engine.Effects{Progress: &engine.Progress{Results: results, Lazy: true}}) // it may be lost
}

// Again tells operators why a try of the action has failed, and waits until the next one is
// due. It returns an error if there must be none.
func (a *Action) Again(ctx context.Context, cause *engine.Failure, wait time.Duration) error {
	a.free()
	try, now := a.try, time.Now()
	a.doubt, cause = true, cause.Shortened(briefFailure)
	if err := try.Check(); err != nil {
		return err
	}
	if a.tries++; a.tries&(a.tries-1) == 0 { // tries 1, 2, 4, 8 and so on are enough in a log
		try.c.log.Warn("an action has failed, and is repeated", "actor", try.req.Actor, "method", try.req.Method, "action", a.name,
			"invocation", try.req.ID, "tries", a.tries, "last_error", cause.Text())
	}
	a.sendLazily([]engine.Result{{ID: a.id, Name: a.name, Outcome: engine.Outcome{Failure: cause}, Ran: now.Sub(a.began), Next: now.Add(wait)}})
	if err := await(ctx, a, time.After(wait)); err != nil {
		return err
	}
	return a.acquire(ctx)
}
