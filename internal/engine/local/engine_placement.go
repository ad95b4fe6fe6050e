package local

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// placeWaiting delivers the requests that have waited for a host like m. mu is held.
func (e *Engine) placeWaiting(m *flow.Member) {
	f := e.mu.flow
	f.Pages.Rouse()
	f.Placement.HostsChanged = true
	f.Placement.MovesDue = f.Placement.MovesDue || len(m.Types) > 0
	f.Alarm() // there is room for more woken runs
	var waiting flow.Batches[turn]
	for _, a := range f.Placement.Found(m) {
		if a.Stranded() {
			waiting.Add(turn{a, a.Next().Place})
		}
		e.shareMutex()
	}
	e.inTurn(waiting, func(a *flow.ActorEntry) {
		if !f.HoldsStranded(a) && f.TryPlace(a) {
			f.DeliverLine(a)
		}
	})
}

// askToMove calls flow.Flow.AskToMove for the busy actors, after a change of the hosts or the releases. mu is held.
func (e *Engine) askToMove(time.Time) (time.Duration, error) {
	f := e.mu.flow
	mayYield := func(m *flow.Member) bool { return m.Live > 0 && f.MayLoseActors(m) }
	isDue := f.Placement.MovesDue && slices.ContainsFunc(e.mu.members, mayYield)
	if f.Placement.MovesDue = false; !isDue {
		return never, nil
	}
	var busy flow.Batches[turn]
	for a := range f.Actors.All {
		if p, isBusy := a.Line.Root(); isBusy && a.Worker != nil && mayYield(a.Worker) {
			busy.Add(turn{a, p.Place})
		}
		e.shareMutex()
	}
	e.inTurn(busy, f.AskToMove)
	return never, nil
}

// turn is an actor, and the place of its next request in the flow.
type turn struct {
	*flow.ActorEntry
	place uint64
}

// inTurn calls do for actors, and shares the mutex meanwhile: first for the one that has waited
// longest. mu is held.
func (e *Engine) inTurn(waiting flow.Batches[turn], do func(*flow.ActorEntry)) {
	var actors []turn
	sort := func() {
		actors = slices.Concat(waiting...)
		slices.SortFunc(actors, func(x, y turn) int { return cmp.Compare(x.place, y.place) })
	}
	if len(waiting) > flow.PerHold/flow.PerBatch {
		e.mu.without(sort)
	} else {
		sort()
	}
	for _, x := range actors {
		do(x.ActorEntry)
		e.shareMutex()
	}
}

// replace places the actors of a worker that is gone anew, and delivers
// their requests there: everything of an actor, in flow order. mu is held.
func (e *Engine) replace(m *flow.Member) {
	f := e.mu.flow
	var waiting flow.Batches[turn]
	for a := range f.Actors.All {
		switch p, busy := a.Line.Root(); {
		case a.Worker != m:
		case busy:
			waiting.Add(turn{a, p.Place})
		default:
			f.Unplace(a)
			f.Tidy(a)
		}
		e.shareMutex()
	}
	e.inTurn(waiting, func(a *flow.ActorEntry) {
		if a.Worker == m {
			e.placeAnew(a)
		}
	})
}

// placeAnew ends the placement of an actor of which no code runs any more, and delivers its
// requests to its next worker. It returns those that a caller waits for. mu is held, and there
// is no late work.
func (e *Engine) placeAnew(a *flow.ActorEntry) (callees flow.Batches[*flow.Pending]) {
	e.mu.flow.PutOffLine(a).Vacated = &callees
	e.mu.awaitLate()
	return callees
}

// logMissing logs each missing type or method that requests wait for, once. It returns the
// time until the next check. mu is held.
func (e *Engine) logMissing(now time.Time) (time.Duration, error) {
	next := never
	for n, x := range e.mu.flow.Placement.Missing {
		if x.Logged {
			continue
		}
		if x.Since.IsZero() {
			x.Since = now
		}
		if wait := flow.MissingPatience - now.Sub(x.Since); wait > 0 {
			next = min(next, wait)
			continue
		}
		i := slices.IndexFunc(x.Actors, (*flow.ActorEntry).Stranded)
		if i < 0 {
			delete(e.mu.flow.Placement.Missing, n)
			continue
		}
		x.Logged = true
		r := x.Actors[i].Next().Request
		e.set.Logger.Warn("requests wait: no worker has "+n.String()+e.set.inDirectory(),
			"actor", r.Actor.String(), "method", r.Method, "invocation", r.ID.String())
	}
	return next, nil
}

const adviceOnHost = ": check the name, or start a worker that registers it (`pawl ps` lists the workers)"

// inDirectory returns the end of a message about a missing host, or "" for an engine that is more than a directory. The usual cause is a
// relative path: a script in another folder has opened another ./data than the service.
func (s *settings) inDirectory() string {
	if _, isOnDisk := s.disk.Files.(storefs.OwnersFS); !isOnDisk || s.shared != nil || s.copies.on {
		return ""
	}
	return " (the engine is the directory " + s.dir + ")"
}

// tellCallers tells the workers that have waited for long enough for a missing type or
// method, each of them once. It returns the time until the next check. mu is held.
func (e *Engine) tellCallers(now time.Time) (time.Duration, error) {
	f := e.mu.flow
	for f.Placement.Told < len(f.Placement.Expiring) {
		v := f.Placement.Expiring[f.Placement.Told]
		if wait := v.Since.Add(flow.MissingPatience).Sub(now); wait > 0 {
			return wait, nil
		}
		f.Placement.Told++
		if v.Pending.Vigil == v && v.Pending.MayExpire() {
			f.Placement.TellCaller(v.Pending)
		}
		e.shareMutex()
	}
	return never, nil
}
