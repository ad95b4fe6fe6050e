package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A recorded effect is used, undone or reported (docs/internals/books.md, rule 2). This file has the effects that
// are not used: those that a step has not reached again, and the successes of delegates that come too late.
//
// A report is a failed tell that has never run. So operators find it where they find all that needs them. It is the
// undo of the effect, if that has one: a resume sends the undo, and a skip leaves the effect.

// unused returns the undos and the reports for the effects that a step of p leaves behind. The step ends with o,
// and has not reached some entries of its earlier attempts. A run also lists the delegates whose successes it has not got.
func (p *Pending) unused(origin engine.Origin, unreached, unwanted []engine.ID, o *engine.Outcome) []*engine.Request {
	var undos, reports []*engine.Request
	missed, isUnwanted := engine.SetOf(unreached), engine.SetOf(unwanted)
	quiet := p.quietRepeats(origin)
	replaced := false // an earlier entry has succeeded since it was renewed
	for i := range p.Keeps {
		k := &p.Keeps[i]
		if !missed[k.ID] || !k.stands() {
			replaced = replaced || k.renewed && k.succeeded()
			continue
		}
		switch undo := p.undoOf(k.ID); {
		case sentAt(undo, o), quiet[k.ID] && (k.isInterrupted() || isUnwanted[k.ID]):
		case undo != nil && (isUnwanted[k.ID] || k.fallback && replaced && !k.isUnconfirmed()):
			undos = append(undos, SentAs(undo, engine.UndoUnused))
		case p.Request.IsRun():
			reports = append(reports, newReport(p.Request, undo, k.ID, k.describe(), "the run continued without using its result"))
		case isUnwanted[k.ID]:
			reports = append(reports, newReport(p.Request, undo, k.ID, k.describe(), "the method continued without using its result"))
		default:
			reports = append(reports, newReport(p.Request, undo, k.ID, k.describe(),
				"the method ran again, and ended without reaching that step"))
		}
	}
	for _, id := range unreached {
		if !p.Request.IsRun() || o.Failure != nil || p.keptAs(id) != nil { // an error sends all undos
			continue
		}
		if undo := p.undoOf(id); undo == nil { // it is a delegate, since these have no entries
			reports = append(reports, newReport(p.Request, nil, id, "a child succeeded", "the workflow continued without using its result"))
		} else if !undo.Undo.Finally {
			undos = append(undos, SentAs(undo, engine.UndoUnused))
		}
	}
	return slices.Concat(undos, reports, p.leftByRepetitions(o))
}

// unusedWithoutAttempt returns the reports for an ending that no attempt makes, such as a cancel between two attempts or a
// skip. No attempt says what it has reached, so a fallback counts as unused once the renewed entry before it may have an effect.
func (p *Pending) unusedWithoutAttempt(o *engine.Outcome) (reports []*engine.Request) {
	replaced, loose := false, p.looseEffects()
	for i := range p.Keeps {
		k := &p.Keeps[i]
		why := "it was the fallback after a declared error, and the method later repeated the action or call that had failed"
		if loose[k.ID] {
			why = "the run did not reach that step again after a redo"
		}
		if (loose[k.ID] || replaced && k.fallback) && k.stands() {
			if undo := p.undoOf(k.ID); !sentAt(undo, o) {
				reports = append(reports, newReport(p.Request, undo, k.ID, k.describe(), why))
			}
		}
		replaced = replaced || k.renewed && k.stands()
	}
	return append(reports, p.leftByRepetitions(o)...)
}

// sentAt reports whether an outcome sends an undo, which may be nil.
func sentAt(undo *engine.Request, o *engine.Outcome) bool {
	return undo != nil && (o.Failure != nil || undo.Undo.When == engine.UndoAlways || undo.Undo.Finally)
}

// leftByRepetitions returns the reports for the effects of p's earlier repetitions that p, which ends with o, has not reached.
// A repetition that fails without a new effect leaves them to the next one, since it has replaced none of them.
func (p *Pending) leftByRepetitions(o *engine.Outcome) (reports []*engine.Request) {
	if p.Request.KeyScope == 0 || o.Tail != nil {
		return nil
	}
	facts := mergeKeys(p.knownKeys(), p.stepKeys())
	if o.Failure != nil && (!p.hasNewEffect(facts) || mutant.Is(mutant.OnlySuccessSettles)) {
		return nil
	}
	for _, x := range facts {
		if x.inherited && !x.reported && x.state == keyStands && p.keptAs(x.key) == nil {
			reports = append(reports, newReport(p.Request, nil, x.key, describeEffect(x.call, x.name, x.doubt),
				"its caller made the call again, and that call ended without reaching the step"))
		}
	}
	return reports
}

// LeftAtPark is leftByRepetitions for a repetition that is parked with a failure. Its caller may never make the call again.
func (p *Pending) LeftAtPark(f *engine.Failure) []*engine.Request {
	return p.leftByRepetitions(&engine.Outcome{Failure: f})
}

// hasNewEffect reports whether the facts of p have an effect that the repetition before p has not had.
func (p *Pending) hasNewEffect(facts []keyFact) bool {
	stood := map[engine.ID]bool{}
	if before := p.earlier(); before != nil {
		for _, x := range before.below {
			stood[x.key] = x.state == keyStands
		}
	}
	return slices.ContainsFunc(facts, func(x keyFact) bool { return !x.inherited && x.state == keyStands && !stood[x.key] })
}

func reportID(of *engine.Request, key engine.ID) engine.ID {
	return engine.Derive("report", of.ID.String(), key.String())
}

// describe says which effect an entry has had.
func (k *Kept) describe() string {
	switch k.kind {
	case keptSent:
		return fmt.Sprintf("the %s was sent", k.name)
	case keptDelegates:
		return fmt.Sprintf("the child %q, or another child of the same wait, started", k.name)
	}
	return describeEffect(k.kind == keptCall, k.name, k.doubt)
}

func describeEffect(call bool, name string, doubt bool) string {
	switch {
	case call:
		return fmt.Sprintf("the call of %s succeeded", name)
	case doubt:
		return fmt.Sprintf("the action %q may have taken effect", name)
	}
	return fmt.Sprintf("the action %q took effect", name)
}

// SentAs returns a copy of an undo with another time of sending, and without a place among other undos.
func SentAs(undo *engine.Request, when engine.UndoWhen) *engine.Request {
	u, old := *undo, undo.Undo
	u.Undo = &engine.Undo{
		Of: old.Of, When: when, Finally: old.Finally, Ordered: old.Ordered, OfTransaction: old.OfTransaction, Since: old.Since, Result: old.Result, HasResult: old.HasResult,
		Progress: old.Progress,
	}
	return &u
}

// newReport returns the report of an effect of an invocation. Undo is nil if the effect has none.
func newReport(of, undo *engine.Request, key engine.ID, effect, why string) *engine.Request {
	r := &engine.Request{Frame: engine.Frame{Actor: of.Actor}, Step: 1, Method: of.Method, Labels: of.Labels, Undo: &engine.Undo{Of: key, When: engine.UndoNone}}
	advice := "It has no undo: if the effect is not wanted, undo it by hand. Then dismiss this entry from `pawl problems` with `pawl invocations skip ID`"
	if undo != nil {
		r, advice = SentAs(undo, engine.UndoHeld), "To run the undo, use `pawl invocations resume ID`. To keep the effect, dismiss this entry with `pawl invocations skip ID`"
	}
	r.ID = reportID(of, key)
	r.After = &engine.After{Failure: &engine.Failure{
		Code: engine.CodeUnusedEffect, Message: fmt.Sprintf("%s (key %v), but %s. %s", effect, key, why, advice),
		Invocation: of.ID.String(), Actor: of.Actor.String(), Method: of.Method,
	}}
	return r
}

// ifUnused returns the request that the sweep sends if no step gets the success of a delegate, or nil.
func ifUnused(delegate *engine.Request, success *engine.Outcome) *engine.Request {
	switch g := delegate.Delegation; {
	case g.Undo != nil:
		return SentAs(withResult(g.Undo, success), engine.UndoUnused)
	case g.Any:
		return newReport(delegate, nil, delegate.ID, fmt.Sprintf("the child %q succeeded", g.Name), "its parent no longer waited for it")
	}
	return nil
}

// keepReport keeps a report that was just admitted.
func (f *Flow) keepReport(p *Pending) {
	p.End = &record.Ending{ID: p.Request.ID, Step: 1, Outcome: &engine.Outcome{Failure: cmp.Or(p.Request.After, &engine.After{}).Failure}, Ended: p.Request.Created, Flags: record.FlagKept | record.Unbegun(0)}
	f.addFailed(p)
}
