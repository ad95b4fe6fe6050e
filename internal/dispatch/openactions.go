package dispatch

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/engine"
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
	mu    sync.Mutex
	stops map[context.Context]context.CancelCauseFunc
	idle  chan struct{} // if set, it is closed when the last action ends
}

// OpenAction keeps the step from ending until done is called. The returned context ends when the method
// returns. After that, OpenAction returns ErrEnded.
func (attempt *Attempt) OpenAction(ctx context.Context) (_ context.Context, done func(), err error) {
	if attempt.open.group.Load() == nil {
		attempt.open.group.CompareAndSwap(nil, &openGroup{stops: map[context.Context]context.CancelCauseFunc{}})
	}
	g := attempt.open.group.Load()
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := attempt.Returned(); err != nil {
		return nil, nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	g.stops[ctx] = stop
	return ctx, func() {
		stop(nil)
		g.mu.Lock()
		defer g.mu.Unlock()
		if delete(g.stops, ctx); len(g.stops) == 0 && g.idle != nil {
			close(g.idle)
		}
	}, nil
}

// Returned returns ErrEnded if the method has returned, so that no try of an action may begin.
func (attempt *Attempt) Returned() error {
	if !attempt.open.returned.Load() {
		return nil
	}
	return attempt.errorf(engine.ErrEnded, "the method has returned: its context was kept, or one of its goroutines outlives it")
}

// awaitActions ends the contexts of the open actions, and waits until their code has returned.
func (attempt *Attempt) awaitActions() {
	attempt.open.returned.Store(true)
	g := attempt.open.group.Load()
	if g == nil {
		return
	}
	g.mu.Lock()
	if len(g.stops) == 0 {
		g.mu.Unlock()
		return
	}
	idle := make(chan struct{})
	g.idle = idle
	for _, stop := range g.stops {
		stop(attempt.Returned())
	}
	g.mu.Unlock()
	select {
	case <-idle:
	case <-attempt.c.ended:
	}
}
