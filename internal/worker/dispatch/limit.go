package dispatch

import (
	"context"
	"fmt"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// SetLimit checks a limit, and puts the method under it.
func (m *Method) SetLimit(l engine.Limit) error {
	switch {
	case m.ReadOnly:
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s is read-only: it runs at once, and cannot have a limit", m.Name)}
	case m.Limit != nil:
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s has the limit %q, and cannot have a second one", m.Name, m.Limit.Name)}
	}
	m.Limit = &l
	return l.Check()
}

// LimitRuns gives a workflow, whose method is declared already, a limit on its open runs.
func (t *Type) LimitRuns(l engine.Limit) error {
	switch {
	case t.Methods[engine.WorkflowMethod] == nil:
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s is no workflow, and cannot have a limit on open runs", t.Name)}
	case t.OpenRuns != nil:
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s has the limit %q on its open runs, and cannot have a second limit", t.Name, t.OpenRuns.Name)}
	}
	t.OpenRuns = &l
	return l.CheckForRuns()
}

// seat is the place of an attempt under the limit of its method. The attempt has a permit while
// its code runs, and none while one of its goroutines waits in the dispatcher. So a holder of a
// permit never waits for a turn or another permit, and limits cause no deadlock.
//
// A nil seat is that of a method without a limit.
type seat struct {
	c       *Worker
	actor   *actor
	first   engine.Permit // with which the attempt begins
	granted bool          // first has waited, and is granted; guarded by Worker.mu

	mu     sync.Mutex
	permit *engine.Permit // held, or asked for; nil for none
	wake   func()         // ends the wait for it
	away   int            // goroutines that wait
	closed bool
}

// admit returns the seat of a claimed entry whose method has a limit. If the entry has to wait,
// admit ends the claim, and returns the next entry for this goroutine. A request so waits without
// a goroutine and without an attempt, and can be cancelled or moved at once.
func (c *Worker) admit(e *entry, l *engine.Limit) (s *seat, next *entry) {
	if s = e.seat; s != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		e.seat = nil
		return s, nil
	}
	if e.waitsForCommit() && c.commit(context.Background(), e.d.At) != nil { // no permit is held meanwhile
		return nil, c.abandon(e)
	}
	asked := &seat{c: c, actor: e.actor, first: l.Permit(e.d.Request.ID, e.d.Request.Labels)}
	asked.permit = &asked.first
	if e.last == rested {
		asked.first.Priority = engine.PriorityBegun
	}
	if c.acquire(e.d.Request.Actor, asked.permit, func(engine.Grant) { c.admitted(e, asked) }) != engine.GrantLater {
		return asked, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.promiseBegin() {
		c.announceClaimed(e)
	}
	// The claim ends even if the grant has come by now: an operator may have paused the actor before the grant.
	e.seat = asked
	if e.last == justSent {
		e.last = 0
	}
	next = c.unclaim(e)
	c.freeIfHindered(e, asked)
	return nil, next
}

// admitted lets an entry begin whose permit is granted.
func (c *Worker) admitted(e *entry, s *seat) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.granted = true; e.seat != s || c.mu.stopped {
		return
	}
	c.schedule(e.actor)
	c.freeIfHindered(e, s)
}

// freeIfHindered frees a granted permit if something else keeps its entry from beginning. The entry asks
// again later. mu is held.
func (c *Worker) freeIfHindered(e *entry, s *seat) {
	if s.granted && !e.claimed() && !c.mu.stopped {
		e.seat = nil
		c.wg.Go(s.close)
	}
}

// withdraw frees the seat of a claimed entry that does not begin.
func (c *Worker) withdraw(e *entry) {
	c.mu.Lock()
	s := e.seat
	e.seat = nil
	c.mu.Unlock()
	s.close()
}

// leave frees the permit before a wait. Worker.mu is not held.
func (s *seat) leave() {
	if s != nil {
		s.free(func() { s.away++ })
	}
}

// close frees the permit for good: the code has returned.
func (s *seat) close() {
	if s != nil {
		s.free(func() { s.closed = true })
	}
}

func (s *seat) free(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if change(); s.permit != nil {
		s.c.session.Free(s.permit)
		s.permit = nil
	}
	if s.wake != nil {
		s.wake()
	}
}

// retake follows leave, and returns when the code may continue. An attempt that an operator has
// ended waits too, since its code still runs.
func (s *seat) retake() {
	if s == nil {
		return
	}
	if granted := s.ask(); granted != nil {
		s.c.idly(s.actor, func() {
			select {
			case <-granted:
			case <-s.c.ended:
			}
		})
	}
}

// ask asks for a permit if the last wait has ended. It returns nil unless that has to wait.
func (s *seat) ask() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.away--; s.away > 0 || s.closed {
		return nil
	}
	granted := make(chan struct{})
	wake := sync.OnceFunc(func() { close(granted) })
	s.permit, s.wake = new(s.first), wake
	s.permit.Priority = engine.PriorityBegun
	if s.c.acquire(s.actor.Actor(), s.permit, func(engine.Grant) { wake() }) != engine.GrantLater {
		return nil
	}
	return granted
}
