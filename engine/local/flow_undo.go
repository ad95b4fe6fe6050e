package local

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// lacksUndo reports whether an action or call of p has no undo yet, and has not failed. An action needs none if an
// earlier repetition of p has succeeded with its effect: the writes of that repetition rely on it.
func (p *pending) lacksUndo(of engine.ID) bool {
	if before := p.earlier(); before != nil {
		if x := findKey(before.below, of); x != nil && !x.call && x.state == keyStands {
			return false
		}
	}
	k := p.keptOf(of)
	return (k == nil || !k.failed()) && p.undoOf(of) == nil
}

// undoOf returns the undo of an action or call of p, or nil.
func (p *pending) undoOf(of engine.ID) *engine.Request {
	if i := slices.IndexFunc(p.undos(), undoing(of)); i >= 0 {
		return p.undos()[i]
	}
	return nil
}

func undoing(of engine.ID) func(*engine.Request) bool {
	return func(u *engine.Request) bool { return u.Undo.Of == of }
}

// roomForUndos returns ErrTooLarge if p's undos, with more, would be too much for one record.
func (p *pending) roomForUndos(more ...*engine.Request) error {
	if len(p.undos())+len(more) > engine.ProgressLimit {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the invocation may have %d undos, and needs more: divide the work among several invocations", engine.ProgressLimit)}
	}
	size := 0
	for _, u := range more {
		size += len(u.Payload)
	}
	for _, r := range p.undos() {
		size += len(r.Payload) + len(r.Labels) + len(r.Actor.ID)
	}
	return engine.CheckSize("the list of the invocation's undos", size, engine.UndoLimit)
}

// addUndo adds an undo. That of an abandoned action replaces its first form, and that of an unused
// effect leaves with this record. The row is touched already.
func (p *pending) addUndo(u *engine.Request) {
	if u.Undo.When == engine.UndoUnused {
		p.dropUndo(u.Undo.Of)
		p.spend(u.Undo.Of)
		return
	}
	undos := append(p.undos(), u)
	if u.Undo.When == engine.UndoAlways {
		if i := slices.IndexFunc(p.undos(), undoing(u.Undo.Of)); i >= 0 {
			undos = slices.Clone(p.undos())
			undos[i] = u
		}
	}
	p.owing().undos = undos
}

// abandonedUndo returns the undo of an action in the form that every end sends; nil if it has that
// form, or there is none.
func (p *pending) abandonedUndo(of engine.ID) *engine.Request {
	if u := p.undoOf(of); u != nil && u.Undo.When == engine.UndoOnError {
		return sentAs(u, engine.UndoAlways)
	}
	return nil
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
	undos := slices.DeleteFunc(slices.Clone(p.undos()), undoing(of))
	p.owing().undos = undos
}

// balance completes an ending of p from the record, whoever makes it: an error gets the doubt of p, and the ending
// gets the undos that it sends. Near is true if p's component ends it, so that the callers above still wait, and
// an undo can be nested in them (engine.Undo).
func balance(x *record.Ending, p *pending, near bool) {
	if f := x.Outcome.Failure; f != nil && p.inDoubt(x) && !mutant.Is(mutant.DoubtFromCode) {
		x.Outcome = &engine.Outcome{Failure: f.Doubted()}
	}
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
		case !near && (above != nil || p.status != inFlow || mutant.Is(mutant.ForcedUndoLast)):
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
