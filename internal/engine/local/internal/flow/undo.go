package flow

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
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

// undoOf returns the undo of an action or call of p in the form in which it is sent, or nil.
func (p *Pending) undoOf(of engine.ID) *engine.Request {
	if p.owed == nil || p.owed.index != nil && !p.owed.index.of[of] {
		return nil
	}
	if i := slices.IndexFunc(p.Undos(), undoing(of)); i >= 0 {
		return p.WithResult(p.Undos()[i])
	}
	return nil
}

// WithResult returns an undo of p as it is sent: an undo function gets the value of its step, if that is on record.
// The undo of a transaction learns of its success. Any undo gets the progress of an action in doubt.
func (p *Pending) WithResult(u *engine.Request) *engine.Request {
	u = p.withReached(u)
	k := p.KeptOf(u.Undo.Of)
	if k == nil {
		return u
	}
	var progress []byte
	if k.doubt {
		progress = k.saved
	}
	if !bytes.Equal(progress, u.Undo.Progress) {
		u = SentAs(u, u.Undo.When)
		u.Undo.Progress = progress
	}
	if k.succeeded() {
		return withResult(u, k.Outcome)
	}
	return u
}

func withResult(u *engine.Request, success *engine.Outcome) *engine.Request {
	if !wantsResult(u) {
		return u
	}
	u = SentAs(u, u.Undo.When)
	if u.Undo.HasResult = true; u.Method == engine.UndoMethod {
		u.Undo.Result = success.Value
	}
	return u
}

func wantsResult(u *engine.Request) bool {
	return u.Method == engine.UndoMethod || u.Undo.OfTransaction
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
		if k := p.KeptOf(u.Undo.Of); k != nil && k.mayHaveHappened() { // its request may still land after the undo
			p.learn(doubtBelow)
		}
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
	if u := p.undoOf(of); u != nil && u.Undo.When == engine.UndoOnError && !u.Undo.Finally {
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
		case o.Tail != nil && !(u.Undo.Finally && p.Request.IsRun()):
		case u.Undo.When == engine.UndoDeferred:
			deferred = append(deferred, u)
		case sentAt(u, o):
			undos = append(undos, p.WithResult(u))
		}
	}
	return append(undos, deferred...)
}

// dropUndo drops the undo of an action or call that has failed. The row is touched already.
func (p *Pending) dropUndo(of engine.ID) {
	p.replaceUndos(slices.DeleteFunc(slices.Clone(p.Undos()), undoing(of)))
}

// undosToDrop returns the undos that engine.Progress.DropUndos takes from p, in the order in which they were given.
func (p *Pending) undosToDrop(g *engine.Progress) (dropped []*engine.Request) {
	except, endsNow := engine.SetOf(g.DropUndos.Except), map[engine.ID]bool{}
	for i := range g.Results { // p does not have them yet
		endsNow[g.Results[i].ID] = g.Results[i].Next.IsZero()
	}
	for _, u := range p.Undos() {
		k := p.KeptOf(u.Undo.Of)
		left := k != nil && k.doubt && k.Outcome == nil && !endsNow[k.ID] // by a redo: the code has not come to it again
		if u.Undo.When == engine.UndoOnError && !except[u.Undo.Of] && !left {
			dropped = append(dropped, u)
		}
	}
	return dropped
}

// writeDropUndos adds the op for engine.Progress.DropUndos to a record.
func (f *Flow) writeDropUndos(w *record.Encoder, p *Pending, g *engine.Progress) {
	var dropped []engine.ID
	for _, u := range p.undosToDrop(g) {
		dropped = append(dropped, u.Undo.Of)
	}
	if dropped != nil {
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
