package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// reconcile makes the flow live with the listings of the components that have resumed, and
// sends each the messages that were lost with the last process. No call is taken meanwhile,
// so these messages precede every reply. mu is held.
func (e *Engine) reconcile(back []*returner) error {
	f := e.mu.f
	if err := e.recordResumed(back); err != nil {
		return err
	}
	listed := 0
	for _, r := range back {
		listed += len(r.actors)
	}
	f.actors.Grow(listed)
	for _, r := range back {
		r.entries = make([]*actor, len(r.actors))
		for i := range r.actors {
			if mutant.Is(mutant.ListIgnored) {
				r.actors[i].Requests = nil
			}
			r.entries[i] = f.entry(r.actors[i].Actor)
			f.placeListed(r.member, r.entries[i], &r.actors[i])
		}
	}
	if err := e.recordAbsent(); err != nil {
		return err
	}
	f.strand()
	for _, r := range back {
		f.forgetStale(r)
		for i := range r.actors {
			f.update(r.member, r.entries[i], &r.actors[i])
		}
	}
	for _, r := range back {
		e.placeWaiting(r.member)
	}
	e.applied(f.last)
	e.repeatRefusals()
	f.alarm()
	return nil
}

// leftFlow is the outcome with which a component drops a request that is no longer in the
// flow. It is never recorded.
var leftFlow = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "it has ended while the engine was away")}

// repeatRefusals repeats the decisions that the engine sends to a component without a
// record: for callees of lost or cancelled callers, and for deadlocks. mu is held.
func (e *Engine) repeatRefusals() {
	all := slices.Collect(e.requests)
	inOrder(all)
	for _, p := range all {
		if e.rest(); p.status != inFlow || e.usable() != nil || mutant.Is(mutant.RefusalsForgotten) {
			continue
		}
		if c := p.parent; p.hosted() && p.nested() && c != nil && c.attempts > 0 && !c.begun {
			p.component.handler.CallerGone(p.req)
		}
		if p.ending != nil {
			e.cancelCallees(p)
		}
		e.searchDeadlock(p)
	}
}
