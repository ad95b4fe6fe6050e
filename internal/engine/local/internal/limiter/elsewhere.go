package limiter

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The limits of an application with shards are in its first shard. The other shards get copies of the permits for which their
// invocations wait: see engine.Permit.Elsewhere.

// addCopy notes that an invocation waits. mu is held.
func (r *Limiter) addCopy(m *Holder, p *engine.Permit) {
	if m.copies == nil {
		m.copies = map[*engine.Permit]struct{}{}
	}
	if r.elsewhere == nil {
		r.elsewhere = map[engine.ID][]*engine.Permit{}
	}
	m.copies[p], r.elsewhere[p.For] = struct{}{}, append(r.elsewhere[p.For], p)
}

// removeCopy ends that wait, unless it has ended. mu is held.
func (r *Limiter) removeCopy(m *Holder, p *engine.Permit) {
	delete(m.copies, p)
	if others := slices.DeleteFunc(r.elsewhere[p.For], func(x *engine.Permit) bool { return x == p }); len(others) > 0 {
		r.elsewhere[p.For] = others
	} else {
		delete(r.elsewhere, p.For)
	}
}
