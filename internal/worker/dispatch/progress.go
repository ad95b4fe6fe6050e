package dispatch

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// progress is the state of an attempt that has actions or questions. Worker.mu guards it.
type progress struct {
	// named has the actions and questions so far, by ID.Hi. The value is nil unless it is the action of a method.
	named map[uint64]*engine.StepFacts
	asked map[engine.ID]string // the questions that are recorded, with their names
	size  int                  // of the results
	// sawErrors has the questions whose errors Question.Wait has returned in this attempt.
	sawErrors   []engine.ID
	parkedCalls []*Wait // see parkedcalls.go
	// unsure holds the results that were sent lazily, and may not be recorded.
	unsure        []engine.Result
	unowned       map[engine.ID][]byte   // the large results that are stored, and not yet on record: see storedrecord.go
	canceled      chan struct{}          // closed by a cancel, and when an operator has ended the invocation
	panicked      atomic.Pointer[string] // see NotePanic
	refusalLogged atomic.Bool            // see logRefused
	listening     []*Action              // see OnCancel
	cleanUps      []cleanUpStep

	announcements int           // counts the records under way that announce actions
	allAnnounced  chan struct{} // is closed when that count is 0; nil unless forgetOpen waits

	doubts   []*doubt    // see doubts.go
	undoable []engine.ID // see noteUndoable

	unused  map[*Action]Unused            // see finishing.go
	aging   map[engine.ID]engine.AgingKey // see keys.go
	open    map[engine.ID]openAction
	fault   *engine.Failure // why the invocation is parked when its code has returned
	acting  int             // actions whose code may run
	waiters []*Action       // that wait for a permit, for their next attempt, or for the end of a drain
	held    *held           // the place of the attempt while its code waits for room, or in a drain for a slot
	live    int             // actions between BeginAction and Close
	asking  int             // waits for answers

	stay         *engine.Stay // the newest word to the engine (workflow_stay.go); nil while the attempt continues
	telling      bool         // a goroutine sends stay
	slowAttempts []*Action    // see slowattempts.go

	reached    time.Time               // of a method: see losttime.go
	holdsUntil time.Time               // see awaitMove
	unfinished bool                    // an action was given up or abandoned, so that another attempt might differ
	awaitsLost bool                    // see awaitLostAttempts
	stays      bool                    // see Stay
	rests      bool                    // see rest.go
	timeout    atomic.Pointer[timeout] // nil for none

	movesInDrain bool // see restHalted
	hasLeftCalls bool // see leaveCallsBehind
}

// progressing returns the progress of the attempt, which it creates if necessary. Worker.mu is held.
func (attempt *Attempt) progressing() *progress {
	g := attempt.progress.Load()
	if g == nil {
		g = &progress{named: map[uint64]*engine.StepFacts{}, open: map[engine.ID]openAction{}, canceled: make(chan struct{})}
		attempt.progress.Store(g)
	}
	return g
}

// name checks the name of an action or question. It returns the newest attempt of m, which is the first.
func (attempt *Attempt) name(what, name string, m engine.Made) (engine.Made, error) {
	if err := cmp.Or(attempt.writable("have "+what+"s"), engine.CheckName("name of the "+what, name, engine.KeyLimit)); err != nil {
		return m, err
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progressing()
	if known := attempt.e.history.reach(m.ID); known != nil {
		m = known.Made
	}
	switch _, used := g.named[m.ID.Hi]; {
	case g.fault != nil:
		return m, attempt.errorf(engine.ErrParked, "%s", g.fault.Message)
	case name == "":
		return m, attempt.errorf(engine.ErrBadMethod, "the %s has no name", what)
	case used:
		return m, attempt.errorf(engine.ErrKeyReused, "the step has the %s %q twice: give each its own name. In a loop, add the item's id to the name", what, name)
	case len(g.named) >= engine.ProgressLimit && attempt.run == nil: // package replay counts the steps of a run
		return m, attempt.errorf(engine.ErrTooLarge, "the step has %d actions and waits, which is the limit: continue with a tail call", len(g.named))
	case m.Result != nil && attempt.c.rehearsal != nil: // a file has the values in place of their references
		g.size += weight(m.Result.Value)
	case m.Result != nil:
		g.size += len(m.Result.Value)
	}
	g.named[m.ID.Hi] = nil
	if what != "question" && attempt.run == nil { // a run has its trail
		attempt.way = append(attempt.way, waypoint{id: m.ID})
	}
	return m, attempt.overruled()
}

// overruled returns ErrCanceled if the outcome of the attempt's code no longer counts. Under a cancel it returns nil,
// since the code then sees that cancel as it would see the application's: recorded results are still returned.
func (attempt *Attempt) overruled() error {
	if attempt.e.overruling.Load() == nil || attempt.e.canceled() != nil {
		return nil
	}
	return attempt.errorf(engine.ErrCanceled, "an operator has ended the invocation")
}

// interrupt ends the pauses of an attempt that is cancelled, or that an operator has ended. Worker.mu is held.
func (attempt *Attempt) interrupt() {
	if g := attempt.progress.Load(); g != nil {
		select {
		case <-g.canceled:
		default:
			close(g.canceled)
		}
	}
}

// pause waits for a channel, or for a cancel unless the wait is shielded. The attempt keeps its turn, but does not count as running.
func pause[T any](ctx context.Context, attempt *Attempt, until <-chan T, shielded bool) (err error) {
	attempt.seat.leave()
	attempt.c.idly(attempt.e.actor, func() {
		for canceled := attempt.progress.Load().canceled; ; canceled = nil {
			select {
			case <-until:
			case <-canceled:
				if shielded && attempt.overruled() == nil {
					continue
				}
			case <-attempt.Done():
			case <-ctx.Done():
				err = context.Cause(ctx)
			}
			return
		}
	})
	attempt.seat.retake()
	return cmp.Or(attempt.Check(), attempt.overruled(), err)
}

// idly calls wait, during which the goroutine of a method of a does not count as running.
func (c *Worker) idly(a *actor, wait func()) {
	c.mu.Lock()
	c.endExtra(a)
	c.freeSlot()
	c.mu.Unlock()
	wait()
	c.mu.Lock()
	c.mu.running++
	c.mu.Unlock()
}

// note records progress. A full disk delays it.
func (attempt *Attempt) note(g engine.Progress) error {
	return attempt.c.insist(func() error {
		_, err := attempt.record(effectsOf(g))
		return err
	})
}

// effectsOf returns effects that have only progress.
func effectsOf(g engine.Progress) *engine.Effects {
	both := &struct { // one allocation
		effects  engine.Effects
		progress engine.Progress
	}{progress: g}
	both.effects.Progress = &both.progress
	return &both.effects
}

// cleansUp returns engine.Request.CleansUp for the calls and delegates of the attempt.
func (attempt *Attempt) cleansUp() bool {
	return (attempt.req.Undo != nil || attempt.req.CleansUp) && !mutant.Is(mutant.CancelPassesOn)
}

// addUndo puts the first step of an undo into the line, as engine.Undo describes. A caller in
// which it is nested does not end, or begin again, before it. mu is held.
func (c *Worker) addUndo(e *entry) {
	r, line := e.d.Request, &e.actor.box.line
	if id := r.Replaces(); !id.IsZero() && e.d.Attempts == 0 && e.actor.box.has(id) {
		line.AddBehind(e, func(x *entry) bool { return x.d.Request.ID == id || x.d.Request.Replaces() == id })
		return
	}
	for h := range line.Held {
		switch attempt := h.inv.Load(); {
		case r.Caller == nil || h.d.Request.ID != r.Caller.ID:
		case attempt != nil:
			attempt.out.Add(1)
			c.addWait(r.ID, &Wait{c: c, id: r.ID, attempt: attempt, nested: true})
		case !slices.Contains(h.d.Await, r.ID):
			h.await++
			h.d.Await = append(h.d.Await, r.ID)
			c.addWait(r.ID, &Wait{c: c, id: r.ID, retry: h})
		}
	}
	line.Add(e)
}

// has reports whether an invocation is in the line.
func (m *mailbox) has(id engine.ID) (found bool) {
	m.line.WithID(id, func(*entry) { found = true })
	return found
}
