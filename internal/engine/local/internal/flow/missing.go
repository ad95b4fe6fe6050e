package flow

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// An actor is stranded when it has requests and no living worker has the method of the next one. It is noted
// under its need until a worker joins that has it. Parking the requests instead would need an operator for each.

// Need describes the worker that a stranded actor waits for: one that has a method of
// its type, or, if the method is empty, any that hosts the type.
type Need struct{ Type, Method string }

// String names the missing type or method: "Order" or "Order.GiveUp".
func (n Need) String() string {
	if n.Method == "" {
		return n.Type
	}
	return n.Type + "." + n.Method
}

// Absence is the actors that wait for one need.
type Absence struct {
	Actors []*ActorEntry // in no order; it may hold one twice, and such as wait no more
	hand   int           // the one that add looks at next
	Since  time.Time
	Logged bool
	told   map[*Member]bool // the waiting workers that were notified
}

// add notes an actor. Each time it looks at two others and forgets those that wait no more,
// so that callers that come and give up while something is missing leave nothing.
func (x *Absence) add(a *ActorEntry) {
	for range min(2, len(x.Actors)) {
		x.hand %= len(x.Actors)
		if x.Actors[x.hand].Stranded() {
			x.hand++
			continue
		}
		last := len(x.Actors) - 1
		x.Actors[x.hand], x.Actors[last] = x.Actors[last], nil
		x.Actors = x.Actors[:last]
	}
	x.Actors = append(x.Actors, a)
}

// NeedOf returns the present need of a stranded actor.
func (pl *Placement) NeedOf(a *ActorEntry) Need {
	if len(pl.Hosts[*a.Type]) == 0 {
		return Need{Type: *a.Type}
	}
	return Need{*a.Type, a.Next().Request.Method}
}

// miss notes a stranded actor.
func (f *Flow) miss(a *ActorEntry) {
	n := f.Placement.NeedOf(a)
	x := f.Placement.Missing[n]
	if x == nil {
		x = &Absence{}
		f.Placement.Missing[n] = x
		f.Alarm()
	}
	x.add(a)
}

// Found takes out the actors that may have waited for m.
func (pl *Placement) Found(m *Member) (actors []*ActorEntry) {
	for n, x := range pl.Missing {
		if slices.ContainsFunc(pl.Hosts[n.Type], func(o Hosting) bool { return o.Member == m && (n.Method == "" || o.has(n.Method)) }) {
			if actors == nil {
				actors = x.Actors // there may be many: they are not copied
			} else {
				actors = append(actors, x.Actors...)
			}
			delete(pl.Missing, n)
		}
	}
	return actors
}

// lacks returns the type or method that p waits for because no worker has it, or because
// the worker that holds its actor does not. Otherwise it returns "".
func (pl *Placement) lacks(p *Pending) string {
	a := p.Actor
	if a.Next() != p || a.holder != nil {
		return ""
	}
	root, _ := a.Line.Root()
	here := false // a worker has it, and the actor can be there
	for _, o := range pl.Hosts[*a.Type] {
		here = here || o.has(p.Request.Method) && (root == p || a.Worker == nil || a.Worker == o.Member)
	}
	if here {
		return ""
	}
	return pl.NeedOf(a).String()
}

// Unheard refuses a call from outside to a method that no living worker has,
// although its type is hosted.
func (pl *Placement) Unheard(r *engine.Request) error {
	hosts := pl.Hosts[r.Actor.Type]
	if r.Kind != engine.KindCall || !r.Waiter.IsZero() || len(hosts) == 0 ||
		slices.ContainsFunc(hosts, func(o Hosting) bool { return o.has(r.Method) }) {
		return nil
	}
	return &engine.Error{Code: engine.ErrNoMethod, Actor: r.Actor.String(), Method: r.Method, Err: errors.New(
		"no worker has the method: check its name, or deploy a worker that has it")}
}

// TellCaller tells the worker that waits for p which type or method is missing, once for each need.
func (pl *Placement) TellCaller(p *Pending) {
	n := pl.NeedOf(p.Actor)
	x := pl.Missing[n]
	if x == nil {
		return
	}
	waits := p.waiter
	if p.Parent != nil {
		waits = p.Parent.Worker
	}
	if waits == nil || waits.Gone || x.told[waits] {
		return
	}
	if x.told == nil {
		x.told = map[*Member]bool{}
	}
	x.told[waits] = true
	if h, ok := waits.Handler.(engine.Distant); ok {
		h.Missing(p.Request, n.String())
	}
}

// MissingPatience is how long something is missing before the log says so: when an application
// starts, its workers join one after the other.
const MissingPatience = time.Second

// lacks is Placement.lacks, and also explains a run that none of its hosts may get.
func (f *Flow) lacks(p *Pending) (missing string, why report.Lack) {
	typ := p.Request.Actor.Type
	hosts := f.Placement.Hosts[typ]
	if p.Worker != nil || len(hosts) == 0 || len(f.hostsFor(p)) > 0 {
		return f.Placement.lacks(p), report.Lack{Kind: report.NoWorker, FiresAgain: p.Request.Reminder != "" && !p.isLastFiring}
	}
	if fitting := f.fittingHosts(p); len(fitting) > 0 {
		return typ + " in a release that is not rolled back", report.Lack{Kind: report.OnlyRetiring, Release: fitting[0].Member.Version}
	}
	return typ + " in a release that is not barred", report.Lack{Kind: report.OnlyBarred, Release: hosts[0].Member.Version}
}
