package sim

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// handler is a worker's dispatcher as the engine sees it. One that is dead hears nothing.
type handler struct {
	engine.Handler
	s *Session
}

// Deliver notes the delivered request, so that points can name it.
func (h *handler) Deliver(d engine.Delivery) {
	h.s.mu.Lock()
	h.s.mu.requests[d.Request.ID] = d.Request
	h.s.mu.Unlock()
	if !h.s.dead.Load() {
		h.Handler.Deliver(d)
	}
}

// Delivered returns the newest request of each invocation that was delivered to the session.
func (s *Session) Delivered() []*engine.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.mu.requests))
}

// Respond treats an answer as a server does: an answer that depends on a record beyond the journal never arrives.
func (h *handler) Respond(r engine.Response) {
	if !h.s.dead.Load() && r.At <= h.s.Session.Last() {
		h.Handler.Respond(r)
	}
}

func (h *handler) Cancel(r *engine.Request, o *engine.Outcome, begun bool) {
	if !h.s.dead.Load() {
		h.Handler.Cancel(r, o, begun)
	}
}

func (h *handler) Interrupt(r *engine.Request, m engine.Mark) {
	if !h.s.dead.Load() {
		h.Handler.Interrupt(r, m)
	}
}

func (h *handler) Revoke(r *engine.Request) {
	if !h.s.dead.Load() {
		h.Handler.Revoke(r)
	}
}

func (h *handler) Move(a engine.Actor) {
	if !h.s.dead.Load() {
		h.Handler.Move(a)
	}
}

func (h *handler) CallerGone(r *engine.Request) {
	if !h.s.dead.Load() {
		h.Handler.CallerGone(r)
	}
}

// Read runs the method on a goroutine of its own, which ends with the worker. The one that
// asked continues.
func (h *handler) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, error) {
	type result struct {
		o   *engine.Outcome
		err error
	}
	got := make(chan result, 1)
	go func() {
		o, err := h.Handler.Read(ctx, r)
		got <- result{o, err}
	}()
	select {
	case res := <-got:
		return res.o, res.err
	case <-h.s.died:
		return nil, &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("the worker has died")}
	}
}
