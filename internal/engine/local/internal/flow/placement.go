package flow

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Placement knows which living workers host which types, and which actors wait for a host. None of it is recorded.
type Placement struct {
	// Hosts lists the living workers of each actor type.
	Hosts map[string][]Hosting
	// builds lists the versions in the order in which this process has seen them.
	builds []*Build
	// releases is Flow.Releases.
	releases *Releases
	// HostsChanged is true until the engine has looked for parked runs that a new host may continue.
	HostsChanged bool
	// MovesDue is true until the engine has looked for busy actors that belong on another release.
	MovesDue bool
	// Missing has the stranded actors, by the type or method that no living worker has.
	Missing map[Need]*Absence
	// Freed lists the stranded actors whose next request has left the line, so that they may find a worker now.
	Freed []*ActorEntry
	// Expiring lists the calls that wait for a worker and will give up, the oldest first.
	Expiring []*Vigil
	// Told is the number of the first of these whose callers know that they wait.
	Told int
}

// Member is a worker that has joined in this process.
type Member struct {
	engine.Worker
	// Number is the number of the worker's session.
	Number uint64
	// Handler receives the deliveries. It is called with the engine's mutex held.
	Handler engine.Handler
	// Joined is the time at which the session began.
	Joined time.Time
	// Build is the worker's version, or nil if it states none.
	Build *Build
	// Live counts the actors that are placed on the worker.
	Live int
	// Gone is true once the worker has left, failed or been fenced. Nothing is sent to it then.
	Gone bool
	// Draining is true once the worker has said that it begins no further work.
	Draining bool
	// Ending is true once its end is recorded, or about to be.
	Ending bool
	// Fenced is closed when the session has ended.
	Fenced chan struct{}
	// distant is true if the worker is behind a server, which sends nothing without the
	// lease. Its deliveries are not held back here, or a reply would overtake them.
	distant bool
	// Permits has the worker's permits. The limiter's mutex guards it.
	Permits limiter.Holder
	// needed has the actors that are placed here because another release could not read a value.
	needed map[*ActorEntry]bool
	// foreign has the values of engine.ForeignKey, by type.
	foreign atomic.Pointer[map[string][]byte]
}

// NewMember returns a member that has no session yet.
func NewMember(c engine.Worker, h engine.Handler, joined time.Time) *Member {
	_, distant := h.(engine.Distant)
	return &Member{Worker: c, Handler: h, Joined: joined, Fenced: make(chan struct{}), distant: distant}
}

// Respond sends a response to the worker, unless it is gone.
func (m *Member) Respond(r engine.Response) {
	if !m.Gone {
		m.Handler.Respond(r)
	}
}

// Hosting is an actor type as one living worker hosts it.
type Hosting struct {
	*engine.Type
	Member  *Member
	methods map[string]bool // nil: any
}

func (m *Member) hosting(t *engine.Type) Hosting {
	o := Hosting{Type: t, Member: m}
	if !t.Closed() {
		return o
	}
	o.methods = make(map[string]bool, len(t.Methods))
	for i := range t.Methods {
		o.methods[t.Methods[i].Name] = true
	}
	return o
}

func (o Hosting) has(method string) bool {
	return o.methods == nil || o.methods[method] || o.Method(method) != nil
}

// MayRead reports whether the worker may run a method as a read-only one.
func (o Hosting) MayRead(method string) bool {
	return o.methods == nil || o.Reads(method)
}

// deliver hands p to the worker on which its actor is placed, placing it if need be,
// with all that waits there. If no worker has the next request's method, the actor is
// stranded; if its worker has failed p waits until that is committed (see replace).
func (f *Flow) deliver(p *Pending) {
	p.Worker = nil
	if f.lateLineOf(p.Actor) < 0 {
		f.deliverNow(p)
		return
	}
	f.PutOffLine(p.Actor) // the line has changed
	f.finishLine(p.Actor)
}

// deliverNow is deliver for a request that has no undelivered one before it.
func (f *Flow) deliverNow(p *Pending) {
	a := p.Actor
	if !f.Live || a.holder != nil {
		return // until the parked step is resumed or dropped, see hold
	}
	if f.mustAwaitTicket(p) || f.setsAside(p) {
		return
	}
	f.leaveUnsuited(p)
	if f.MayDeliver != nil && (a.Worker == nil || !a.Worker.distant && !p.Request.InPlace && p.Request.Undo == nil) && f.holdBack(p) {
		return
	}
	placed := a.Worker == nil
	switch {
	case !placed:
	case !f.place(a):
		if a.Next() == p {
			f.miss(a)
		}
		f.expire(p)
		return
	case a.Line.Len() > 1:
		f.DeliverLine(a)
		return
	}
	if a.Worker.Gone || f.gated(p) {
		return
	}
	p.Worker = a.Worker
	f.Seen++
	mark, within := f.cancelAndDeadline(p)
	d := engine.Delivery{
		Request:    p.Request,
		At:         p.At,
		Attempts:   p.Attempts,
		Lost:       p.Lost,
		Made:       p.made(),
		Cut:        p.wasCut(),
		Failures:   p.failures,
		NamedWaits: uint32(p.namedWaits),
		Retrying:   p.Retrying && !mutant.Is(mutant.RetryForgotten),
		Resting:    p.Rests() || p.awaitsCallsMadeOnce() || p.OwesCleanUp(),
		Within:     within,
		Rests:      p.rests,
		Wait:       f.wait(p),
		Undos:      len(p.Undos()) > 0,
		Mark:       mark,
		Token:      a.Token,
		Paused:     f.still(p.Request.Actor),
		Placed:     placed,
	}
	d.FromOther = f.isFromOther(p)
	d.UndoDigests, d.FromNewer, d.Crowded = p.undoDigests(), f.isFromNewer(p), p.admission == admittedCrowded
	d.NewerReleases, d.RecordsBegin = f.newerReleases(p), p.Announced == beginAnnounced
	d.WasHeld, d.OutlastsCancel, d.IsHandedOver = p.links().wasHeld, p.links().outlastsCancel, p.isHandedOver()
	d.HasNewerHost = d.FromNewer && f.hasHostAsNewAsSender(p)
	d.Moves = f.belongsElsewhere(a)
	if f.LostTimes != nil {
		d.LostTimes = f.LostTimes.EndingAfter(p.Request.Earliest())
	}
	if p.Child != nil && !mutant.Is(mutant.NoAwait) {
		for c := range p.Children {
			d.Await = append(d.Await, c.Request.ID)
			if mutant.Is(mutant.WaitForOneCallee) {
				break
			}
		}
	}
	p.Worker.Handler.Deliver(d)
	if p.Ending != nil {
		p.Worker.Handler.Cancel(p.Request, p.Ending, true)
	}
	if d.Moves {
		p.Worker.Handler.Move(a.Actor())
	}
}

// Hosted reports whether p is at a living worker, which is to end it.
func (p *Pending) Hosted() bool { return p.Worker != nil && !p.Worker.Gone }

// isAtTransparentHost reports whether p has a worker, whose code for the type is not engine.Type.Opaque.
func (p *Pending) isAtTransparentHost() bool {
	return p.Worker != nil && slices.ContainsFunc(p.Worker.Types, func(t engine.Type) bool { return t.Name == p.Request.Actor.Type && !t.Opaque })
}

// place finds a worker for an actor: of those that have the method of the request
// that is next there, and are not too old for the actor, the one with the fewest actors.
// Under light traffic those numbers are equal, so the releases then take turns to begin runs.
func (f *Flow) place(a *ActorEntry) bool {
	var best *Member
	p := a.Next()
	method, hosts, begins := p.Request.Method, f.hostsFor(p), p.isUnbegunRun()
	oldest := newestBuild(hosts, func(o Hosting) bool { return o.has(method) && o.Member.Build.mayHaveHad(p) })
	for _, o := range hosts {
		m := o.Member
		isBetter := best == nil || m.Live < best.Live || m.Live == best.Live && begins && m.Build.hasTurnBefore(best.Build)
		if isBetter && o.has(method) && !m.Build.Before(oldest) {
			best = m
		}
	}
	if best == nil {
		return false
	}
	f.Tokens++
	a.Worker, a.Token = best, f.Tokens
	best.Live++
	best.noteIfNeeded(p)
	best.Build.run(a.Actor())
	if begins && best.Build != nil {
		best.Build.begun = a.Token
	}
	return true
}

// Unplace forgets where an actor is placed.
func (f *Flow) Unplace(a *ActorEntry) {
	if a.Worker != nil {
		a.Worker.Live--
		delete(a.Worker.needed, a)
		a.Worker = nil
	}
}

// Add makes m a host of its types.
func (pl *Placement) Add(m *Member, sessions map[uint64]record.JoinedOp) {
	m.Build = pl.BuildOf(m, sessions)
	for i := range m.Types {
		t := &m.Types[i]
		pl.Hosts[t.Name] = append(pl.Hosts[t.Name], m.hosting(t))
	}
}

// TryPlace places a stranded actor if a worker has the method of its next request. If it returns
// true, the caller delivers the line.
func (f *Flow) TryPlace(a *ActorEntry) bool {
	if !a.Stranded() || f.mustAwaitTicket(a.Next()) {
		return false
	}
	placed := f.place(a)
	if !placed {
		f.miss(a)
	}
	return placed
}

// IsLone reports whether p still waits for a host.
func (p *Pending) IsLone() bool {
	return p.Status == InFlow && p.Worker == nil && p.Actor.holder == nil && (p.Actor.Worker == nil || !p.Actor.Worker.Gone)
}

// Expel takes m out of those that host types. Its actors stay where they are
// until replace.
func (pl *Placement) Expel(m *Member) {
	m.Gone = true
	for i := range m.Types {
		t := m.Types[i].Name
		pl.Hosts[t] = slices.DeleteFunc(pl.Hosts[t], func(o Hosting) bool { return o.Member == m })
		if len(pl.Hosts[t]) == 0 {
			delete(pl.Hosts, t)
		}
	}
}

// Bury takes a request that was ended by force out of its actor's line, once
// its code has returned.
func (f *Flow) Bury(p *Pending) {
	delete(f.Tombs, p.Request.ID)
	p.Actor.Line.Remove(p)
	f.Tidy(p.Actor)
	if p.Gone != nil {
		close(p.Gone)
		p.Gone = nil
	}
}

// InOrder sorts by place. The places of one line are in the order of the line, except for
// calls nested in its root, which come next to it.
func InOrder(ps []*Pending) {
	slices.SortFunc(ps, ByPlace)
}

// Vigil is one wait of a request for a host. It is over if the request waits no more, or
// anew: then that is another vigil.
type Vigil struct {
	Pending *Pending
	Since   time.Time
}

// WaitsWithRun begins the wait of the call p anew, and returns true, if the run or the delegate above it has no host either. No code waits for the call
// then, and the error would only reach the run when the workers are back.
func (f *Flow) WaitsWithRun(p *Pending) bool {
	for c := p.Parent; c != nil; c = c.Parent {
		g := c.Request.Delegation
		if !c.Hosted() && (c.Request.IsRun() || g != nil && g.OfRun) {
			f.expire(p)
			return true
		}
	}
	return false
}

// expire lets p wait for a host no longer than the engine's clock allows.
func (f *Flow) expire(p *Pending) {
	if !p.MayExpire() {
		return
	}
	p.Vigil = &Vigil{p, f.Now()}
	f.Placement.Expiring = append(f.Placement.Expiring, p.Vigil)
	// The clock waits for an older one anyway. It is woken now and then to drop those that are over.
	if n := len(f.Placement.Expiring); n == f.Placement.Told+1 || n%1024 == 0 {
		f.Alarm()
	}
}

// Alarm makes the clock, if there is one, check for due work.
func (f *Flow) Alarm() {
	if f.Wake != nil {
		f.Wake()
	}
}

// MayExpire reports whether ErrNoHost may end p: it has not begun, is at step 1, and has a
// waiting caller.
func (p *Pending) MayExpire() bool {
	return p.IsLone() && p.Request.Step == 1 && p.Attempts == 0 && p.Request.Kind != engine.KindTell && p.Request.Undo == nil
}

// holdBack reports whether p must not be delivered yet: there is no lease, or earlier requests of
// its actor are still held back.
func (f *Flow) holdBack(p *Pending) bool {
	if _, held := f.Held[p.Actor]; held {
		return true
	}
	if f.MayDeliver() {
		return false
	}
	f.Held[p.Actor] = p.Place
	return true
}
