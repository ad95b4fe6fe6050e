package flow

import (
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A tell is set aside for the backlog instead of being delivered if many requests are in memory,
// and it is far back in its line or no worker hosts its type. A gate then holds back the
// later requests of its actor until it has been loaded again. Package internal/spec/backlog is the model.

// Pages is the part of the backlog that belongs to this process.
type Pages struct {
	// Limit is the number of requests, and of timers, above which further ones go to the backlog.
	Limit int
	// Gates has a gate for each actor that may have tells in the backlog, and requests in memory.
	Gates map[engine.Actor]*Gate
	// Open counts the gates by type.
	Open map[string]int
	// Passes has a pass for each type in which an actor may have queued tells and no gate.
	Passes map[string]*TypePass
	// Leaving lists the tells that are set aside, and not recorded as such yet.
	Leaving []*Pending
	// Urgent and Wanted are the gates that need a page. An urgent one holds back a request, and does not know whether it must.
	Urgent, Wanted []*Gate

	// Loading is true while the pager applies a page.
	Loading bool
	// Fetched counts the tells that others than the pager have loaded. A page that was read before may have them too.
	Fetched uint64
	// Added is the earliest time of a timer that has left memory since the pager began to read the timers.
	Added int64
	// Unsaved counts the moves since the last checkpoint began. Their entries of the ledger are still in memory.
	Unsaved int
	// AllNear is true if the last look for far timers has found none.
	AllNear bool
	// SetBack is true if the clock is behind ledger.Backlog.Clock. Stored timers may then have to be brought forward.
	SetBack bool
	// Wake wakes the pager. It is nil while there is no pager.
	Wake func()
}

// Gate says which requests of an actor may be delivered.
type Gate struct {
	// Actor is the actor whose requests the gate holds back.
	Actor engine.Actor
	// Floor is a place below which the backlog has no tell of the actor.
	Floor uint64
	// Added is the lowest place that was set aside since the pager began to read.
	Added uint64
	// Refill is the place at which the line wants its next page.
	Refill uint64
	// Leaving counts the actor's tells in Pages.Leaving.
	Leaving int
	// Wanted is true while the gate waits for a page.
	Wanted bool
}

// The floors of a gate that are no places.
const (
	floorUnknown = 0
	FloorNone    = math.MaxUint64
)

// Paging says how a request stands with the backlog.
type Paging uint8

const (
	_        Paging = iota
	leaving         // it is set aside
	Resident        // it stays in memory
)

const (
	bytesPerRequest = 4 << 10 // is the size of arguments that Pages.Limit allows for each request
	keptInLine      = 4       // requests of an actor that are never set aside
	LargestPage     = 256
	MostUnsaved     = 20_000 // moves that make a checkpoint due
)

// Rouse wakes the pager, if there is one.
func (pg *Pages) Rouse() {
	if pg.Wake != nil {
		pg.Wake()
	}
}

// Size returns the number of tells in a page: all actors together get half of the limit.
func (pg *Pages) Size() int {
	return min(LargestPage, max(min(2, pg.Limit), pg.Limit/2/max(1, len(pg.Gates))))
}

// MayLeave reports whether p may go to the backlog: it is plain, no worker has it, and no purge looks for it.
func (f *Flow) MayLeave(p *Pending) bool {
	return p.plain && p.Worker == nil && f.Purging[p.Request.Actor] == 0
}

// standsAlone reports whether a new request is plain: a tell to which nothing else in memory refers.
func standsAlone(r *engine.Request) bool {
	return r.Kind == engine.KindTell && r.Step == 1 && r.Caller == nil && r.Waiter.IsZero() && r.Undo == nil && r.Reminder == ""
}

// setsAside reports whether p, which is to be delivered, goes to the backlog instead.
func (f *Flow) setsAside(p *Pending) bool {
	pg := &f.Pages
	crowded := f.Count[InFlow] > pg.Limit || f.Bytes[InFlow] > pg.Limit*bytesPerRequest
	if !crowded && len(pg.Gates) == 0 {
		return false
	}
	if p.Paging != 0 || !f.MayLeave(p) {
		return p.Paging == leaving
	}
	id, line, kept := p.Request.Actor, &p.Actor.Line, min(keptInLine, pg.Limit)
	switch g := pg.Gates[id]; {
	case g != nil && g.Floor != floorUnknown && g.Floor < p.Place:
	case !crowded:
		return false
	case line.Len() > kept && line.At(kept-1).Place < p.Place:
	case len(f.Placement.Hosts[id.Type]) > 0 || f.Placement.Missing[Need{Type: id.Type}] == nil: // one stays, for operators to see
		return false
	}
	g := f.gateOf(id)
	if g.Floor > p.Place {
		g.Refill = min(p.Place, line.At(max(0, line.Len()-1-pg.Size()/2)).Place)
	}
	g.Floor, g.Added = min(g.Floor, p.Place), min(g.Added, p.Place)
	g.Leaving++
	p.Paging, pg.Leaving = leaving, append(pg.Leaving, p)
	pg.Rouse()
	return true
}

// gateOf finds or makes the gate of an actor.
func (f *Flow) gateOf(id engine.Actor) *Gate {
	g := f.Pages.Gates[id]
	if g == nil {
		g = (&Gate{Actor: id})
		if f.Ledger.Backlog.AtMost(id) == 0 {
			g.Floor = FloorNone
		}
		f.Pages.Gates[id] = g
		f.Pages.Open[id.Type]++
	}
	return g
}

// gated reports whether p, whose actor is placed, may have a tell of the backlog before it.
func (f *Flow) gated(p *Pending) bool {
	if len(f.Pages.Gates) == 0 && f.Ledger.Backlog.Queued.Count == 0 {
		return false
	}
	id := p.Request.Actor
	if f.Pages.Gates[id] == nil && f.Ledger.Backlog.AtMost(id) == 0 || f.continues(p) {
		return false
	}
	g := f.gateOf(id)
	if p.Place < g.Floor {
		return false
	}
	p.Vigil = nil // it has a host
	f.Tend(g)
	return true
}

// continues reports whether p belongs to a request that has begun on its actor, or takes the place of a delivered one.
func (f *Flow) continues(p *Pending) bool {
	root, _ := p.Actor.Line.Root()
	if p.Link().Within(root.Link()) { // it must not overtake a root that waits at the gate, since the worker would take it for the root
		return root.Hosted()
	}
	old := f.Requests[p.Request.Replaces()]
	return p.Request.InPlace || old != nil && old.Actor == p.Actor && old.Hosted()
}

// Tend asks for the next page of a gate if it is time for it, and drops a gate that is not needed.
func (f *Flow) Tend(g *Gate) {
	pg := &f.Pages
	var root *Pending
	if a := f.Actors.Get(g.Actor); a != nil {
		root, _ = a.Line.Root()
	}
	switch {
	case g.Wanted || g.Leaving > 0:
	case g.Floor == FloorNone:
		if root == nil {
			pg.drop(g)
		}
	case len(f.Placement.Hosts[g.Actor.Type]) == 0:
		pg.drop(g)
		pg.Passes[g.Actor.Type] = &TypePass{}
	case g.Floor == floorUnknown && root != nil:
		g.Wanted, pg.Urgent = true, append(pg.Urgent, g)
		pg.Rouse()
	case root == nil || root.Place >= min(g.Refill, g.Floor):
		g.Wanted, pg.Wanted = true, append(pg.Wanted, g)
		pg.Rouse()
	}
}

// tendLine is tend for an actor whose line has changed.
func (f *Flow) tendLine(a *ActorEntry) {
	if len(f.Pages.Gates) == 0 {
		return
	}
	if g := f.Pages.Gates[a.Actor()]; g != nil {
		f.Tend(g)
	}
}

func (pg *Pages) drop(g *Gate) {
	delete(pg.Gates, g.Actor)
	pg.Open[g.Actor.Type]--
	if pg.Open[g.Actor.Type] == 0 {
		delete(pg.Open, g.Actor.Type)
	}
	if pg.Passes[g.Actor.Type] != nil && pg.Open[g.Actor.Type] == pg.Window()/2 {
		pg.Rouse()
	}
}

// Window is the number of actors of a type that get pages at the same time, after no worker has hosted it.
func (pg *Pages) Window() int { return max(2, pg.Limit/4) }

// timerAdded tells the clock of a new timer, and the pager if there are too many.
func (f *Flow) timerAdded() {
	f.Alarm()
	if len(f.Due.Items) > f.Pages.Limit {
		f.Pages.Rouse()
	}
}

// OpenGates gives gates to the actors of tells that a sweep has loaded, and delivers those.
func (f *Flow) OpenGates(rows []StoredTell) {
	for _, x := range rows {
		g := f.gateOf(x.Pending.Request.Actor)
		g.Floor, g.Refill = x.Next, x.Pending.Place
	}
	for _, x := range rows {
		f.DeliverLine(x.Pending.Actor)
		f.tendLine(x.Pending.Actor)
	}
}

// StoredTell is a queued tell of the backlog.
type StoredTell struct {
	Row     []byte
	Pending *Pending
	Next    uint64 // the floor of its actor's gate once it is loaded
}

// TypePass is a pass over the actors of a type that have queued tells. It gives each its first page.
type TypePass struct {
	From string    // the id of the next actor
	Last time.Time // is the time of the last step
}
