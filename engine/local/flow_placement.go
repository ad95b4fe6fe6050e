package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// placement knows which living components host which types, and which actors wait for a host. None of it is recorded.
type placement struct {
	hosts  map[string][]hosting // by type
	builds []*build             // in the order in which this process has seen them
	// missing are the stranded actors, by the type or method that no living component has;
	// freed are those of which the next request has left the line, so that another is next.
	missing map[need]*absence
	freed   []*actor
	// expiring are the requests for stranded actors that do not wait for ever, the longest
	// first. Of the first told ones the callers know.
	expiring []*vigil
	told     int
}

// member is a component that has joined in this process.
type member struct {
	engine.Component
	number  uint64
	handler engine.Handler
	joined  time.Time
	build   *build // nil without a version
	live    int    // actors placed there
	gone    bool   // left, failed or fenced: nothing goes there any more
	ending  bool   // its end is recorded, or about to be
	fenced  chan struct{}
	// distant is true if the component is behind a server, which sends nothing without the
	// lease. Its deliveries are not held back here, or a reply would overtake them.
	distant bool
	tickets tickets
}

func newMember(c engine.Component, h engine.Handler, joined time.Time) *member {
	_, distant := h.(engine.Distant)
	return &member{Component: c, handler: h, joined: joined, fenced: make(chan struct{}), distant: distant}
}

func (m *member) respond(r engine.Response) {
	if !m.gone {
		m.handler.Respond(r)
	}
}

// hosting is an actor type as one living component hosts it.
type hosting struct {
	*engine.Type
	m       *member
	methods map[string]bool // nil: any
}

func (m *member) hosting(t *engine.Type) hosting {
	o := hosting{Type: t, m: m}
	if !t.Closed() {
		return o
	}
	o.methods = make(map[string]bool, len(t.Methods))
	for i := range t.Methods {
		o.methods[t.Methods[i].Name] = true
	}
	return o
}

func (o hosting) has(method string) bool {
	return o.methods == nil || o.methods[method] || o.Method(method) != nil
}

// reads reports whether the component may run a method as a read-only one.
func (o hosting) reads(method string) bool {
	return o.methods == nil || o.Reads(method)
}

// deliver hands p to the component on which its actor is placed, placing it if need be,
// with all that waits there. If no component has the next request's method, the actor is
// stranded; if its component has failed p waits until that is committed (see replace).
func (f *flow) deliver(p *pending) {
	p.component = nil
	if f.lateLineOf(p.actor) < 0 {
		f.deliverNow(p)
		return
	}
	f.putOffLine(p.actor) // the line has changed
	f.finishLine(p.actor)
}

// deliverNow is deliver for a request that has no undelivered one before it.
func (f *flow) deliverNow(p *pending) {
	a := p.actor
	if !f.live || a.holder != nil {
		return // until the parked step is resumed or dropped, see hold
	}
	if f.setsAside(p) {
		return
	}
	if f.may != nil && (a.component == nil || !a.component.distant && !p.req.InPlace && p.req.Undo == nil) && f.holdBack(p) {
		return
	}
	switch {
	case a.component != nil:
	case !f.place(a):
		if a.next() == p {
			f.miss(a)
		}
		f.expire(p)
		return
	case a.line.Len() > 1:
		f.deliverLine(a)
		return
	}
	if a.component.gone || f.gated(p) {
		return
	}
	p.component = a.component
	f.seen++
	mark, within := f.cancelOf(p)
	d := engine.Delivery{
		Request:    p.req,
		At:         p.at,
		Attempts:   p.attempts,
		Lost:       p.lost,
		Made:       p.made(),
		Cut:        p.wasCut(),
		Failures:   p.failures,
		NamedWaits: uint32(p.namedWaits),
		Retrying:   p.retrying && !mutant.Is(mutant.RetryForgotten),
		Within:     within,
		Rests:      p.rests,
		Wait:       f.wait(p),
		Undos:      len(p.undos()) > 0,
		Mark:       mark,
		Token:      a.token,
		Paused:     f.still(p.req.Actor),
	}
	if p.child != nil && !mutant.Is(mutant.NoAwait) {
		for c := range p.children {
			d.Await = append(d.Await, c.req.ID)
			if mutant.Is(mutant.WaitForOneCallee) {
				break
			}
		}
	}
	p.component.handler.Deliver(d)
	if p.ending != nil {
		p.component.handler.Cancel(p.req, p.ending, true)
	}
}

// hosted reports whether p is at a living component, which is to end it.
func (p *pending) hosted() bool { return p.component != nil && !p.component.gone }

// place finds a component for an actor: of those that have the method of the request
// that is next there, and are not too old for the actor, the one with the fewest actors.
func (f *flow) place(a *actor) bool {
	var best *member
	method := a.next().req.Method
	hosts := f.placement.hosts[*a.typ]
	oldest := oldestFor(a.Actor(), hosts, method, hosting.has)
	for _, o := range hosts {
		if (best == nil || o.m.live < best.live) && o.has(method) && !o.m.build.before(oldest) {
			best = o.m
		}
	}
	if best == nil {
		return false
	}
	f.tokens++
	a.component, a.token = best, f.tokens
	best.live++
	best.build.run(a.Actor())
	return true
}

// unplace forgets where an actor is placed.
func (f *flow) unplace(a *actor) {
	if a.component != nil {
		a.component.live--
		a.component = nil
	}
}

// add makes m a host of its types.
func (pl *placement) add(m *member, sessions map[uint64]record.JoinedOp) {
	m.build = pl.buildOf(m, sessions)
	for i := range m.Types {
		t := &m.Types[i]
		pl.hosts[t.Name] = append(pl.hosts[t.Name], m.hosting(t))
	}
}

// tryPlace places a stranded actor if a component has the method of its next request. If it returns
// true, the caller delivers the line.
func (f *flow) tryPlace(a *actor) bool {
	if !a.stranded() {
		return false
	}
	placed := f.place(a)
	if !placed {
		f.miss(a)
	}
	return placed
}

// isLone reports whether p still waits for a host.
func (p *pending) isLone() bool {
	return p.status == inFlow && p.component == nil && p.actor.holder == nil && (p.actor.component == nil || !p.actor.component.gone)
}

// expel takes m out of those that host types. Its actors stay where they are
// until replace.
func (pl *placement) expel(m *member) {
	m.gone = true
	for i := range m.Types {
		t := m.Types[i].Name
		pl.hosts[t] = slices.DeleteFunc(pl.hosts[t], func(o hosting) bool { return o.m == m })
		if len(pl.hosts[t]) == 0 {
			delete(pl.hosts, t)
		}
	}
}

// bury takes a request that was ended by force out of its actor's line, once
// its code has returned.
func (f *flow) bury(p *pending) {
	delete(f.tombs, p.req.ID)
	p.actor.line.Remove(p)
	f.tidy(p.actor)
	if p.gone != nil {
		close(p.gone)
		p.gone = nil
	}
}

// inOrder sorts by place. The places of one line are in the order of the line, except for
// calls nested in its root, which come next to it.
func inOrder(ps []*pending) {
	slices.SortFunc(ps, byPlace)
}

// vigil is one wait of a request for a host. It is over if the request waits no more, or
// anew: then that is another vigil.
type vigil struct {
	p     *pending
	since time.Time
}

// expire lets p wait for a host no longer than the engine's clock allows.
func (f *flow) expire(p *pending) {
	if !p.mayExpire() {
		return
	}
	p.vigil = &vigil{p, f.now()}
	f.placement.expiring = append(f.placement.expiring, p.vigil)
	// The clock waits for an older one anyway. It is woken now and then to drop those that are over.
	if n := len(f.placement.expiring); n == f.placement.told+1 || n%1024 == 0 {
		f.alarm()
	}
}

// alarm makes the clock, if there is one, check for due work.
func (f *flow) alarm() {
	if f.wake != nil {
		f.wake()
	}
}

// mayExpire reports whether ErrNoHost may end p: it has not begun, is at step 1, and has a
// waiting caller.
func (p *pending) mayExpire() bool {
	return p.isLone() && p.req.Step == 1 && p.attempts == 0 && p.req.Kind != engine.KindTell && p.req.Undo == nil
}

// holdBack reports whether p must not be delivered yet: there is no lease, or earlier requests of
// its actor are still held back.
func (f *flow) holdBack(p *pending) bool {
	if _, held := f.held[p.actor]; held {
		return true
	}
	if f.may() {
		return false
	}
	f.held[p.actor] = p.place
	return true
}
