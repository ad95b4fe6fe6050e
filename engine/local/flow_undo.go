package local

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// lacksUndo reports whether an action or call of p has no undo yet, and has not failed.
func (p *pending) lacksUndo(of engine.ID) bool {
	k := p.keptOf(of)
	return (k == nil || !k.failed()) && !slices.ContainsFunc(p.undos(), undoing(of))
}

func undoing(of engine.ID) func(*engine.Request) bool {
	return func(u *engine.Request) bool { return u.Undo.Of == of }
}

// roomForUndo returns ErrTooLarge if p's undos, with u, would be too much for one record.
func (p *pending) roomForUndo(u *engine.Request) error {
	if len(p.undos()) >= engine.ProgressLimit {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the invocation has %d undos, which is the limit: divide the work among several invocations", len(p.undos()))}
	}
	size := len(u.Payload)
	for _, r := range p.undos() {
		size += len(r.Payload) + len(r.Labels) + len(r.Actor.ID)
	}
	return engine.CheckSize("the list of the invocation's undos", size, engine.UndoLimit)
}

// addUndo adds an undo. That of an abandoned action replaces its first form. The row is touched already.
func (p *pending) addUndo(u *engine.Request) {
	undos := append(p.undos(), u)
	if u.Undo.When == engine.UndoAlways {
		if i := slices.IndexFunc(p.undos(), undoing(u.Undo.Of)); i >= 0 {
			undos = slices.Clone(p.undos())
			undos[i] = u
		}
	}
	p.owed = &owed{undos, p.asks()}
}

// abandonedUndo returns the undo of an action in the form that every end sends; nil if it has that
// form, or there is none.
func (p *pending) abandonedUndo(of engine.ID) *engine.Request {
	i := slices.IndexFunc(p.undos(), undoing(of))
	if i < 0 || p.undos()[i].Undo.When != engine.UndoOnError {
		return nil
	}
	u := *p.undos()[i]
	u.Undo = &engine.Undo{Of: of, When: engine.UndoAlways}
	return &u
}

// undosAt returns the undos that an outcome of p sends, in that order: the last one first, and
// deferred methods behind the others.
func (p *pending) undosAt(o *engine.Outcome) []*engine.Request {
	var undos, deferred []*engine.Request
	for _, u := range slices.Backward(p.undos()) {
		switch {
		case u.Undo.When == engine.UndoDeferred:
			deferred = append(deferred, u)
		case u.Undo.When == engine.UndoAlways || o.Failure != nil:
			undos = append(undos, u)
		}
	}
	return append(undos, deferred...)
}

// deferredFailure is the size to which the failure for a deferred method is shortened, in bytes.
const deferredFailure = 16 << 10

// dropUndo drops the undo of an action or call that has failed. The row is touched already.
func (p *pending) dropUndo(of engine.ID) {
	p.owed = &owed{slices.DeleteFunc(slices.Clone(p.undos()), undoing(of)), p.asks()}
}

// takeBack adds the undos of p that its ending sends. Near is
// true if p's component ends it: only then is it known that no later request has begun, so that
// the undos can go before those (engine.Undo).
func takeBack(x *record.Ending, p *pending, near bool) {
	if p.owed == nil || x.Outcome.Tail != nil {
		return
	}
	for _, given := range p.undosAt(x.Outcome) {
		u := *given
		if u.Created = x.Ended; u.Undo.When == engine.UndoDeferred {
			u.After = &engine.After{Failure: x.Outcome.Failure}
			if f := u.After.Failure; f != nil && f.Size() > deferredFailure {
				u.After.Failure = f.Shortened(deferredFailure)
			}
		}
		switch above := p.callerOn(u.Actor); {
		case !near:
		case above != nil:
			u.Kind, u.Caller, u.Depth, u.Once = engine.KindNested, &above.req.Frame, above.req.Depth+1, true
		case u.Actor == p.req.Actor && p.req.Undo == nil:
			u.Undo = &engine.Undo{Of: u.Undo.Of, Replaces: p.req.ID, Rank: uint32(len(x.Undos) + 1), When: u.Undo.When}
		}
		x.Undos = append(x.Undos, &u)
	}
}

// callerOn returns the nearest caller above p that waits on an actor, or nil.
func (p *pending) callerOn(a engine.Actor) *pending {
	for p.nested() && p.parent != nil {
		if p = p.parent; p.req.Actor == a {
			return p
		}
	}
	return nil
}

// sendUndos applies the requests of an ending that was just recorded.
func (f *flow) sendUndos(x *record.Ending, at engine.Position) {
	for _, u := range x.Undos {
		f.request(u, 0, engine.ID{}, false, at)
	}
	x.Undos = nil
}

// line puts a request that enters the flow into the line of its actor.
func (f *flow) line(p *pending) {
	if id := p.req.Replaces(); !id.IsZero() {
		if old := f.reqs[id]; old != nil && old.status == inFlow && old.actor == p.actor {
			p.place = old.place
			p.actor.line.AddBehind(p, func(x *pending) bool { return x.place == p.place })
			return
		}
	}
	p.actor.line.Add(p)
}

// byPlace orders requests as the flow does. Undos may share a place.
func byPlace(x, y *pending) int {
	if x.place == y.place && x.req.Undo != nil && y.req.Undo != nil {
		return cmp.Compare(x.req.Undo.Rank, y.req.Undo.Rank)
	}
	return cmp.Compare(x.place, y.place)
}
