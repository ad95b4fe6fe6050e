package local

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// roomFor rejects requests from outside whose arguments would take the backlog past its limit in bytes.
// Delayed tells have the same limit for themselves, so they never block the work that is due. An empty
// backlog takes any send. It also rejects requests while others fill the leader's memory. mu is held.
func (e *Engine) roomFor(requests []*engine.Request) error {
	f, limit := e.mu.flow, e.set.PendingBytes
	pending := [...]int{flow.InFlow: f.Bytes[flow.InFlow] - f.Woken.Bytes + f.Ledger.Backlog.Queued.Bytes, flow.Scheduled: f.Bytes[flow.Scheduled] + f.Ledger.Backlog.Delayed.Bytes}
	bytes := pending
	for _, r := range requests {
		s, kind := flow.InFlow, "pending"
		if !r.NotBefore.IsZero() && r.NotBefore.After(e.set.Now()) {
			s, kind = flow.Scheduled, "delayed"
		}
		if e.lacksMemoryFor(r, s) {
			return &engine.Error{
				Code: engine.ErrOverloaded, Actor: r.Actor.String(), Method: r.Method,
				Err: fmt.Errorf("%d unfinished requests fill the leader's memory: send again later, or raise its memory limit", f.Count[flow.InFlow]+f.Count[flow.Scheduled]),
			}
		}
		bytes[s] += len(r.Payload)
		if bytes[s] > limit && pending[s] > 0 {
			return &engine.Error{
				Code: engine.ErrOverloaded, Actor: r.Actor.String(), Method: r.Method,
				Err: fmt.Errorf("the arguments of the %s requests have %d bytes, the limit is %d: send again later, or raise Limits.PendingBytes (pawl serve --pending-bytes)", kind, pending[s], limit),
			}
		}
	}
	return nil
}

// lacksMemoryFor reports whether there is no memory for a request that will have a status. A far timer goes to disk, and a near one cannot. mu is held.
func (e *Engine) lacksMemoryFor(r *engine.Request, s flow.Status) bool {
	f := e.mu.flow
	if s == flow.InFlow {
		return f.IsFull(0)
	}
	return r.NotBefore.Sub(e.set.Now()) <= nearTimer && f.IsFull(f.Count[flow.Scheduled])
}

// behindBacklog reports whether p is first in its line only because the requests before it are on disk, so
// that it cannot have begun. A call back into the actor is not first, and waits for none of them.
// The function looks only at requests that a loss concerns. mu is held, and may be released meanwhile.
func (e *Engine) behindBacklog(p *flow.Pending, lost func(*flow.Pending) bool) (behind bool, err error) {
	if p.Status != flow.InFlow || p.Attempts > 0 || p.Worker != nil || e.mu.flow.Ledger.Backlog.AtMost(p.Request.Actor) == 0 ||
		!p.Actor.Line.Holds(p) || p.Actor.Line.At(0) != p || !lost(p) && !p.Orphaned(lost) {
		return false, nil
	}
	line, place := ledger.QueuedFor(p.Request.Actor, 0), p.Place
	err = e.unlocked(func() error {
		first, err := e.ledger.Queued(line, 1)
		behind = len(first) > 0 && first[0].Place < place
		return err
	})
	return behind && p.Worker == nil, err
}
