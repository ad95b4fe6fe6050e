package flow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file carries out the plan of a redo (package repair) on a copy of the run's row, without the engine's mutex. It also has the op
// that puts the copy in place.

// Redo is a redo of one run that is not recorded yet.
type Redo struct {
	*Copy
	Plan     engine.RedoPlan
	Children []*Redo
	// Requests has the undos and the reports of the dropped effects, the last effect first.
	Requests []*engine.Request
	// Decided is what package repair has decided. It is nil for the forecast of a resume.
	Decided *repair.Plan
	// FailsAgain is engine.RedoPlan.FailsAgain, which is no part of the plan's digest.
	FailsAgain bool

	spans map[engine.ID]replay.Span // of the steps before the redo
}

// PlanRedo plans the redo of a run from a step, which may be empty. Clears has the names of engine.WithClearProgress.
func PlanRedo(run *Copy, from string, o engine.RedoOptions, clears []string, origin engine.Origin, now time.Time, source Source) (*Redo, error) {
	reader := &rowReader{source, origin, map[*repair.Record]*Copy{}}
	if o.Resume {
		return forecastResume(run, reader)
	}
	facts, err := reader.open(run)
	if err != nil {
		return nil, err
	}
	plan, err := repair.Decide(facts, repair.Act{Verb: repair.Redo, From: from, Choices: o.RedoChoices, ForMany: o.Once, Others: reader})
	if err != nil {
		return nil, err
	}
	if !plan.Shown.Redone.IsZero() {
		return &Redo{Copy: run, Plan: plan.Shown, Decided: plan}, nil
	}
	failsAgain := source.ForeseesFailure && plan.FailsAgain(reader) // before the rows change
	clearing := newClearing(clears)
	x := carryOut(plan, reader.rows, clearing, now)
	x.FailsAgain = failsAgain
	x.remember(from, now)
	return x, cmp.Or(clearing.check(), x.completePlan(reader))
}

// carryOut changes the rows of a plan and of its children.
func carryOut(plan *repair.Plan, rows map[*repair.Record]*Copy, clearing *clearing, now time.Time) *Redo {
	x := &Redo{Copy: rows[plan.Record], Plan: plan.Shown, Decided: plan}
	for _, child := range plan.Children {
		x.Children = append(x.Children, carryOut(child, rows, clearing, now))
	}
	if x.forgetCalls(plan.ForgottenCalls); !x.Request.IsRun() {
		return x
	}
	x.spans = spansOf(x.Steps(plan.Record.Origin, plan.Record.Trail()), plan.Record.Trail())
	for _, effect := range slices.Backward(plan.Leftovers) {
		x.Requests = append(x.Requests, x.requestFor(effect))
	}
	var cleared []engine.ID
	cleared, x.Plan.Cleared = clearing.actionsOf(x.Pending)
	x.clearProgress(cleared)
	x.pinFirstUses()
	x.changeRow(now)
	return x
}

// requestFor returns the undo or the report of an effect.
func (x *Redo) requestFor(e repair.Leftover) *engine.Request {
	switch e.Fate {
	case engine.RedoUndo:
		return SentAs(x.WithResult(e.Undo), engine.UndoUnused)
	case engine.RedoReport:
		effect := fmt.Sprintf("%v may have taken effect", e.Step)
		if k := x.KeptOf(e.ID); k != nil && !k.doubt {
			effect = k.describe()
		}
		return newReport(x.Request, nil, e.ID, effect, "an operator redid the run from an earlier step")
	case engine.RedoGoesOn:
		return unknownEffect(x.Request, e.ID, fmt.Sprintf("%v continues after its tail calls, but an operator redid an earlier step, "+
			"and the work before those tail calls may depend on that step", e.Step))
	}
	return unknownEffect(x.Request, e.ID, fmt.Sprintf("%v keeps the answer that it received, but an operator redid an earlier step, "+
		"and the answer may refer to the old result of that step", e.Step))
}

// forgetCalls lets p make some parked calls anew.
func (p *Pending) forgetCalls(calls []engine.ID) {
	for _, id := range calls {
		if keys := amended(p.ownKeys(), id, func(x *keyFact) { x.parked, x.resumed, x.rejoins = engine.ID{}, false, false }); keys != nil {
			p.owing().keys = keys
		}
	}
}

func (x *Redo) changeRow(now time.Time) {
	plan := x.Decided
	for id, value := range plan.Rewritten {
		x.KeptOf(id).Outcome = &engine.Outcome{Value: value}
	}
	if x.addNotes(plan.Notes); plan.GoesBack() {
		x.clearLabels()
	}
	if plan.DropsDoubt {
		x.learn(doubtBelow)
	}
	entries := slices.DeleteFunc(slices.Clone(x.Keeps), func(k Kept) bool { return plan.Dropped[k.ID] })
	if page, ok := plan.CutPage(now); ok {
		entries = append(entries, Kept{ID: page.ID, Outcome: &page.Outcome, kind: keptRead})
	}
	x.replaceKeeps(entries)
	x.replaceUndos(slices.DeleteFunc(x.Undos(), func(u *engine.Request) bool { return plan.Dropped[u.Undo.Of] }))
	asks := slices.DeleteFunc(x.Asks(), func(a engine.Ask) bool { return plan.Dropped[a.ID] })
	x.owing().asks = asks
	x.renew(func(k *Kept) bool { return plan.Renewed[k.ID] })
}

// clearLabels removes the labels that the run has set since its last tail call. The replay sets those again to which its code still comes.
func (x *Redo) clearLabels() {
	cleared, notes := map[string]string{}, 0
	for k := x.KeptOf(engine.LabelNoteID(0)); k != nil; k = x.KeptOf(engine.LabelNoteID(notes)) {
		_ = json.Unmarshal(k.Outcome.Value, &cleared) // the dispatcher has encoded them
		notes++
	}
	if notes == 0 {
		return
	}
	for key := range cleared {
		cleared[key] = ""
	}
	note, _ := json.Marshal(cleared) // texts always encode
	x.replaceKeeps(append(slices.Clone(x.Keeps), Kept{ID: engine.LabelNoteID(notes), Outcome: &engine.Outcome{Value: note}, kind: keptRead}))
	o := x.owing()
	o.labels = o.labels.WithAll(cleared)
}

// remember replaces the note repair.LastRedo.
func (x *Redo) remember(from string, now time.Time) {
	if from != "" {
		entries := slices.DeleteFunc(slices.Clone(x.Keeps), func(k Kept) bool { return k.ID == repair.LastRedo })
		x.replaceKeeps(append(entries, Kept{ID: repair.LastRedo, name: from, Outcome: &engine.Outcome{}, kind: keptRead, when: record.Nanos(now)}))
	}
}

// Reopens reports whether the redo opens an ended run. A failed child stays ended until its parent renews it.
func (x *Redo) Reopens() bool { return x.Ended && x.Request.Delegation == nil }

// Write adds the ops of progress of the redo to a record.
func (x *Redo) Write(w *record.Encoder, now time.Time) {
	id := x.Request.ID
	for _, u := range x.Requests {
		if !u.IsReport() {
			w.Progress(record.OpUndo, record.UndoOp(id, u))
		}
	}
	op := &record.ProgressOp{
		Invocation: id, Actor: x.Request.Actor, Method: x.Request.Method, Name: x.Plan.From, When: now,
		Out: engine.Outcome{Value: record.PackIDs(x.Decided.FreedChildren)}, Workflow: record.Redoes,
	}
	if x.Reopens() {
		x.Request.Within = 0 // its deadline has ended with it
		reopens := x.ReopenOp(x.Decided.Stay)
		reopens.When = now
		w.Progress(record.OpLoaded, reopens)
	} else {
		row := x.Taken()
		op.Body = row.Encode()
	}
	if w.Progress(record.OpWorkflow, op); x.Suspended() {
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: id, When: now, Workflow: record.Wakes})
	}
}

// redo applies the op workflow of the kind Redoes. p is nil for a failed child.
func (f *Flow) redo(p *Pending, x *record.ProgressOp, at engine.Position) error {
	for _, child := range record.UnpackIDs(x.Out.Value) {
		f.Ledger.Workflows.Forget(child)
	}
	changed, err := DecodeStored(x.Body)
	if changed == nil {
		return err
	}
	if p == nil {
		f.Ledger.Workflows.KeepRow(x.Invocation, x.Body)
		return nil
	}
	f.Rows.touch(p)
	f.closeQuestions(p, func(id engine.ID) bool { return changed.OpenAsk(id) == nil })
	p.replaceKeeps(changed.Keeps)
	p.replaceUndos(changed.Undos())
	p.owing().keys = changed.ownKeys()
	p.owed.labels, _ = changed.labelsAndRelease()
	p.dependUpTo(at)
	p.indexKeeps()
	f.markRejoining(p)
	p.endStay()
	p.Setback, p.failures, p.namedWaits, p.Retrying = p.nextAttempt(), 0, 0, false
	f.list.stand(p, at)
	return nil
}

// looseEffects returns the actions and calls in doubt that a redo has left, and to which the code has not come again.
func (p *Pending) looseEffects() map[engine.ID]bool {
	var ids []engine.ID
	for _, s := range p.Trail().Loose() {
		ids = append(ids, p.stepOf(0, replay.Recorded{Step: s}).ID) // only questions depend on the origin
	}
	return engine.SetOf(ids)
}
