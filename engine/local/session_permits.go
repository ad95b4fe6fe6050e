package local

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/permits"
)

// limiter counts the permits of all limits, in memory. Its mutex is taken after Engine.mu, so
// permits do not delay the calls that need none.
type limiter struct {
	now     func() time.Time
	unknown time.Time // until then an earlier opening may have granted permits

	mu      sync.Mutex
	limits  map[string]*limit
	bundles permits.Bundles
	waiters map[engine.ID][]*permits.Ticket // by invocation
}

// limit is a line with the timer of its rate.
type limit struct {
	*permits.Line
	declarer *member // the newest component that has used it: its code counts
	timer    *time.Timer
}

// tickets are the permits of a component. The limiter's mutex guards them.
type tickets struct {
	of    map[*engine.Permit]*permits.Ticket
	ended bool
}

// keptLimits is the number of limits beyond which idle ones are forgotten.
const keptLimits = 1000

// openLimiter gives the flow its limiter, before the epoch begins.
func (e *Engine) openLimiter() {
	f := e.mu.f
	e.limiter = &limiter{now: e.set.Now, limits: map[string]*limit{}, waiters: map[engine.ID][]*permits.Ticket{}}
	if f.limits.limiter = e.limiter; f.lastSession > 0 {
		e.limiter.unknown = e.set.Now()
	}
	for name, o := range f.limits.overrides {
		e.limiter.override(name, o)
	}
}

// Acquire implements engine.Session.
func (s *session) Acquire(p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	r, m, t := s.e.limiter, s.m, &permits.Ticket{Permit: p, Granted: granted}
	r.mu.Lock()
	defer r.mu.Unlock()
	if m.tickets.ended {
		return engine.GrantLater
	}
	if m.tickets.of == nil {
		m.tickets.of = map[*engine.Permit]*permits.Ticket{}
	}
	m.tickets.of[p] = t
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

// declare returns a limit that a component uses. The code of the newest component counts. mu is held.
func (r *limiter) declare(m *member, code engine.Limit) *limit {
	l := r.limit(code.Name)
	if d := l.declarer; d == nil || d.tickets.ended || d.number <= m.number {
		if l.declarer = m; l.Declare(code) {
			r.serve(l)
		}
	}
	return l
}

// Free implements engine.Session.
func (s *session) Free(p *engine.Permit) {
	r := s.e.limiter
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := s.m.tickets.of[p]; t != nil {
		delete(s.m.tickets.of, p)
		r.serve(r.remove(t))
	}
}

// dismiss ends the permits of components whose end is committed, or that end with the engine.
func (r *limiter) dismiss(members ...*member) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	freed := map[*limit]bool{}
	for _, m := range members {
		for _, t := range m.tickets.of {
			freed[r.remove(t)] = true
		}
		m.tickets = tickets{ended: true}
	}
	for l := range freed {
		r.serve(l)
	}
}

func (r *limiter) override(name string, o engine.Override) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.limit(name)
	l.Override(o)
	if r.serve(l); l.declarer == nil && o == (engine.Override{}) {
		delete(r.limits, name)
	}
}

// awaited returns the name of a limit for which an invocation waits, or "".
func (r *limiter) awaited(id engine.ID) (name string) {
	r.withWaiter(id, func(t *permits.Ticket) { name = t.Limit.Name })
	return name
}

// explain returns engine.Info.Limit.
func (r *limiter) explain(id engine.ID) (text string) {
	r.withWaiter(id, func(t *permits.Ticket) {
		l := r.limits[t.Limit.Name]
		text = fmt.Sprintf("%s: %s, %d queued", t.Limit.Name, l.Why(t), l.Waiting())
	})
	return text
}

// why returns the part of a limit that holds an invocation back, such as "2 of 2 run for tenant=acme", or "".
func (r *limiter) why(id engine.ID) (text string) {
	r.withWaiter(id, func(t *permits.Ticket) { text = r.limits[t.Limit.Name].Why(t) })
	return text
}

func (r *limiter) withWaiter(id engine.ID, f func(*permits.Ticket)) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if list := r.waiters[id]; list != nil {
		f(list[0].InLine())
	}
}

// limit finds or makes a limit. mu is held.
func (r *limiter) limit(name string) *limit {
	l := r.limits[name]
	if l != nil {
		return l
	}
	sample := 8
	for other, x := range r.limits {
		if sample--; sample < 0 || len(r.limits) < keptLimits {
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
func (r *limiter) serve(l *limit) {
	r.serveOne(l)
	for x := r.bundles.Changed(); x != nil; x = r.bundles.Changed() {
		r.serveOne(r.limits[x.Name()])
	}
}

// serveOne grants the permits of a limit that may run, and sets the timer for the next.
func (r *limiter) serveOne(l *limit) {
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

func (r *limiter) remove(t *permits.Ticket) *limit {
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

func (r *limiter) unwait(t *permits.Ticket) {
	if list := r.waiters[t.For]; len(list) > 1 {
		r.waiters[t.For] = slices.DeleteFunc(list, func(x *permits.Ticket) bool { return x == t })
	} else {
		delete(r.waiters, t.For)
	}
}
