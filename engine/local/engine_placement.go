package local

import (
	"cmp"
	"slices"
	"time"
)

// placeWaiting delivers the requests that have waited for a host like m. mu is held.
func (e *Engine) placeWaiting(m *member) {
	f := e.mu.f
	f.pages.rouse()
	var waiting batches[turn]
	for _, a := range f.placement.found(m) {
		if a.stranded() {
			waiting.add(turn{a, a.next().place})
		}
		e.rest()
	}
	e.inTurn(waiting, func(a *actor) {
		if f.tryPlace(a) {
			f.deliverLine(a)
		}
	})
}

// turn is an actor, and the place of its next request in the flow.
type turn struct {
	*actor
	place uint64
}

// inTurn calls do for actors, with rests in between: first for the one that has waited
// longest. mu is held.
func (e *Engine) inTurn(waiting batches[turn], do func(*actor)) {
	many := len(waiting) > perHold/perBatch
	if many {
		e.mu.Unlock()
	}
	actors := slices.Concat(waiting...)
	slices.SortFunc(actors, func(x, y turn) int { return cmp.Compare(x.place, y.place) })
	if many {
		e.mu.Lock()
	}
	for _, x := range actors {
		do(x.actor)
		e.rest()
	}
}

// replace places the actors of a component that is gone anew, and delivers
// their requests there: everything of an actor, in flow order. mu is held.
func (e *Engine) replace(m *member) {
	f := e.mu.f
	var waiting batches[turn]
	for a := range f.actors.All {
		switch p, busy := a.line.Root(); {
		case a.component != m:
		case busy:
			waiting.add(turn{a, p.place})
		default:
			f.unplace(a)
			f.tidy(a)
		}
		e.rest()
	}
	e.inTurn(waiting, func(a *actor) {
		if a.component == m {
			e.placeAnew(a)
		}
	})
}

// placeAnew ends the placement of an actor of which no code runs any more, and delivers its
// requests to its next component. It returns those that a caller waits for. mu is held, and there
// is no late work.
func (e *Engine) placeAnew(a *actor) (callees batches[*pending]) {
	e.mu.f.putOffLine(a).vacated = &callees
	e.mu.awaitLate()
	return callees
}

// patience is how long something is missing before the log says so: when an application
// starts, its components join one after the other.
const patience = time.Second

// logMissing logs each missing type or method that requests wait for, once. It returns the
// time until the next check. mu is held.
func (e *Engine) logMissing(now time.Time) (time.Duration, error) {
	next := never
	for n, x := range e.mu.f.placement.missing {
		if x.logged {
			continue
		}
		if x.since.IsZero() {
			x.since = now
		}
		if wait := patience - now.Sub(x.since); wait > 0 {
			next = min(next, wait)
			continue
		}
		i := slices.IndexFunc(x.actors, (*actor).stranded)
		if i < 0 {
			delete(e.mu.f.placement.missing, n)
			continue
		}
		x.logged = true
		r := x.actors[i].next().req
		e.set.Logger.Warn("requests wait: no component has "+n.String(),
			"actor", r.Actor.String(), "method", r.Method, "invocation", r.ID.String())
	}
	return next, nil
}

// tellCallers tells the components that have waited for long enough for a missing type or
// method, each of them once. It returns the time until the next check. mu is held.
func (e *Engine) tellCallers(now time.Time) (time.Duration, error) {
	f := e.mu.f
	for f.placement.told < len(f.placement.expiring) {
		v := f.placement.expiring[f.placement.told]
		if wait := v.since.Add(patience).Sub(now); wait > 0 {
			return wait, nil
		}
		f.placement.told++
		if v.p.vigil == v && v.p.mayExpire() {
			f.placement.tellCaller(v.p)
		}
		e.rest()
	}
	return never, nil
}
