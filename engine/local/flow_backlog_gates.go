package local

import (
	"math"

	"github.com/pawl-go/pawl/engine"
)

// A tell is set aside for the backlog instead of being delivered if many requests are in memory,
// and it is far back in its line or no component hosts its type. A gate then holds back the
// later requests of its actor until it has been loaded again. Package spec/backlog is the model.

// pages is the part of the backlog that belongs to this process.
type pages struct {
	limit   int // of the requests in memory, and of the timers, above which more go to the backlog
	gates   map[engine.Actor]*gate
	open    map[string]int    // counts the gates by type
	unswept map[string]*sweep // has the types of which an actor may have queued tells and no gate
	leaving []*pending        // are set aside, and not recorded as such yet
	// urgent and wanted are the gates that need a page. An urgent one holds back a request, and does not know whether it must.
	urgent, wanted []*gate

	loading bool   // the pager applies a page
	fetched uint64 // counts the tells that others have loaded: a page that was read before may have them too
	added   int64  // the earliest time that was put into mapTimers since the pager began to read it
	unsaved int    // counts the moves since the last checkpoint began, whose entries of the ledger are in memory
	allNear bool   // the last look for far timers has found none
	setBack bool   // the clock is behind backlog.clock: stored timers may have to be brought forward
	wake    func() // of the pager; nil while there is none
}

// gate says which requests of an actor may be delivered.
type gate struct {
	actor   engine.Actor
	floor   uint64 // no queued tell has a lower place
	added   uint64 // the lowest place that was set aside since the pager began to read
	refill  uint64 // the next page is wanted when the line has advanced to this place
	leaving int    // of the tells in pages.leaving
	wanted  bool   // it waits for a page
}

// The floors of a gate that are no places.
const (
	floorUnknown = 0
	floorNone    = math.MaxUint64
)

// paging says how a request stands with the backlog.
type paging uint8

const (
	_        paging = iota
	leaving         // it is set aside
	resident        // it stays in memory
)

const (
	bytesPerRequest = 4 << 10 // of arguments, that pages.limit allows for each request
	keptInLine      = 4       // requests of an actor that are never set aside
	largestPage     = 256
	mostUnsaved     = 20_000 // moves that make a checkpoint due
)

func (pg *pages) rouse() {
	if pg.wake != nil {
		pg.wake()
	}
}

// size returns the number of tells in a page: all actors together get half of the limit.
func (pg *pages) size() int {
	return min(largestPage, max(min(2, pg.limit), pg.limit/2/max(1, len(pg.gates))))
}

// mayLeave reports whether p is a tell that has not begun, and on which nothing in memory depends.
func (f *flow) mayLeave(p *pending) bool {
	r := p.req
	return r.Kind == engine.KindTell && r.Step == 1 && r.Caller == nil && r.Waiter.IsZero() && r.Undo == nil && r.Reminder == "" &&
		p.attempts == 0 && p.ending == nil && p.stop == nil && p.parent == nil && p.component == nil && p.gone == nil && f.purging[r.Actor] == 0
}

// setsAside reports whether p, which is to be delivered, goes to the backlog instead.
func (f *flow) setsAside(p *pending) bool {
	pg := &f.pages
	crowded := f.count[inFlow] > pg.limit || f.bytes[inFlow] > pg.limit*bytesPerRequest
	if !crowded && len(pg.gates) == 0 {
		return false
	}
	if p.paging != 0 || !f.mayLeave(p) {
		return p.paging == leaving
	}
	id, line, kept := p.req.Actor, &p.actor.line, min(keptInLine, pg.limit)
	switch g := pg.gates[id]; {
	case g != nil && g.floor != floorUnknown && g.floor < p.place:
	case !crowded:
		return false
	case line.Len() > kept && line.At(kept-1).place < p.place:
	case len(f.placement.hosts[id.Type]) > 0 || f.placement.missing[need{typ: id.Type}] == nil: // one stays, for operators to see
		return false
	}
	g := f.gateOf(id)
	if g.floor > p.place {
		g.refill = min(p.place, line.At(max(0, line.Len()-1-pg.size()/2)).place)
	}
	g.floor, g.added = min(g.floor, p.place), min(g.added, p.place)
	g.leaving++
	p.paging, pg.leaving = leaving, append(pg.leaving, p)
	pg.rouse()
	return true
}

// gateOf finds or makes the gate of an actor.
func (f *flow) gateOf(id engine.Actor) *gate {
	g := f.pages.gates[id]
	if g == nil {
		if g = (&gate{actor: id}); f.backlog.atMost(id) == 0 {
			g.floor = floorNone
		}
		f.pages.gates[id] = g
		f.pages.open[id.Type]++
	}
	return g
}

// gated reports whether p, whose actor is placed, may have a tell of the backlog before it.
func (f *flow) gated(p *pending) bool {
	if len(f.pages.gates) == 0 && f.backlog.count[inFlow] == 0 {
		return false
	}
	id := p.req.Actor
	if f.pages.gates[id] == nil && f.backlog.atMost(id) == 0 || f.continues(p) {
		return false
	}
	g := f.gateOf(id)
	if p.place < g.floor {
		return false
	}
	p.vigil = nil // it has a host
	f.tend(g)
	return true
}

// continues reports whether p belongs to a request that has begun on its actor, or takes the place of a delivered one.
func (f *flow) continues(p *pending) bool {
	root, _ := p.actor.line.Root()
	old := f.reqs[p.req.Replaces()]
	return p.req.InPlace || root.hosted() && p.Link().Within(root.Link()) || old != nil && old.actor == p.actor && old.hosted()
}

// tend asks for the next page of a gate if it is time for it, and drops a gate that is not needed.
func (f *flow) tend(g *gate) {
	pg := &f.pages
	var root *pending
	if a := f.actors.Get(g.actor); a != nil {
		root, _ = a.line.Root()
	}
	switch {
	case g.wanted || g.leaving > 0:
	case g.floor == floorNone:
		if root == nil {
			pg.drop(g)
		}
	case len(f.placement.hosts[g.actor.Type]) == 0:
		pg.drop(g)
		pg.unswept[g.actor.Type] = &sweep{}
	case g.floor == floorUnknown && root != nil:
		g.wanted, pg.urgent = true, append(pg.urgent, g)
		pg.rouse()
	case root == nil || root.place >= min(g.refill, g.floor):
		g.wanted, pg.wanted = true, append(pg.wanted, g)
		pg.rouse()
	}
}

// tendLine is tend for an actor whose line has changed.
func (f *flow) tendLine(a *actor) {
	if len(f.pages.gates) == 0 {
		return
	}
	if g := f.pages.gates[a.Actor()]; g != nil {
		f.tend(g)
	}
}

func (pg *pages) drop(g *gate) {
	delete(pg.gates, g.actor)
	if pg.open[g.actor.Type]--; pg.open[g.actor.Type] == 0 {
		delete(pg.open, g.actor.Type)
	}
	if pg.unswept[g.actor.Type] != nil && pg.open[g.actor.Type] == pg.window()/2 {
		pg.rouse()
	}
}

// window is the number of actors of a type that get pages at the same time, after no component has hosted it.
func (pg *pages) window() int { return max(2, pg.limit/4) }

// timerAdded tells the clock of a new timer, and the pager if there are too many.
func (f *flow) timerAdded() {
	if f.alarm(); len(f.due.items) > f.pages.limit {
		f.pages.rouse()
	}
}

// openGates gives gates to the actors of tells that a sweep has loaded, and delivers those.
func (f *flow) openGates(rows []storedTell) {
	for _, x := range rows {
		g := f.gateOf(x.p.req.Actor)
		g.floor, g.refill = x.next, x.p.place
	}
	for _, x := range rows {
		f.deliverLine(x.p.actor)
		f.tendLine(x.p.actor)
	}
}
