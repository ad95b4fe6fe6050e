package remote

import (
	"context"
	"maps"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// One frame does not wait for its commit: the delivery of a request that begins early
// (engine.Type.ActionsOnly), to a worker in the server's process. If the record is lost, the next
// server refuses the session (engine.Claim.Heard). That is why other processes get no early
// deliveries: their sessions are to outlive a server that dies.

// lingering is implemented by a Host whose journal begins a commit with each record.
type lingering interface {
	// Linger lets the next commit begin only when somebody waits for it.
	Linger()
	// LingerBriefly is Linger for at most a millisecond.
	LingerBriefly()
}

// earlyTypes returns the types whose requests are delivered early to a worker.
func (s *Server) earlyTypes(h *wire.Hello) (types map[string]bool) {
	for i := range h.Member.Types {
		if t := &h.Member.Types[i]; t.ActionsOnly && h.Process == s.cfg.Process {
			if types == nil {
				types = map[string]bool{}
			}
			types[t.Name] = true
		}
	}
	return types
}

// noteEarly adds the early types of an agent to those of the server. mu is held.
func (s *Server) noteEarly(a *agent) {
	if _, ok := s.eng.(lingering); !ok || a.early == nil {
		return
	}
	all := maps.Clone(a.early)
	if old := s.early.Load(); old != nil {
		maps.Copy(all, *old)
	}
	s.early.Store(&all)
}

// awaitOutcome keeps the commit of a call's request back for its outcome, if the call may begin early.
func (s *Server) awaitOutcome(e *engine.Effects) {
	if types := s.early.Load(); types != nil && e.Awaited && len(e.Requests) == 1 {
		if r := e.Requests[0]; r.Fresh && (*types)[r.Actor.Type] {
			s.eng.(lingering).Linger()
		}
	}
}

// beginsEarly reports whether the first attempt of r is delivered before its commit.
func (a *agent) beginsEarly(r *engine.Request) bool {
	return a.early != nil && r.Fresh && a.early[r.Actor.Type]
}

// stale marks the requests of a call that an earlier server may have taken: one of them may have
// ended that server.
func stale(c *wire.Call) {
	for _, r := range c.Effects.Requests {
		r.Fresh = false
	}
	if c.Outcome != nil && c.Outcome.Tail != nil {
		c.Outcome.Tail.Fresh = false
	}
}

// raise sets a position to p, unless it is higher.
func raise(at *atomic.Uint64, p engine.Position) {
	for {
		old := at.Load()
		if uint64(p) <= old || at.CompareAndSwap(old, uint64(p)) {
			return
		}
	}
}

// Committed implements engine.Session: only an early delivery is heard of before it counts.
func (s *session) Committed(p engine.Position) bool {
	return min(uint64(p), s.ahead.Load()) <= s.newest.Load()
}

// Wait implements engine.Session.
func (s *session) Wait(ctx context.Context, p engine.Position) error {
	if s.Committed(p) {
		return nil
	}
	_, err := s.ask(ctx, &wire.Call{Op: wire.OpCommit})
	return err
}

// Last implements engine.Session: the newest record heard of.
func (s *session) Last() engine.Position {
	return engine.Position(max(s.newest.Load(), s.ahead.Load()))
}
