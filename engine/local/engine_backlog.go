package local

import (
	"fmt"
	"runtime/debug"

	"github.com/pawl-go/pawl/engine"
)

// standardPendingBytes is the default of Options.PendingBytes. A keeper needs more than twice the size
// of the arguments, so they get a quarter of GOMEMLIMIT at most.
func standardPendingBytes() int { return int(max(1, min(256<<20, debug.SetMemoryLimit(-1)/4))) }

// roomFor rejects requests from outside whose arguments would take the backlog past its limit in bytes.
// Delayed tells have the same limit for themselves, so they never block the work that is due. An empty
// backlog takes any send. mu is held.
func (e *Engine) roomFor(requests []*engine.Request) error {
	f, limit := e.mu.f, e.set.PendingBytes
	pending := [...]int{inFlow: f.bytes[inFlow] + f.backlog.bytes[inFlow], scheduled: f.bytes[scheduled] + f.backlog.bytes[scheduled]}
	bytes := pending
	for _, r := range requests {
		s, kind := inFlow, "pending"
		if !r.NotBefore.IsZero() && r.NotBefore.After(e.set.Now()) {
			s, kind = scheduled, "delayed"
		}
		if bytes[s] += len(r.Payload); bytes[s] > limit && pending[s] > 0 {
			return &engine.Error{
				Code: engine.ErrOverloaded, Actor: r.Actor.String(), Method: r.Method,
				Err: fmt.Errorf("the arguments of the %s requests have %d bytes, the limit is %d: send again later, or raise Limits.PendingBytes (pawl serve --pending-bytes)", kind, pending[s], limit),
			}
		}
	}
	return nil
}

// behindBacklog reports whether p is first in its line only because the requests before it are on disk, so
// that it cannot have begun. It looks only at requests that a loss concerns. mu is held, and may be released meanwhile.
func (e *Engine) behindBacklog(p *pending, lost func(*pending) bool) (behind bool, err error) {
	if p.status != inFlow || p.attempts > 0 || p.component != nil || e.mu.f.backlog.atMost(p.req.Actor) == 0 ||
		!p.actor.line.Holds(p) || !lost(p) && !p.orphaned(lost) {
		return false, nil
	}
	prefix, key := actorPrefix(p.req.Actor), queuedKey(p)
	err = e.unlocked(func() error {
		first, err := e.scanBooked(mapQueued, prefix, "", 1)
		behind = len(first) > 0 && first[0].Entry < key
		return err
	})
	return behind && p.component == nil, err
}
