package dispatch

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A step ends after its open actions. Otherwise an undo, or the actor's next method, could overtake an
// action that another goroutine of the method still runs. The SDKs of other languages wait for their
// actions themselves, before they report the end of a run.

// openActions tracks the actions of an attempt whose code runs in this process.
type openActions struct {
	returned atomic.Bool               // the method has returned
	group    atomic.Pointer[openGroup] // nil before the first action
}

type openGroup struct {
	mu     sync.Mutex
	open   int                       // actions
	shared ActionScope               // of the actions that have the attempt itself as their context
	own    map[*ActionScope]struct{} // of the other open actions
	idle   chan struct{}             // if set, it is closed when the last action ends
}

// ActionScope keeps a step from ending while an action is open.
type ActionScope struct {
	group *openGroup
	ctx   context.Context
	stop  context.CancelCauseFunc
}

// OpenAction keeps the step from ending until the scope is closed. The returned context ends when the method
// returns. After that, OpenAction returns ErrEnded.
func (attempt *Attempt) OpenAction(ctx context.Context) (context.Context, *ActionScope, error) {
	if attempt.open.group.Load() == nil {
		attempt.open.group.CompareAndSwap(nil, &openGroup{})
	}
	g := attempt.open.group.Load()
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := attempt.Returned(); err != nil {
		return nil, nil, err
	}
	s := &g.shared
	if ctx != attempt {
		if s = new(ActionScope); g.own == nil {
			g.own = map[*ActionScope]struct{}{}
		}
		g.own[s] = struct{}{}
	}
	if s.group == nil {
		s.group = g
		s.ctx, s.stop = context.WithCancelCause(ctx)
	}
	g.open++
	return s.ctx, s, nil
}

// Close ends what a call of OpenAction has begun.
func (s *ActionScope) Close() {
	g := s.group
	if s != &g.shared {
		s.stop(nil)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.own, s)
	if g.open--; g.open == 0 && g.idle != nil {
		close(g.idle)
	}
}

// end ends the context of the scope, if the scope was used.
func (s *ActionScope) end(cause error) {
	if s.stop != nil {
		s.stop(cause)
	}
}

// Returned returns ErrEnded if the method has returned, so that no attempt of an action may begin.
func (attempt *Attempt) Returned() error {
	if !attempt.open.returned.Load() {
		return nil
	}
	return attempt.errorf(engine.ErrEnded, "the method has returned: do not keep its context, or leave concurrent work running, after it returns")
}

// awaitActions ends the contexts of the open actions, and waits until their code has returned.
func (attempt *Attempt) awaitActions() {
	attempt.open.returned.Store(true)
	g := attempt.open.group.Load()
	if g == nil {
		return
	}
	g.mu.Lock()
	if g.open == 0 {
		g.shared.end(nil)
		g.mu.Unlock()
		return
	}
	idle := make(chan struct{})
	g.idle = idle
	g.shared.end(attempt.Returned())
	for s := range g.own {
		s.end(attempt.Returned())
	}
	g.mu.Unlock()
	select {
	case <-idle:
	case <-attempt.c.ended:
	}
}
