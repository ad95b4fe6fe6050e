package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The undos of a workflow run one after the other, the last one first. They are all sent in one record, in batches. The steps
// of a batch ran side by side. The first undo of a batch awaits the batch before it, and each other one follows its neighbour, so the
// record grows linearly. Such undos stay scheduled until the sweep lets them begin (undoturns.go).

// batch has undos that begin together.
type batch struct {
	undos []*engine.Request
	// shared is the part of the trail in which all their steps were open.
	shared replay.Span
	// oneLine is true if they all go to one actor, whose line keeps them in order.
	oneLine bool
}

// add adds an undo unless it has to await the batch.
func (b *batch) add(u *engine.Request, span replay.Span) bool {
	oneLine := u.Method != engine.WorkflowMethod && (b.undos == nil || b.oneLine && b.undos[0].Actor == u.Actor)
	if b.undos != nil {
		if span = span.Overlap(b.shared); span.IsEmpty() && !oneLine {
			return false
		}
	}
	b.undos, b.shared, b.oneLine = append(b.undos, u), span, oneLine
	return true
}

// order lets the undos that p sends in one record await each other, if they are ordered. At the end of the run, the first ones
// await what its delegates and callees still take back. The undos are changed in place.
func (f *Flow) order(p *Pending, undos []*engine.Request, ends bool) {
	if !areOrdered(undos) {
		return
	}
	trail := p.Trail()
	steps := p.Steps(f.Origin, trail)
	var awaits []engine.ID
	if ends {
		awaits = f.openBelow(p, steps, slices.ContainsFunc(undos, awaitsFinallys))
		awaits = append(awaits, f.openAmong(trail.AwaitedUndos())...) // of a redo, which has taken back later steps
	}
	spans := spansOf(steps, trail)
	if slices.ContainsFunc(steps, Step.showsRedo) {
		sortByTrail(undos, spans)
	}
	f.chain(undos, spans, awaits)
}

// showsRedo reports whether a redo has moved the step. Going back also moves a clean-up that happens at most once.
func (s Step) showsRedo() bool {
	return s.WasRedone() && (!s.Kept.isAtMostOnce() || !s.Entry().CleanUp)
}

// sortByTrail puts the undo of the last step first. The age of an undo does not show that order after a redo: a kept step has an older
// undo than the repeated steps before it. Undos without a span keep their positions.
func sortByTrail(undos []*engine.Request, spanOf map[engine.ID]replay.Span) {
	var positions []int
	var sorted []*engine.Request
	for i, u := range undos {
		if _, inTrail := spanOf[u.Undo.Of]; inTrail && takesTurn(u) {
			positions, sorted = append(positions, i), append(sorted, u)
		}
	}
	slices.SortStableFunc(sorted, func(a, b *engine.Request) int { return spanOf[b.Undo.Of].Compare(spanOf[a.Undo.Of]) })
	for i, u := range sorted {
		undos[positions[i]] = u
	}
}

// takesTurn is false for a report, and for an undo that holds up another invocation until it has run.
func takesTurn(u *engine.Request) bool { return !u.IsReport() && !u.Nested() && u.Replaces().IsZero() }

// openAmong returns those of some invocations that are in memory.
func (f *Flow) openAmong(ids []engine.ID) []engine.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id engine.ID) bool { return f.Requests[id] == nil })
}

// OrderRedo is order for the requests that a redo sends.
func (f *Flow) OrderRedo(x *Redo, sent []*engine.Request) {
	if areOrdered(sent) {
		f.chain(sent, x.spans, nil)
	}
}

// awaitsFinallys reports whether an undo also waits for the Finallys of the delegates that have succeeded. A plain undo method does not, so it
// is in its line as soon as the run has ended.
func awaitsFinallys(u *engine.Request) bool {
	return u.Undo.Finally || u.Method == engine.UndoMethod || u.AwaitsTurn()
}

func areOrdered(undos []*engine.Request) bool {
	return slices.ContainsFunc(undos, func(u *engine.Request) bool { return u.Undo.Ordered })
}

// spansOf returns the spans of steps by their ids. The zero span of a step from before a tail call overlaps no other.
func spansOf(steps []Step, trail *replay.Run) map[engine.ID]replay.Span {
	spans := map[engine.ID]replay.Span{}
	for i, span := range trail.Spans() {
		spans[steps[i].ID] = span
	}
	return spans
}

// chain divides undos into batches. The first batch awaits the given invocations.
func (f *Flow) chain(undos []*engine.Request, spanOf map[engine.ID]replay.Span, awaits []engine.ID) {
	var present batch
	for _, u := range undos {
		if !takesTurn(u) {
			continue
		}
		if !present.add(u, spanOf[u.Undo.Of]) {
			awaits = f.invocationsOf(present.undos)
			present = batch{}
			present.add(u, spanOf[u.Undo.Of])
		}
		if n := len(present.undos); n == 1 {
			u.Undo.Awaits = awaits
		} else if awaits != nil {
			u.Undo.Follows = present.undos[n-2].ID
		}
	}
}

// invocationsOf returns the invocations that do the work of some undos, those of the last undo first.
func (f *Flow) invocationsOf(undos []*engine.Request) (ids []engine.ID) {
	for _, u := range slices.Backward(undos) {
		ids = append(ids, replay.UndoInvocations(u, f.Origin)...)
	}
	return ids
}

// openBelow returns the delegates of a run, with their undos, and the open undos of its failed callees. The delegates that have
// succeeded are listed only with succeeded, for the sake of their Finallys.
func (f *Flow) openBelow(p *Pending, steps []Step, succeeded bool) (ids []engine.ID) {
	done := p.succeededDelegates()
	for _, s := range steps {
		switch {
		case s.Kind != replay.Delegate:
		case !done[s.Unique]:
			ids = append(ids, s.ID, replay.UndoID(s.ID))
		case succeeded:
			ids = append(ids, s.ID)
		}
	}
	own := map[engine.ID]bool{}
	for _, u := range p.Undos() {
		own[u.ID] = true
	}
	return slices.DeleteFunc(append(ids, f.openUndosAmong(p.ownKeys())...), func(id engine.ID) bool { return own[id] })
}

// succeededDelegates returns the names of the delegates of a run whose successes have answered their joins.
func (p *Pending) succeededDelegates() map[string]bool {
	done := map[string]bool{}
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.kind == keptJoin && k.succeeded() {
			answers, _ := engine.DecodeAnswers(k.Outcome.Value) // the sweep has encoded them
			for _, a := range answers {
				done[a.Name] = a.Failure == nil
			}
		}
	}
	return done
}

// openUndosAmong returns the undos in memory that take back the spent keys among some facts, or below them.
func (f *Flow) openUndosAmong(facts []keyFact) (ids []engine.ID) {
	for i := range facts {
		x := &facts[i]
		if x.state == keySpent && f.Requests[replay.UndoID(x.key)] != nil {
			ids = append(ids, replay.UndoID(x.key))
		}
		ids = append(ids, f.openUndosAmong(x.below)...)
	}
	return ids
}

// aftermath returns ledger.EndedRun.Aftermath for p, which ends with o.
func (f *Flow) aftermath(p *Pending, o *engine.Outcome) []engine.ID {
	var steps []Step
	var awaited []engine.ID // by a run that is cut short behind a DropUndos, a tail call or a redo
	delegates := slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptDelegates })
	if delegates || p.Request.IsRun() && (o.Failure != nil || p.CancelMark != nil) {
		trail := p.Trail()
		if awaited = trail.AwaitedUndos(); delegates {
			steps = p.Steps(f.Origin, trail)
		}
	}
	if !delegates && p.owed == nil {
		return awaited
	}
	return slices.Concat(f.invocationsOf(p.UndosAt(o)), f.openBelow(p, steps, true), awaited)
}
