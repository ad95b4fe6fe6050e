package flow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/replay"
)

// This file changes the copy of a run as redoplan.go has decided, and has the op that puts the copy in place.

// redoEffects is what a redo does besides changing the trail.
type redoEffects struct {
	// Requests has the undos and the reports of the dropped effects, the last effect first.
	Requests []*engine.Request
	// Skips has the parked callees that are made anew.
	Skips []engine.ID

	dropped, renewed map[engine.ID]bool        // entries, questions and undos
	lost             map[engine.ID][]engine.ID // the callees of each step that cannot go on
	freed            []engine.ID               // the ended children that start anew
	answers          map[engine.ID]map[string]*engine.Failure
}

// change drops the steps from the position first on. With resumes, it also renews the earlier refusals that a resume would renew.
func (x *Redo) change(first int, decisions []engine.RedoStep, resumes bool) {
	x.dropped, x.renewed = map[engine.ID]bool{}, map[engine.ID]bool{}
	x.pinFirstUses()
	stay := x.finalRefusals()
	if x.Status == Parked && x.End != nil && (x.asksForChoices() || x.End.Outcome.Failure.RenewsNothing()) {
		stay = x.StayAtResume()
		x.addNotes(x.resumeNotes(stay))
	}
	final := engine.SetOf(stay)
	for _, k := range x.Keeps {
		x.renewed[k.ID] = !final[k.ID] && (resumes || k.kind == keptJoin && k.failed() && first < len(x.steps))
	}
	var repeated []*replay.Step
	for i, s := range x.steps[:first] {
		d := decisions[i]
		switch {
		case s.PassedOver() && s.Kept == nil: // see replay.Run.Reopen
			x.trail.Drop(s.Step)
			continue
		case d.Fate == engine.RedoAsks:
		case d.Fate == engine.RedoRepeat && x.strict:
			repeated = append(repeated, s.Step)
		case x.renewed[s.ID] && !s.Kept.succeeded() && s.Kept.kind < keptJoin:
			if d.Fate, d.Choose = engine.RedoAgain, ""; x.entryOf(s).Stands() {
				d.Fate = engine.RedoSameKey
			}
		case d.Fate == engine.RedoRepeat:
			repeated = append(repeated, s.Step)
		case d.Choose == "":
			continue
		}
		x.show(s, d)
	}
	for _, s := range x.looseSteps(x.origin, x.trail) {
		if x.wasUndone(s) {
			x.trail.Release(s.Step)
			x.drop(s, engine.RedoWasUndone)
		}
	}
	for _, id := range x.retired() {
		x.dropped[id] = x.dropped[id] || x.wasSent(x.undos[id])
	}
	if first < len(x.steps) {
		x.cutTrail(first, decisions)
	}
	for _, s := range repeated {
		x.trail.Repeat(s)
	}
	x.addChildren()
	x.forgetDelegates()
	x.changeRow()
}

func (x *Redo) show(s Step, d engine.RedoStep) {
	if s.hasName() {
		d.AtMostOnce = d.Fate == engine.RedoSameKey && s.Kept.isUnconfirmed()
		x.Plan.Steps = append(x.Plan.Steps, d)
	}
}

func (x *Redo) cutTrail(first int, decisions []engine.RedoStep) {
	from, loose := x.steps[first].Step, map[*replay.Step]bool{}
	for i, s := range x.steps[first:] {
		d := decisions[first+i]
		switch x.show(s, d); {
		case d.Fate == engine.RedoGoesOn:
			joins := x.delegates[s.Unique].joins
			if loose[s.Step], x.renewed[joins[len(joins)-1]] = true, true; d.Choose != "" {
				x.Requests = append(x.Requests, unknownEffect(x.Request, s.ID, fmt.Sprintf("%v goes on behind its tail calls, but an operator has "+
					"redone an earlier step, on which the work before those tail calls may depend", s.Step)))
			}
		case d.Fate == engine.RedoKeepsResult:
			loose[s.Step] = true
		case d.Fate == engine.RedoSameKey, d.Fate == engine.RedoKeepsAnswer:
			if loose[s.Step], x.renewed[s.ID] = true, true; d.Choose != "" {
				x.Requests = append(x.Requests, unknownEffect(x.Request, s.ID, fmt.Sprintf(
					"%v keeps its answer, but an operator has redone an earlier step, to which the answer may belong", s.Step)))
			}
		case s.Kind == replay.Question && s.Kept == nil: // it is asked again under its id, which somebody may hold as a link
			loose[s.Step], x.dropped[s.ID] = true, true
		default:
			x.drop(s, d.Fate)
		}
	}
	for i, s := range x.steps { // the replay says again which answers the code gets, and which questions it closes
		if !x.staysServed(i, decisions) {
			x.trail.SetReceived(s.ID, false)
		}
		if s.Kind == replay.Question && s.Kept != nil && s.Kept.kind == keptJoin {
			x.dropped[s.ID] = true
		}
	}
	x.clearLabels()
	keeps := func(s *replay.Step) bool { return loose[s] }
	x.trail.Redo(from, keeps)
	for _, s := range x.steps[first:] {
		if loose[s.Step] && x.hasParkedCall(s) && !x.leavesEffect(s.ID) { // a release may correct its input
			x.trail.Spend(s.Step)
		}
	}
	x.trail.RedoneAt(x.now, from, keeps)
	slices.Reverse(x.Requests)
}

// staysServed reports whether a step keeps its answer, and the first effect behind it keeps its result. If the run does not come to these steps
// again, that effect is reported. The event must not be offered again as well, since the next run or an operator would serve it twice.
func (x *Redo) staysServed(i int, decisions []engine.RedoStep) bool {
	if decisions[i].Fate != engine.RedoKeepsAnswer {
		return false
	}
	next := slices.IndexFunc(x.steps[i:], func(s Step) bool { return x.entryOf(s).Stands() })
	return next >= 0 && decisions[i+next].Fate == engine.RedoKeepsResult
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

// lastRedo is the id of the note with which a run remembers its newest redo from a step, which the note names.
var lastRedo = engine.Derive("last redo")

func (x *Redo) remember(from string) {
	if from != "" {
		entries := slices.DeleteFunc(slices.Clone(x.Keeps), func(k Kept) bool { return k.ID == lastRedo })
		x.replaceKeeps(append(entries, Kept{ID: lastRedo, name: from, Outcome: &engine.Outcome{}, kind: keptRead, when: record.Nanos(x.now)}))
	}
}

// redoneFrom returns the time of the newest redo if that has named a step, and otherwise the zero time.
func (c *Copy) redoneFrom(from string) time.Time {
	if k := c.KeptOf(lastRedo); k != nil && k.name == from {
		return k.answeredAt().UTC()
	}
	return time.Time{}
}

// drop settles the effect of a step that gets a successor.
func (x *Redo) drop(s Step, fate engine.RedoFate) {
	x.dropped[s.ID] = true
	undo := cmp.Or(x.undos[s.ID], x.adopted[s.ID])
	effect := fmt.Sprintf("%v may have happened", s.Step)
	if s.Kept != nil && s.Kept.doubt {
		x.learn(doubtBelow)
	} else if s.Kept != nil {
		effect = s.Kept.describe()
	}
	switch fate {
	case engine.RedoUndo:
		x.Requests = append(x.Requests, SentAs(undo, engine.UndoUnused))
	case engine.RedoReport:
		x.Requests = append(x.Requests, newReport(x.Request, nil, s.ID, effect, "an operator has redone the run from an earlier place"))
	}
	if undo != nil && fate != engine.RedoAgain {
		for _, id := range UndoInvocations(undo, x.origin) {
			x.trail.AwaitUndo(id)
		}
	}
	if s.Kind == replay.Delegate && x.delegates[s.Unique] != nil {
		if x.undos[s.ID] == nil { // the sweep sends the undo of a success that comes too late
			x.trail.AwaitUndo(replay.UndoID(s.ID))
		}
		if x.delegates[s.Unique].child != nil || !x.hasFailed(s.Unique) { // else the id may be that of a stranger's run
			x.freed = append(x.freed, s.ID)
		}
		delete(x.delegates, s.Unique)
	}
}

func (x *Redo) changeRow() {
	entries := slices.DeleteFunc(slices.Clone(x.Keeps), func(k Kept) bool { return x.dropped[k.ID] })
	if page, ok := x.trail.CutPage(); ok {
		entries = append(entries, Kept{ID: page.ID, Outcome: &page.Outcome, kind: keptRead})
	}
	x.replaceKeeps(entries)
	x.replaceUndos(slices.DeleteFunc(x.Undos(), func(u *engine.Request) bool { return x.dropped[u.Undo.Of] }))
	asks := slices.DeleteFunc(x.Asks(), func(a engine.Ask) bool { return x.dropped[a.ID] })
	x.owing().asks = asks
	x.renew(func(k *Kept) bool { return x.renewed[k.ID] })
}

// Stay returns the entries that the resume of a stopped run must not renew.
func (x *Redo) Stay() (ids []engine.ID) {
	for _, k := range x.Keeps {
		if !x.renewed[k.ID] && (k.failed() || k.kind == keptJoin) {
			ids = append(ids, k.ID)
		}
	}
	return ids
}

// Reopens reports whether the redo opens an ended run. A failed child stays ended until its parent renews it.
func (x *Redo) Reopens() bool { return x.Ended && x.Request.Delegation == nil }

// Write adds the ops of progress of the redo to a record.
func (x *Redo) Write(w *record.Encoder, now time.Time) {
	id := x.Request.ID
	w.GuardRuns()
	for _, u := range x.Requests {
		if !u.IsReport() {
			w.Progress(record.OpUndo, record.UndoOp(id, u))
		}
	}
	op := &record.ProgressOp{
		Invocation: id, Actor: x.Request.Actor, Method: x.Request.Method, Name: x.Plan.From, When: now,
		Out: engine.Outcome{Value: record.PackIDs(x.freed)}, Workflow: record.Redoes,
	}
	if x.Reopens() {
		x.Request.Within = 0 // its deadline has ended with it
		reopens := x.ReopenOp(x.Stay())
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
	p.Setback, p.failures, p.namedWaits, p.Retrying = p.nextTry(), 0, 0, false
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
