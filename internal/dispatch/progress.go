package dispatch

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/pawl-go/pawl/engine"
)

// progress is the state of an attempt that has actions or questions. Component.mu guards it.
type progress struct {
	named map[engine.ID]bool   // the actions and questions so far
	asked map[engine.ID]string // the questions that are recorded, with their names
	size  int                  // of the results
	// unsure holds the results that were sent lazily, and may not be recorded.
	unsure    []engine.Result
	canceled  chan struct{} // closed by a cancel, and when an operator has ended the invocation
	listening []*Action     // see OnCancel

	open    map[engine.ID]string // the actions that have begun and have no result, with their names
	fault   *engine.Failure      // why the invocation is parked when its code has returned
	acting  int                  // actions whose code may run
	waiters []*Action            // that wait for a permit, for their next try, or for the end of a drain
	live    int                  // actions between BeginAction and Close
	asking  int                  // waits for answers

	// Of a call made once: its actions without an undo, and see doubtcall.go.
	bare      []*Action
	inherited doubtedKeys

	unfinished bool                    // an action was given up or abandoned, so that another attempt might differ
	stays      bool                    // see Stay
	rests      bool                    // see rest.go
	timeout    atomic.Pointer[timeout] // nil for none
}

// progressing returns the progress of the attempt, which it creates if necessary. Component.mu is held.
func (try *Attempt) progressing() *progress {
	g := try.progress.Load()
	if g == nil {
		g = &progress{named: map[engine.ID]bool{}, open: map[engine.ID]string{}, canceled: make(chan struct{})}
		try.progress.Store(g)
	}
	return g
}

// name checks the name of an action or question. It returns the newest try of m, which is the first.
func (try *Attempt) name(what, name string, m engine.Made) (engine.Made, error) {
	if err := cmp.Or(try.writable("have "+what+"s"), engine.CheckName("name of the "+what, name, engine.KeyLimit)); err != nil {
		return m, err
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	g := try.progressing()
	if known := try.e.made(m.ID); known != nil {
		m = *known
	}
	switch _, used := g.named[m.ID]; {
	case g.fault != nil:
		return m, try.errorf(engine.ErrParked, "%s", g.fault.Message)
	case name == "":
		return m, try.errorf(engine.ErrBadMethod, "the %s has no name", what)
	case used:
		return m, try.errorf(engine.ErrKeyReused, "the step has the %s %q twice: give each its own name, in a loop with the key of the item", what, name)
	case len(g.named) >= engine.ProgressLimit:
		return m, try.errorf(engine.ErrTooLarge, "the step has %d actions and questions, which is the limit: continue with a tail call", len(g.named))
	case m.Result != nil:
		g.size += len(m.Result.Value)
	}
	g.named[m.ID] = true
	return m, try.overruled()
}

// overruled returns ErrCanceled if the outcome of the attempt's code no longer counts.
func (try *Attempt) overruled() error {
	if try.e.cancel.Load() == nil {
		return nil
	}
	return try.errorf(engine.ErrCanceled, "an operator has ended the invocation")
}

// interrupt ends the pauses of an attempt that is cancelled, or that an operator has ended. Component.mu is held.
func (try *Attempt) interrupt() {
	if g := try.progress.Load(); g != nil {
		select {
		case <-g.canceled:
		default:
			close(g.canceled)
		}
	}
}

// pause waits for a channel. The attempt keeps its turn, but does not count as running.
func pause[T any](ctx context.Context, try *Attempt, until <-chan T) (err error) {
	try.seat.leave()
	try.c.idly(try.e.actor, func() {
		select {
		case <-until:
		case <-try.progress.Load().canceled:
		case <-try.Done():
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	})
	try.seat.retake()
	return cmp.Or(try.Check(), try.overruled(), err)
}

// idly calls wait, during which the goroutine of a method of a does not count as running.
func (c *Component) idly(a *actor, wait func()) {
	c.mu.Lock()
	c.endExtra(a)
	c.rest()
	c.mu.Unlock()
	wait()
	c.mu.Lock()
	c.mu.running++
	c.mu.Unlock()
}

// unsure returns the results that the next record has to repeat.
func (try *Attempt) unsure() []engine.Result {
	g := try.progress.Load()
	if g == nil {
		return nil
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	return slices.Clone(g.unsure)
}

// recordAfter records e behind results that may not be recorded yet.
func (try *Attempt) recordAfter(results []engine.Result, e *engine.Effects) (engine.Position, error) {
	e.Progress = cmp.Or(e.Progress, &engine.Progress{})
	e.Progress.Results = append(results, e.Progress.Results...)
	at, err := try.c.session.Send(try.attempt(), e)
	if err == nil {
		g, last := try.progress.Load(), results[len(results)-1].ID
		try.c.mu.Lock()
		defer try.c.mu.Unlock()
		g.unsure = g.unsure[1+slices.IndexFunc(g.unsure, func(r engine.Result) bool { return r.ID == last }):]
	}
	return at, err
}

// note records progress. A full disk delays it.
func (try *Attempt) note(g engine.Progress) error {
	return try.c.insist(func() error {
		_, err := try.record(&engine.Effects{Progress: new(g)})
		return err
	})
}

// undo returns the request that takes back an action or a call.
func (try *Attempt) undo(ctx context.Context, of engine.ID, call Call) (*engine.Request, error) {
	call.labels = try.labels(ctx)
	if err := cmp.Or(try.c.check(&call), try.overruled()); err != nil {
		return nil, err
	}
	try.c.mu.Lock()
	try.e.d.Undos = true
	try.c.mu.Unlock()
	return &engine.Request{
		Frame: engine.Frame{ID: engine.Derive("undo", of.String()), Actor: call.To},
		Step:  1, Method: call.Method, Payload: call.Payload, Labels: call.labels, Undo: &engine.Undo{Of: of},
	}, nil
}

// addUndo puts the first step of an undo into the line, as engine.Undo describes. A caller in
// which it is nested does not end, or begin again, before it. mu is held.
func (c *Component) addUndo(e *entry) {
	r, line := e.d.Request, &e.actor.box.line
	if id := r.Replaces(); !id.IsZero() && e.d.Attempts == 0 && e.actor.box.ends(id) {
		line.AddBehind(e, func(x *entry) bool { return x.d.Request.ID == id || x.d.Request.Replaces() == id })
		return
	}
	for h := range line.Held {
		switch try := h.inv.Load(); {
		case r.Caller == nil || h.d.Request.ID != r.Caller.ID:
		case try != nil:
			try.out.Add(1)
			c.addWait(r.ID, &Wait{c: c, id: r.ID, try: try, nested: true})
		case !slices.Contains(h.d.Await, r.ID):
			h.await++
			h.d.Await = append(h.d.Await, r.ID)
			c.addWait(r.ID, &Wait{c: c, id: r.ID, retry: h})
		}
	}
	line.Add(e)
}

// ends reports whether an invocation is in the line and claimed, as it is while its outcome is
// being recorded.
func (m *mailbox) ends(id engine.ID) bool {
	for e := range m.line.All {
		if e.begun && e.d.Request.ID == id {
			return true
		}
	}
	return false
}
