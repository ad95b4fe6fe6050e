package local

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// An actor is stranded when it has requests and no living component has the method of the
// next one. It is noted under its need until a component joins that has it.

// need describes the component that a stranded actor waits for: one that has a method of
// its type, or, if the method is empty, any that hosts the type.
type need struct{ typ, method string }

// String names the missing type or method: "Order" or "Order.GiveUp".
func (n need) String() string {
	if n.method == "" {
		return n.typ
	}
	return n.typ + "." + n.method
}

// absence is the actors that wait for one need.
type absence struct {
	actors []*actor // in no order; it may hold one twice, and such as wait no more
	hand   int      // the one that add looks at next
	since  time.Time
	logged bool
	told   map[*member]bool // the waiting components that were notified
}

// add notes an actor. Each time it looks at two others and forgets those that wait no more,
// so that callers that come and give up while something is missing leave nothing.
func (x *absence) add(a *actor) {
	for range min(2, len(x.actors)) {
		x.hand %= len(x.actors)
		if x.actors[x.hand].stranded() {
			x.hand++
			continue
		}
		last := len(x.actors) - 1
		x.actors[x.hand], x.actors[last] = x.actors[last], nil
		x.actors = x.actors[:last]
	}
	x.actors = append(x.actors, a)
}

// needOf returns the present need of a stranded actor.
func (pl *placement) needOf(a *actor) need {
	if len(pl.hosts[*a.typ]) == 0 {
		return need{typ: *a.typ}
	}
	return need{*a.typ, a.next().req.Method}
}

// miss notes a stranded actor.
func (f *flow) miss(a *actor) {
	n := f.placement.needOf(a)
	x := f.placement.missing[n]
	if x == nil {
		x = &absence{}
		f.placement.missing[n] = x
		f.alarm()
	}
	x.add(a)
}

// found takes out the actors that may have waited for m.
func (pl *placement) found(m *member) (actors []*actor) {
	for n, x := range pl.missing {
		if slices.ContainsFunc(pl.hosts[n.typ], func(o hosting) bool { return o.m == m && (n.method == "" || o.has(n.method)) }) {
			if actors == nil {
				actors = x.actors // there may be many: they are not copied
			} else {
				actors = append(actors, x.actors...)
			}
			delete(pl.missing, n)
		}
	}
	return actors
}

// lacks returns the type or method that p waits for because no component has it, or because
// the component that holds its actor does not. Otherwise it returns "".
func (pl *placement) lacks(p *pending) string {
	a := p.actor
	if a.next() != p || a.holder != nil {
		return ""
	}
	root, _ := a.line.Root()
	here := false // a component has it, and the actor can be there
	for _, o := range pl.hosts[*a.typ] {
		here = here || o.has(p.req.Method) && (root == p || a.component == nil || a.component == o.m)
	}
	if here {
		return ""
	}
	return pl.needOf(a).String()
}

// unheard refuses a call from outside to a method that no living component has,
// although its type is hosted.
func (pl *placement) unheard(r *engine.Request) error {
	hosts := pl.hosts[r.Actor.Type]
	if r.Kind != engine.KindCall || !r.Waiter.IsZero() || len(hosts) == 0 ||
		slices.ContainsFunc(hosts, func(o hosting) bool { return o.has(r.Method) }) {
		return nil
	}
	return &engine.Error{Code: engine.ErrNoMethod, Actor: r.Actor.String(), Method: r.Method, Err: errors.New("no component has the method")}
}

func (pl *placement) tellCaller(p *pending) {
	n := pl.needOf(p.actor)
	x := pl.missing[n]
	if x == nil {
		return
	}
	waits := p.waiter
	if p.parent != nil {
		waits = p.parent.component
	}
	if waits == nil || waits.gone || x.told[waits] {
		return
	}
	if x.told == nil {
		x.told = map[*member]bool{}
	}
	x.told[waits] = true
	if h, ok := waits.handler.(engine.Distant); ok {
		h.Missing(p.req, n.String())
	}
}
