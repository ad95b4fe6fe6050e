package repair

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Changes is what follows from the fates of a redo.
type Changes struct {
	// Dropped has the results, questions and undos that leave the record, and Renewed the results that get a further attempt.
	Dropped, Renewed map[engine.ID]bool
	// Rewritten has the new values of some notes.
	Rewritten map[engine.ID][]byte
	// DropsDoubt is true if an action that may have happened is among the dropped results.
	DropsDoubt bool
	// Leftovers are in the order of their steps.
	Leftovers []Leftover
	// FreedChildren has the ended children that start anew.
	FreedChildren []engine.ID

	// LostCalls has the parked callees that cannot continue, by the steps that lead to them.
	LostCalls map[engine.ID][]engine.ID
	// Skips has those that the operator makes anew. ForgottenCalls has them again, in the plan of the invocation that makes them.
	Skips, ForgottenCalls []engine.ID
}

// Leftover is an effect that the redo takes back if its fate is engine.RedoUndo, and otherwise reports.
type Leftover struct {
	Step
	Fate engine.RedoFate
	Undo *engine.Request
}

// listChanges completes the plan. With resumes, the redo also renews the earlier refusals that a resume would renew.
func (x *redo) listChanges(fates []engine.RedoStep, resumes bool) {
	p := x.plan
	x.renewRefusals(resumes)
	for i, s := range x.steps[:x.first] {
		x.changeEarlier(s, fates[i])
	}
	for _, s := range x.looseSteps() {
		if x.wasUndone(s) {
			x.drop(s, engine.RedoWasUndone)
		}
	}
	for _, id := range x.retired() {
		p.Dropped[id] = p.Dropped[id] || x.undoOf(id).Sent
	}
	p.edits.loose = map[*replay.Step]bool{}
	for i, s := range x.steps[x.first:] {
		x.changeRedone(s, fates[x.first+i])
	}
	if x.cutsTrail() {
		p.edits.from = x.steps[x.first].Step
		x.forgetReceipts(fates)
	}
	x.addChildren()
	x.forgetDelegates()
}

// unchangedErrors returns Plan.Stay of the finished plan. The engine resumes a stopped run behind each redo, and renews all other errors.
func (x *redo) unchangedErrors() []engine.ID {
	return x.selectResults(func(k *Result) bool {
		isUnchanged := !x.plan.Renewed[k.ID] && !x.plan.Dropped[k.ID]
		return isUnchanged && (k.failed() || k.is(OfJoin))
	})
}

// renewRefusals also renews the failed joins of a run that goes back, since its failure has closed them.
func (x *redo) renewRefusals(resumes bool) {
	stay := x.FinalRefusals()
	if x.asksForChoices() || x.isParked() && x.Why.RenewsNothing() {
		stay = x.stayAtResume()
		x.plan.Notes = x.resumeNotes(stay)
	}
	stays := engine.SetOf(stay)
	for i := range x.Results {
		k := &x.Results[i]
		reopensJoin := k.is(OfJoin) && k.failed() && x.goesBack()
		x.plan.Renewed[k.ID] = !stays[k.ID] && (resumes || reopensJoin)
	}
}

// changeEarlier carries out the fate of a step before the beginning. The plan shows such a step only if it runs again, or needs a choice.
func (x *redo) changeEarlier(s Step, d engine.RedoStep) {
	edits := &x.plan.edits
	isRenewed := x.plan.Renewed[s.ID] && !s.Result.succeeded() && s.Result.is(OfCall, OfAction, OfQuestion)
	switch {
	case s.PassedOver() && s.Result == nil: // see replay.Run.Reopen
		edits.passedOver = append(edits.passedOver, s.Step)
		return
	case d.Fate == engine.RedoAsks:
	case d.Fate == engine.RedoRepeat:
		edits.repeated = append(edits.repeated, s.Step)
	case isRenewed && x.EntryOf(s).Stands():
		d.Fate, d.Choose = engine.RedoSameKey, ""
	case isRenewed:
		d.Fate, d.Choose = engine.RedoAgain, ""
	case d.Choose == "":
		return
	}
	x.show(s, d)
}

// changeRedone carries out the fate of a step at or behind the beginning. The step is dropped, or keeps its record as a loose step.
func (x *redo) changeRedone(s Step, d engine.RedoStep) {
	p := x.plan
	switch x.show(s, d); {
	case d.Fate == engine.RedoGoesOn:
		p.Renewed[s.delegate.joins[len(s.delegate.joins)-1]] = true
		x.reportIfUnknown(s, d)
	case d.Fate == engine.RedoKeepsResult:
	case d.Fate == engine.RedoSameKey, d.Fate == engine.RedoKeepsAnswer:
		p.Renewed[s.ID] = true
		x.reportIfUnknown(s, d)
	case s.Kind == replay.Question && s.Result == nil: // it is asked again under its id, which somebody may hold as a link
		p.Dropped[s.ID] = true
	default:
		x.drop(s, d.Fate)
		return
	}
	if p.edits.loose[s.Step] = true; x.hasParkedCall(s) && !x.leavesEffect(s.ID) { // a release may correct its input
		p.edits.spent = append(p.edits.spent, s.Step)
	}
}

// reportIfUnknown reports a step about which a strict plan would have asked.
func (x *redo) reportIfUnknown(s Step, d engine.RedoStep) {
	if d.Choose != "" {
		x.plan.Leftovers = append(x.plan.Leftovers, Leftover{Step: s, Fate: d.Fate})
	}
}

func (x *redo) show(s Step, d engine.RedoStep) {
	if s.HasName() {
		d.AtMostOnce = d.Fate == engine.RedoSameKey && s.Result.isUnconfirmed()
		x.plan.Shown.Steps = append(x.plan.Shown.Steps, d)
	}
}

// drop settles the effect of a step that gets a successor.
func (x *redo) drop(s Step, fate engine.RedoFate) {
	p, recordedUndo := x.plan, x.undoOf(s.ID).Request
	p.Dropped[s.ID], p.DropsDoubt = true, p.DropsDoubt || s.Result != nil && s.Result.Doubt
	if s.IsLoose() {
		p.edits.released = append(p.edits.released, s.Step)
	}
	undo := cmp.Or(recordedUndo, x.adopted[s.ID])
	if fate == engine.RedoUndo || fate == engine.RedoReport {
		p.Leftovers = append(p.Leftovers, Leftover{s, fate, undo})
	}
	if undo != nil && fate != engine.RedoAgain {
		p.edits.awaited = append(p.edits.awaited, replay.UndoInvocations(undo, x.Origin)...)
	}
	if s.delegate == nil {
		return
	}
	if recordedUndo == nil { // the sweep sends the undo of a success that comes too late
		p.edits.awaited = append(p.edits.awaited, replay.UndoID(s.ID))
	}
	if c := x.children[s.delegate]; c.record != nil || c.holdsID || !s.delegate.hasFailed() { // else the id may be that of a stranger's run
		p.FreedChildren = append(p.FreedChildren, s.ID)
	}
	x.children[s.delegate] = child{isDropped: true}
}

// forgetReceipts lets the replay say again which answers the code gets, and which questions it closes.
func (x *redo) forgetReceipts(fates []engine.RedoStep) {
	for i, s := range x.steps {
		if !x.staysServed(i, fates) {
			x.plan.edits.unreceived = append(x.plan.edits.unreceived, s.ID)
		}
		if s.Kind == replay.Question && s.Result.is(OfJoin) {
			x.plan.Dropped[s.ID] = true
		}
	}
}

// staysServed reports whether a step keeps its answer, and the first effect behind it keeps its result. If the run does not come to these steps
// again, that effect is reported. The event must not be offered again as well, since the next run or an operator would serve it twice.
func (x *redo) staysServed(i int, fates []engine.RedoStep) bool {
	if fates[i].Fate != engine.RedoKeepsAnswer {
		return false
	}
	next := slices.IndexFunc(x.steps[i:], func(s Step) bool { return x.EntryOf(s).Stands() })
	return next >= 0 && fates[i+next].Fate == engine.RedoKeepsResult
}

// forgetDelegates removes the dropped delegates from the notes of their joins, or they would count as unreached.
func (x *redo) forgetDelegates() {
	isDropped := func(name string) bool { return x.children[x.delegateNamed(name)].isDropped }
	for _, note := range x.selectResults(func(k *Result) bool { return k.is(OfDelegates) }) {
		if names := slices.DeleteFunc(x.result(note).delegateNames(), isDropped); len(names) > 0 {
			x.plan.Rewritten[note], _ = json.Marshal(names) // they are UTF-8
		} else {
			x.plan.Dropped[note], x.plan.Dropped[replay.JoinID(note)] = true, true
		}
	}
}
