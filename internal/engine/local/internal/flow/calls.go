package flow

import (
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A retried method remembers its calls (docs/internals/books.md, rule 6). This file keeps their outcomes in the caller, and knows
// which effects of a method stand.

// keptCallee describes the call of an entry to the later attempts of a method. It is never changed.
type keptCallee struct {
	actor   engine.Actor
	method  string // of the first step
	residue engine.Residue
	unnamed bool
	isUndo  bool // see engine.StepFacts
}

// callee describes p, which has a residue, to its caller.
func (p *Pending) callee(residue engine.Residue) keptCallee {
	r := p.Request
	c := keptCallee{actor: r.Actor, method: r.Method, residue: residue, unnamed: r.Unnamed, isUndo: r.Undo != nil && r.Undo.When == engine.UndoUnused}
	if first := p.links(); first.firstMethod != "" {
		c.actor, c.method = first.firstActor, first.firstMethod
	}
	return c
}

// keepCall keeps the outcome of p in its caller, which may be nil, if a later attempt needs it. It returns the residue of p and its earlier repetitions.
func (f *Flow) keepCall(caller, p *Pending, o *engine.Outcome, residue engine.Residue, when int64, at engine.Position) engine.Residue {
	r := p.Request
	if caller == nil || !p.Nested() || !r.Once && (!r.Lasts || residue != engine.LeftStanding) {
		return residue
	}
	old, isOrphan := caller.keptAs(r.ID), o.Failure.IsFor(engine.ReasonOrphaned)
	if old != nil && old.callee != nil && !old.isUndone() {
		residue = min(residue, old.callee.residue)
	}
	if r.Unnamed && old == nil && (isOrphan || o.Failure == nil && residue == engine.LeftNothing) {
		return residue
	}
	k := Kept{ID: r.ID, name: r.Method, Outcome: o, At: at, when: when, atMostOnce: p.holdsAtMostOnce(), again: isOrphan, lasts: r.Lasts, input: r.Input}
	if !caller.Request.IsRun() {
		k.callee = new(p.callee(residue))
	}
	f.keep(caller, k)
	return residue
}

// isUndone reports whether engine.Progress.TakeBack has sent the undo of an entry.
func (k *Kept) isUndone() bool { return k.failed() && k.Outcome.Failure.IsFor(engine.ReasonUndone) }

// isFinal is engine.StepFacts.IsFinal.
func (k *Kept) isFinal() bool {
	return k.isUndone() || k.callee != nil && k.callee.isUndo
}

// factsOf returns engine.Made.Facts for an entry of the method p. Undos has the steps with an undo.
func (k *Kept) factsOf(undos map[engine.ID]bool) *engine.StepFacts {
	if k.kind != keptAction && k.kind != keptCall && k.name != engine.ReadName {
		return nil
	}
	s := engine.ActionFacts(k.name, k.input)
	s.Lasts, s.HasUndo, s.IsUndone = k.lasts, undos[k.ID], k.isUndone()
	if c := k.callee; c != nil {
		s.Name, s.Callee, s.Residue, s.Unnamed, s.IsUndo = c.method, c.actor, c.residue, c.unnamed, c.isUndo
	}
	return s
}

// factsOfOpenCall is factsOf for a callee in the flow.
func (p *Pending) factsOfOpenCall(undos map[engine.ID]bool) *engine.StepFacts {
	k := Kept{ID: p.Request.ID, input: p.Request.Input, lasts: p.Request.Lasts, callee: new(p.callee(engine.LeftNothing))}
	return k.factsOf(undos)
}

// stepsWithUndo returns the steps of p that have an undo.
func (p *Pending) stepsWithUndo() (undos map[engine.ID]bool) {
	for _, u := range p.Undos() {
		if undos == nil {
			undos = map[engine.ID]bool{}
		}
		undos[u.Undo.Of] = true
	}
	return undos
}

// hasHappened reports whether an action or a call may have left something behind.
func (k *Kept) hasHappened() bool {
	if k.kind == keptCall {
		return k.Outcome != nil && !k.isUndone() && (k.callee == nil || k.callee.residue == engine.LeftStanding)
	}
	return k.kind == keptAction && (k.succeeded() || k.mayHaveHappened())
}

// standingEffects yields the actions and calls of p's step that stand.
func (p *Pending) standingEffects(yield func(*Kept) bool) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.lasts && k.hasHappened() && p.undoOf(k.ID) == nil && !yield(k) {
			return
		}
	}
}

// IsPastReturn reports whether an effect of the method p stands, or may stand once an open call has ended. Only its code, or an operator's
// force, may end it then.
func (p *Pending) IsPastReturn() bool {
	for range p.standingEffects {
		return true
	}
	for c := range p.Children {
		if c.Request.Lasts && p.undoOf(c.Request.ID) == nil {
			return true
		}
	}
	return p.isHandedOver()
}

// HasEffectAbove reports whether an effect of a caller of p stands.
func (p *Pending) HasEffectAbove() bool {
	for c := p.Parent; c != nil; c = c.Parent {
		for range c.standingEffects {
			return true
		}
		if c.isHandedOver() {
			return true
		}
	}
	return false
}

// residueAt returns the residue of p, which ends with x. Without an attempt nothing says which steps only read.
func (p *Pending) residueAt(x *record.Ending, by Ender) engine.Residue {
	own := engine.LeftNothing
	switch {
	case by.Attempt != nil && x.Ran != 0:
		own = by.Attempt.Residue
	case p.unrecorded(x), slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.hasHappened() && p.undoOf(k.ID) == nil }):
		own = engine.LeftStanding
	}
	return min(own, p.links().residue)
}

// SendTakeBack adds the undo for engine.Progress.TakeBack to the effects of p.
func (f *Flow) SendTakeBack(p *Pending, ef *Effects) error {
	if ef.Progress.TakeBack.IsZero() {
		return nil
	}
	given := p.undoOf(ef.Progress.TakeBack)
	if given == nil || given.Actor == p.Request.Actor || p.callerOn(given.Actor) != nil {
		return &engine.Error{Code: engine.ErrDeadlock, Err: errors.New("its undo would have to wait for this method")}
	}
	u := SentAs(given, engine.UndoUnused)
	u.Kind, u.Caller, u.Depth, u.Once, u.Created = engine.KindNested, &p.Request.Frame, p.Request.Depth+1, true, f.Now()
	more := *ef.Effects
	more.Requests = append(slices.Clip(more.Requests), u)
	ef.Effects = &more
	return nil
}

// writeCourse adds engine.Progress.TakeBack and OutlastsCancel to a record.
func writeCourse(w *record.Encoder, p *Pending, g *engine.Progress) {
	if !g.TakeBack.IsZero() {
		writeUndo(w, p, SentAs(p.undoOf(g.TakeBack), engine.UndoUnused))
	}
	if g.OutlastsCancel {
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Workflow: record.OutlastsCancel})
	}
}

// fieldCallee is the field of an entry for its keptCallee.
const fieldCallee = 67

// encode writes c, which may be nil, as a field of an entry.
func (c *keptCallee) encode(w *record.Encoder) {
	if c == nil {
		return
	}
	at := w.Open(fieldCallee)
	w.Actor(1, c.actor)
	w.Str(3, c.method)
	w.Uint(4, uint64(c.residue))
	w.Flag(5, c.unnamed)
	w.Flag(6, c.isUndo)
	w.Shut(at)
}

func decodeCallee(b []byte) (*keptCallee, error) {
	d, c := record.Decoder{Rest: b}, &keptCallee{}
	for d.Next() {
		switch d.Field {
		case 1:
			c.actor.Type = string(d.Body)
		case 2:
			c.actor.ID = string(d.Body)
		case 3:
			c.method = string(d.Body)
		case 4:
			c.residue = engine.Residue(d.Num)
		case 5:
			c.unnamed = d.Num != 0
		case 6:
			c.isUndo = d.Num != 0
		}
	}
	return c, d.Err
}
