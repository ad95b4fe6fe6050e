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

	showing showing

	attempt *Attempt
	id      engine.ID
	name    string
	began   time.Time
	tries   int            // that have ended without an answer
	named   int            // those of them after which the provider has named the wait
	doubt   bool           // an earlier try may have happened
	acting  bool           // it counts in progress.acting
	ended   bool           // it has a value or a refusal
	permit  *engine.Permit // that each try needs; nil without a limit

	// Guarded by Component.mu.
	claim  *claim      // of the present try
	timer  *time.Timer // while it waits for the next try
	stays  bool        // its wait keeps the attempt in memory
	closed bool
	use    *use   // of its name in a run
	share  *share // counts the action from its first wait on

	onCancel func() // guarded by Component.mu
}

// BeginAction returns when the code of the named action may run: it has a permit of the limits, which have passed
// CheckLimits, and all that the attempt has seen is committed, as is the undo, if there is one. It returns ErrKeyReused if the attempt has
// used the name before (in a run: still uses it), and ErrCanceled after a cancel. The caller must
// call Close.
func (attempt *Attempt) BeginAction(ctx context.Context, name string, undo *Call, limits ...Use) (*Action, error) {
	u, unique, err := attempt.beginUse("action", name)
	if err != nil {
		return nil, err
	}
	m, err := attempt.name("action", name, attempt.firstKey(unique))
	if err != nil {
		attempt.endUse(u)
		return nil, err
	}
	a := &Action{Kept: m.Result, attempt: attempt, id: m.ID, name: unique, use: u, doubt: m.Doubt, tries: int(m.Tries), named: int(m.NamedWaits)}
	if undo == nil && attempt.listsKeys() {
		attempt.noteWithoutUndo(a)
	}
	a.closed = a.Kept != nil
	if a.closed {
		attempt.endUse(u)
		return a, nil
	}
	if err := a.abandon(); err != nil {
		attempt.endUse(u)
		return nil, err
	}
	attempt.c.mu.Lock()
	attempt.progress.Load().live++
	attempt.c.mu.Unlock()
	if len(limits) > 0 {
		a.permit = permitOf(limits, attempt.req.ID, attempt.labels(ctx))
		attempt.seat.leave()
	}
	if err := cmp.Or(a.begin(ctx, undo, m.Next), attempt.Check()); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

// begin returns when the first try of this attempt may run, which is not before next.
func (a *Action) begin(ctx context.Context, undo *Call, next time.Time) (err error) {
	attempt := a.attempt
	var g engine.Progress
	if undo != nil {
		if g.Undo, err = attempt.undo(ctx, a.id, *undo); err != nil {
			return err
		}
	}
	if time.Until(next) > 0 {
		if err := a.sleep(ctx, true); err != nil {
			return err
		}
	}
	if err := a.acquire(ctx); err != nil {
		return err
	}
	if undo != nil || attempt.announcing.Load() != 0 || attempt.hasLazyResults() {
		err = attempt.note(g)
	} else {
		err = attempt.confirm()
	}
	if err == nil {
		err = attempt.synced(ctx, attempt.c.session.Last())
	}
	if err = cmp.Or(err, attempt.Check(), a.abandon()); err != nil {
		a.withdraw()
	}
	a.began = time.Now()
	return err
}

// withdraw takes back the announcement of a first try that does not begin after all.
func (a *Action) withdraw() {
	attempt, g := a.attempt, a.attempt.progress.Load()
	attempt.c.mu.Lock()
	delete(g.open, a.id)
	attempt.c.mu.Unlock()
	if !a.doubt && attempt.announcing.Load() != 0 { // if the record is refused, the action stays in doubt
		_ = attempt.note(engine.Progress{Results: []engine.Result{{ID: a.id, Name: a.name, Next: time.Now(), Withdrawn: true}}})
	}
}

// Close ends an action, and returns when its method may go on.
func (a *Action) Close() {
	a.stopListening()
	c, g := a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	a.setActing(false)
	again := a.closed
	if a.closed = true; !again {
		g.live--
		a.share.leave()
		g.unfinished = g.unfinished || !a.ended
	}
	c.mu.Unlock()
	if !again {
		a.attempt.endUse(a.use)
	}
	if a.permit != nil && !again {
		a.free()
		a.attempt.seat.retake()
	}
}

// Key returns the action's idempotency key, of 26 characters. It changes only when the record shows that
// the old key has no standing effect: the action was refused without doubt, or its undo was sent.
func (a *Action) Key() string { return a.id.String() }

// Name returns the action's name. In a run, that of a later use of the name has its number: "remind#2".
func (a *Action) Name() string { return a.name }

// End records the outcome of the action's code. A failure is a refusal, which drops the undo. If
// an earlier try may have happened, the undo stays, and End adds the cause ErrOutcomeUnknown to o.
// A value is not waited for, so that it shares the commit of the attempt's next record.
func (a *Action) End(o *engine.Outcome) error { return a.end(o, 0) }

// end is End. If the action is given up, tries is their number.
func (a *Action) end(o *engine.Outcome, tries uint32) error {
	a.free()
	defer a.leave()
	attempt, c, g := a.attempt, a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	g.size += len(o.Value)
	size := g.size
	c.mu.Unlock()
	if err := attempt.Check(); err != nil {
		return err
	}
	err := cmp.Or(
		engine.CheckSize("the result of the action "+a.name, len(o.Value), c.cfg.PayloadLimit),
		engine.CheckSize("the list of the step's results", size, c.cfg.OutcomeLimit))
	if err != nil {
		return attempt.Fault(a.name, err)
	}
	r := engine.Result{ID: a.id, Name: a.name, Ran: time.Since(a.began), Tries: tries}
	if o.Failure = c.shortened(o.Failure); o.Failure != nil && a.doubt {
		o.Failure, r.Doubt, r.Next = o.Failure.Doubted(), true, time.Now()
	}
	r.Outcome = *o
	results := []engine.Result{r}
	lazy := c.poster != nil && o.Failure == nil
	if lazy {
		attempt.sendLazily(results)
	} else if err := attempt.note(engine.Progress{Results: results}); errors.Is(err, engine.ErrTooLarge) {
		return attempt.Fault(a.name, err)
	} else if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if lazy {
		g.unsure = append(g.unsure, results...)
	}
	delete(g.open, a.id)
	attempt.e.history.note(engine.Made{ID: a.id, Failed: o.Failure != nil, Result: o, Doubt: r.Doubt, Tries: tries})
	a.ended = tries == 0
	return nil
}

func (attempt *Attempt) sendLazily(results []engine.Result) {
	_, _ = attempt.c.session.Send(attempt.ref(), effectsOf(engine.Progress{Results: results, Lazy: true})) // it may be lost
}
