// Package limiter grants the permits of all limits of an application. Package permits decides the order within one limit.
//
// Permits are not recorded. A worker that resumes its session lists the permits that it holds, and the permits of
// a worker end when its end is committed. The limiter has a mutex of its own, which is taken after the engine's
// mutex, so a permit delays no call that needs none.
package limiter

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/permits"
)

// Limiter counts the permits of all limits, in memory. It is safe for concurrent use.
type Limiter struct {
	now     func() time.Time
	unknown time.Time // until then an earlier opening may have granted permits

	mu      sync.Mutex
	limits  map[string]*limit
	bundles permits.Bundles
	waiters map[engine.ID][]*permits.Ticket // lists the waiting permits of each invocation
	crowds  map[string]*crowd               // has the full bounds of workers, by the name of their limit
	// elsewhere has the permits of each invocation that wait in another shard.
	elsewhere map[engine.ID][]*engine.Permit
	shared    []string // see SharedLabels
}

// limit is a line with the timer of its rate.
type limit struct {
	*permits.Line
	declarer *Holder // the newest worker that has used it: its code counts
	timer    *time.Timer
}

// Holder has the permits of one worker. The limiter's mutex guards its other fields.
type Holder struct {
	Number uint64 // is the worker's session, so a newer worker has a higher number
	of     map[*engine.Permit]*permits.Ticket
	copies map[*engine.Permit]struct{} // see engine.Permit.Elsewhere
	ended  bool
}

// KeptLimits is the number of limits beyond which idle ones are forgotten.
const KeptLimits = 1000

// New returns a limiter with the overrides of operators. Until the time unknown, which may be zero, an earlier
// opening of the engine may have granted permits.
func New(now func() time.Time, unknown time.Time, overrides map[string]engine.Override) *Limiter {
	r := &Limiter{now: now, unknown: unknown, limits: map[string]*limit{}, waiters: map[engine.ID][]*permits.Ticket{}, crowds: map[string]*crowd{}}
	for name, o := range overrides {
		r.Override(name, o)
	}
	return r
}

// Acquire is engine.Session.Acquire for a holder.
func (r *Limiter) Acquire(m *Holder, p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	t := &permits.Ticket{Permit: p, Granted: granted}
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.ended {
		return engine.GrantLater
	}
	for x := p; x != nil && len(r.shared) < mostShared; x = x.With {
		if label := x.Limit.Share; label != "" && !slices.Contains(r.shared, label) {
			r.shared = append(r.shared, label)
		}
	}
	if p.Crowd != nil {
		r.showCrowd(m, p)
		return engine.GrantLater
	}
	if p.Elsewhere {
		r.addCopy(m, p)
		return engine.GrantLater
	}
	if m.of == nil {
		m.of = map[*engine.Permit]*permits.Ticket{}
	}
	m.of[p] = t
	g, l := engine.GrantLater, r.declare(m, p.Limit)
	if p.With == nil {
		g = l.Add(t, r.now())
	} else {
		l.Enrol(t)
		tickets := []*permits.Ticket{t}
		for x := p.With; x != nil; x = x.With {
			tickets = append(tickets, &permits.Ticket{Permit: x})
			r.declare(m, x.Limit).Enrol(tickets[len(tickets)-1])
		}
		g = r.bundles.Add(tickets, r.now())
	}
	if g == engine.GrantLater {
		r.waiters[p.For] = append(r.waiters[p.For], t)
		r.serve(l)
	}
	return g
}

// mostShared bounds the result of SharedLabels.
const mostShared = 8

// SharedLabels returns the labels by which the limits of any permits were shared. The limiter may be nil. The caller must not change the result.
func (r *Limiter) SharedLabels() []string {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.shared
}

// declare returns a limit that a worker uses. The code of the newest worker counts. mu is held.
func (r *Limiter) declare(m *Holder, code engine.Limit) *limit {
	l := r.limit(code.Name)
	if d := l.declarer; d == nil || d.ended || d.Number <= m.Number {
		l.declarer = m
		if l.Declare(code) {
			r.serve(l)
		}
	}
	return l
}

// Free is engine.Session.Free for a holder.
func (r *Limiter) Free(m *Holder, p *engine.Permit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := r.crowds[p.Limit.Name]; c != nil && c.permit == p {
		delete(r.crowds, p.Limit.Name)
	}
	if p.Elsewhere {
		r.removeCopy(m, p)
	}
	if t := m.of[p]; t != nil {
		delete(m.of, p)
		r.serve(r.remove(t))
	}
}

// Dismiss ends the permits of workers whose end is committed, or that end with the engine.
func (r *Limiter) Dismiss(holders ...*Holder) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	freed := map[*limit]bool{}
	for _, m := range holders {
		for _, t := range m.of {
			freed[r.remove(t)] = true
		}
		for p := range m.copies {
			r.removeCopy(m, p)
		}
		m.of, m.ended = nil, true
		maps.DeleteFunc(r.crowds, func(_ string, c *crowd) bool { return c.holder == m })
	}
	for l := range freed {
		r.serve(l)
	}
}

// Override applies an operator's change of a limit.
func (r *Limiter) Override(name string, o engine.Override) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.limit(name)
	l.Override(o)
	r.serve(l)
	if l.declarer == nil && o == (engine.Override{}) {
		delete(r.limits, name)
	}
}

// limit finds or makes a limit. mu is held.
func (r *Limiter) limit(name string) *limit {
	l := r.limits[name]
	if l != nil {
		return l
	}
	sample := 8
	for other, x := range r.limits {
		sample--
		if sample < 0 || len(r.limits) < KeptLimits {
			break
		}
		if x.Idle(r.now()) {
			delete(r.limits, other)
		}
	}
	l = &limit{Line: permits.NewLine(name, r.unknown)}
	r.limits[name] = l
	return l
}

// serve grants the permits that may run, also under the other limits that this changes. mu is held.
func (r *Limiter) serve(l *limit) {
	r.serveOne(l)
	for x := r.bundles.Changed(); x != nil; x = r.bundles.Changed() {
		r.serveOne(r.limits[x.Name()])
	}
}

// serveOne grants the permits of a limit that may run, and sets the timer for the next.
func (r *Limiter) serveOne(l *limit) {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
	if l.Waiting() == 0 {
		return
	}
	now := r.now()
	for t := l.Next(now); t != nil; t = l.Next(now) {
		r.unwait(t.First())
		t.First().Granted(l.Terms(t))
	}
	if wait, ok := l.Due(now); ok {
		l.timer = time.AfterFunc(wait, func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.serve(l)
		})
	}
}

func (r *Limiter) remove(t *permits.Ticket) *limit {
	if t.Waits() {
		r.unwait(t)
	}
	l := r.limits[t.Limit.Name]
	if t.With == nil {
		l.Remove(t)
	} else {
		r.bundles.Remove(t)
	}
	return l
}

func (r *Limiter) unwait(t *permits.Ticket) {
	if list := r.waiters[t.For]; len(list) > 1 {
		r.waiters[t.For] = slices.DeleteFunc(list, func(x *permits.Ticket) bool { return x == t })
	} else {
		delete(r.waiters, t.For)
	}
}
