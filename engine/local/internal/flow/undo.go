package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// LacksUndo reports whether an action or call of p has no undo yet, and has not failed. An action needs none if an
// earlier repetition of p has succeeded with its effect: the writes of that repetition rely on it.
func (p *Pending) LacksUndo(of engine.ID) bool {
	if before := p.earlier(); before != nil {
		if x := findKey(before.below, of); x != nil && !x.call && x.state == keyStands {
			return false
		}
	}
	k := p.KeptOf(of)
	return (k == nil || !k.failed() && !k.final) && p.undoOf(of) == nil
}

// undoOf returns the undo of an action or call of p, or nil.
func (p *Pending) undoOf(of engine.ID) *engine.Request {
	if p.owed == nil || p.owed.index != nil && !p.owed.index.of[of] {
		return nil
	}
	if i := slices.IndexFunc(p.Undos(), undoing(of)); i >= 0 {
		return p.Undos()[i]
	}
	return nil
}

func undoing(of engine.ID) func(*engine.Request) bool {
	return func(u *engine.Request) bool { return u.Undo.Of == of }
}

// RoomForUndos returns ErrTooLarge if p's undos, with more, would be too much for one record.
func (p *Pending) RoomForUndos(more ...*engine.Request) error {
	if len(p.Undos())+len(more) > engine.ProgressLimit {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the invocation may have %d undos, and needs more: divide the work among several invocations", engine.ProgressLimit)}
	}
	size := 0
	for _, u := range more {
		size += len(u.Payload)
	}
	if p.owed != nil && p.owed.index != nil {
		size += p.owed.index.bytes
	} else {
		for _, u := range p.Undos() {
			size += undoBytes(u)
		}
	}
	return engine.CheckSize("the list of the invocation's undos", size, engine.UndoLimit)
}

// addUndo adds an undo. That of an abandoned action replaces its first form, and that of an unused
// effect leaves with this record. The row is touched already.
func (p *Pending) addUndo(u *engine.Request) {
	if u.Undo.When == engine.UndoUnused {
		p.dropUndo(u.Undo.Of)
		p.spend(u.Undo.Of)
		return
	}
	if u.Undo.When == engine.UndoAlways {
		if i := slices.IndexFunc(p.Undos(), undoing(u.Undo.Of)); i >= 0 {
			undos := slices.Clone(p.Undos())
			undos[i] = u
			p.replaceUndos(undos)
			return
		}
	}
	p.appendUndo(u)
}

// abandonedUndo returns the undo of an action in the form that every end sends; nil if it has that
// form, or there is none.
func (p *Pending) abandonedUndo(of engine.ID) *engine.Request {
	if u := p.undoOf(of); u != nil && u.Undo.When == engine.UndoOnError {
		return SentAs(u, engine.UndoAlways)
	}
	return nil
}

// reclaimAbandoned lets only an error send the undos of abandoned actions again. After a resume the cancel of a caller no
// longer holds, so such an action may get its answer and be used. The row is touched already.
func (p *Pending) reclaimAbandoned() {
	for _, u := range p.Undos() {
		if u.Undo.When == engine.UndoAlways && p.KeptOf(u.Undo.Of) != nil { // the action is of the present step
			undos := slices.Clone(p.Undos())
			undos[slices.Index(undos, u)] = SentAs(u, engine.UndoOnError)
			p.replaceUndos(undos)
		}
	}
}

// UndosAt returns the undos that an outcome of p sends, in that order: the last one first, and
// deferred methods behind the others.
func (p *Pending) UndosAt(o *engine.Outcome) []*engine.Request {
	var undos, deferred []*engine.Request
	for _, u := range slices.Backward(p.Undos()) {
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
func (p *Pending) dropUndo(of engine.ID) {
	p.replaceUndos(slices.DeleteFunc(slices.Clone(p.Undos()), undoing(of)))
}

// writeDropUndos adds the op for engine.Progress.DropUndos to a record.
func (f *Flow) writeDropUndos(w *record.Encoder, p *Pending, g *engine.Progress) {
	var dropped []engine.ID
	except, endsNow := engine.SetOf(g.DropUndos.Except), map[engine.ID]bool{}
	for i := range g.Results { // p does not have them yet
		endsNow[g.Results[i].ID] = g.Results[i].Next.IsZero()
	}
	for _, u := range p.Undos() {
		k := p.KeptOf(u.Undo.Of)
		left := k != nil && k.doubt && k.Outcome == nil && !endsNow[k.ID] // by a redo: the code has not come to it again
		if u.Undo.When == engine.UndoOnError && !except[u.Undo.Of] && !left {
			dropped = append(dropped, u.Undo.Of)
		}
	}
	if dropped != nil {
		w.GuardRuns()
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, When: f.Now(), Body: record.PackIDs(dropped), Workflow: record.DropsUndos})
	}
}

// dropUndos applies that op. The row is touched already.
func (p *Pending) dropUndos(of []engine.ID) {
	for _, id := range of {
		if k := p.KeptOf(id); k != nil {
			k.final = true
		}
	}
	dropped := engine.SetOf(of)
	p.replaceUndos(slices.DeleteFunc(slices.Clone(p.Undos()), func(u *engine.Request) bool { return dropped[u.Undo.Of] }))
}

// Balance completes an ending of p from the record, whoever makes it: an error gets the doubt of p, and the ending
// gets the undos that it sends. Near is true if p's component ends it, so that the callers above still wait, and
// an undo can be nested in them (engine.Undo).
func Balance(x *record.Ending, p *Pending, near bool) {
	if f := x.Outcome.Failure; f != nil && p.InDoubt(x) && !mutant.Is(mutant.DoubtFromCode) {
		x.Outcome = &engine.Outcome{Failure: f.Doubted()}
	}
	if p.Request.IsRun() { // a suspension is no attempt that people count
		x.Earlier -= min(x.Earlier, p.rests)
	}
	if p.owed == nil || x.Outcome.Tail != nil {
		return
	}
	for _, given := range p.UndosAt(x.Outcome) {
		u := *given
		u.Created = x.Ended
		if u.Undo.When == engine.UndoDeferred {
			u.After = &engine.After{Failure: x.Outcome.Failure}
			if f := u.After.Failure; f != nil && f.Size() > deferredFailure {
				u.After.Failure = f.Shortened(deferredFailure)
			}
		}
		switch above := p.callerOn(u.Actor); {
		case !near && (above != nil || p.Status != InFlow || mutant.Is(mutant.ForcedUndoLast)):
		case above != nil:
			u.Kind, u.Caller, u.Depth, u.Once = engine.KindNested, &above.Request.Frame, above.Request.Depth+1, true
		case u.Actor == p.Request.Actor && p.Request.Undo == nil:
			u.Undo = &engine.Undo{Of: u.Undo.Of, Replaces: p.Request.ID, Rank: uint32(len(x.Undos) + 1), When: u.Undo.When}
		}
		x.Undos = append(x.Undos, &u)
	}
}

// callerOn returns the nearest caller above p that waits on an actor, or nil.
func (p *Pending) callerOn(a engine.Actor) *Pending {
	for p.Nested() && p.Parent != nil {
		p = p.Parent
		if p.Request.Actor == a {
			return p
		}
	}
	return nil
}

// SendUndos applies the requests of an ending that was just recorded.
func (f *Flow) SendUndos(x *record.Ending, at engine.Position) {
	for _, u := range x.Undos {
		f.ApplyRequest(u, 0, engine.ID{}, false, at)
	}
	x.Undos = nil
}

// line puts a request that enters the flow into the line of its actor.
func (f *Flow) line(p *Pending) {
	if id := p.Request.Replaces(); !id.IsZero() {
		if old := f.Requests[id]; old != nil && old.Status == InFlow && old.Actor == p.Actor {
			p.Place = old.Place
			p.Actor.Line.AddBehind(p, func(x *Pending) bool { return x.Place == p.Place })
			return
		}
	}
	p.Actor.Line.Add(p)
}

// ByPlace orders requests as the flow does. Undos may share a place.
func ByPlace(x, y *Pending) int {
	if x.Place == y.Place && x.Request.Undo != nil && y.Request.Undo != nil {
		return cmp.Compare(x.Request.Undo.Rank, y.Request.Undo.Rank)
	}
	return cmp.Compare(x.Place, y.Place)
}
