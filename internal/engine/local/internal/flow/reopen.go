package flow

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A run renews a failed delegate by resuming it (engine.Renewal). A new invocation would pay the delegate's standing charges
// again. So the ledger keeps the last row of such a delegate, and the op loaded brings that row back. It keeps the row of every run too, for a redo.

// mayReopenAfter reports whether the ledger keeps the row of p, which ends with x. After a forced end the row may lack actions.
func (p *Pending) mayReopenAfter(x *record.Ending) bool {
	g := p.Request.Delegation
	return (p.Request.IsRun() && p.hasTrail() || (p.Request.IsRun() || g != nil && g.OfRun) && (x.Outcome.Failure != nil || p.holdsAtMostOnce())) && x.Flags&record.FlagForced == 0
}

// lastRow returns the row of p, which has ended with x, as that of a failed tell. If x is an error, it has sent the undos of the row.
func (p *Pending) lastRow(x *record.Ending) []byte {
	t, attempts := p.Taken(), x.Attempts()
	if t.Request = new(*p.Request); p.CancelMark != nil && p.CancelMark.reason != engine.DeadlineReason { // no redo follows a cancel
		t.Request.Within = 0
	}
	if p.Request.IsRun() { // as in keepFailed
		attempts += p.rests
	}
	t.Status, t.Attempts, t.Begun, t.holds = Failed, max(p.Attempts, attempts), false, false
	isUnconfirmed := func(u *engine.Request) bool { return sentAt(u, x.Outcome) && p.KeptOf(u.Undo.Of).isUnconfirmed() }
	if slices.ContainsFunc(p.Undos(), isUnconfirmed) {
		t.owed = new(*p.owed) // such an action does not count as undone
		t.owed.undos = slices.DeleteFunc(slices.Clone(p.Undos()), isUnconfirmed)
	}
	t.CancelMark, t.Ending, t.End, t.Setback = nil, nil, nil, nil
	if g := p.Request.Delegation; x.Outcome.Failure == nil { // no renewal finds it, and a redo does not answer its parent again
		t.Request.Delegation = nil
	} else if g != nil && x.Flags&record.FlagOperator != 0 { // no renewal overrides an operator's decision
		t.Request.Delegation = &engine.Delegation{For: g.For, Name: g.Name, OfRun: g.OfRun}
	}
	return t.Encode()
}

// RenewalOp returns the op that resumes a failed delegate as the request r, and the reports that go with it. p is its decoded last row, or nil. OpenUndos has those
// of its replay.UndoInvocations that have not ended: a late refund must not take back a new charge. An error says why the delegate cannot be resumed.
func RenewalOp(p *Pending, r *engine.Request, origin engine.Origin, earlierJoins, openUndos []engine.ID) (*record.ProgressOp, []*engine.Request, error) {
	if p == nil || !slices.ContainsFunc(earlierJoins, p.DelegateOf) {
		return nil, nil, errors.New("it did not end with an error, an operator ended it, or its record is no longer kept")
	}
	old := p.Request
	if old.After != nil {
		return nil, nil, errors.New("it failed in a method that continues after a wait, and would get the same answers")
	}
	if len(openUndos) > 0 && !old.IsRun() { // a method would wait on its actor, which the undo may need
		return nil, nil, fmt.Errorf("its undo %v has not ended yet: retry or resume later, and the child continues", openUndos[0])
	}
	if old.Step == 1 {
		if old.Actor != r.Actor || old.Method != r.Method {
			return nil, nil, errors.New("the code now starts a different actor or method as the child")
		}
		old.Payload = r.Payload
	}
	if old.NotBefore.After(r.Created) {
		return nil, nil, errors.New("it was canceled before its time, which has not come yet")
	}
	if old.Delegation, old.Shielded, old.Within = r.Delegation, r.Shielded, 0; r.Within != 0 {
		old.Within = r.Deadline().Sub(old.Created)
	}
	undone, err := p.spendUndone()
	if err != nil {
		return nil, nil, err
	}
	facts := p.factsIn(origin)
	reports, undeclared := p.goBack(facts, undone)
	if undeclared != nil && p.Request.IsRun() {
		return nil, nil, &Undeclared{child: old.Actor, names: undeclared}
	}
	if err := p.reopenTrail(facts, undone, openUndos); err != nil {
		return nil, nil, err
	}
	return p.ReopenOp(slices.DeleteFunc(p.Facts().FinalRefusals(), func(id engine.ID) bool { return undone[id] })), reports, nil
}

// spendUndone turns the actions and calls of a last row whose undos were sent into refusals, and returns their ids.
func (p *Pending) spendUndone() (map[engine.ID]bool, error) {
	p.reindex(0)
	undone := map[engine.ID]bool{}
	for _, u := range p.Undos() {
		switch k := p.KeptOf(u.Undo.Of); {
		case u.Undo.When == engine.UndoDeferred && p.Request.Step == 1: // the code defers the method again
		case k == nil:
			return nil, errors.New("it already ran the undo of a child, or an undo from before a tail call")
		default:
			if k.doubt {
				p.learn(doubtBelow)
			}
			p.spend(k.ID)
			k.Outcome, k.failing, undone[k.ID] = undoneOutcome, nil, true
		}
	}
	p.replaceUndos(nil)
	return undone, nil
}

// rehearseRenewal changes a last row as RenewalOp does, except for its trail, and returns the steps that get new keys. It returns false
// if the row itself makes RenewalOp refuse.
func (p *Pending) rehearseRenewal(origin engine.Origin) (undone map[engine.ID]bool, goesOn bool) {
	if g := p.Request.Delegation; g == nil || g.Join.IsZero() || p.Request.After != nil {
		return nil, false
	}
	undone, err := p.spendUndone()
	if err != nil {
		return nil, false
	}
	facts := p.factsIn(origin)
	p.goBack(facts, undone)
	return undone, p.reopenFacts(facts, undone) == nil
}

// reopenFacts calls replay.Run.Reopen on the trail in the facts of a last row.
func (p *Pending) reopenFacts(facts *repair.Record, undone map[engine.ID]bool) error {
	if facts.LacksOrder() {
		return errors.New("an older release of Pawl ran it, and did not record the order of its steps")
	}
	trail, states := facts.Trail(), map[*replay.Step]rewind.State{}
	for _, s := range facts.Steps() {
		switch k := p.keptAs(s.ID); {
		case undone[s.ID]:
			states[s.Step] = rewind.Undone
		case s.Kind <= replay.Call && k != nil && k.stands(), s.Kind > replay.Call && s.MayStand():
			states[s.Step] = rewind.Stands
		}
	}
	return trail.Reopen(states)
}

// reopenTrail adds the page of replay.Run.Reopen to a last row.
func (p *Pending) reopenTrail(facts *repair.Record, undone map[engine.ID]bool, openUndos []engine.ID) error {
	if err := p.reopenFacts(facts, undone); err != nil {
		return err
	}
	trail := facts.Trail()
	for _, id := range openUndos {
		trail.AwaitUndo(id)
	}
	if page, ok := trail.CutPage(); ok {
		p.Keeps = append(p.Keeps, Kept{ID: page.ID, Outcome: &page.Outcome, kind: keptRead})
		p.reindex(0)
	}
	return nil
}

// ReopenOp returns the op loaded that resumes a decoded last row. For stay, see Resume.
func (p *Pending) ReopenOp(stay []engine.ID) *record.ProgressOp {
	row := p.Taken()
	return &record.ProgressOp{Invocation: p.Request.ID, Body: row.Encode(), Out: engine.Outcome{Value: record.PackIDs(stay)}, Workflow: record.Reopens}
}

// reopen applies that op.
func (f *Flow) reopen(x *record.ProgressOp, at engine.Position) error {
	p, err := DecodeStored(x.Body)
	if p == nil || f.Requests[x.Invocation] != nil {
		return err
	}
	f.Ledger.Workflows.Forget(x.Invocation)
	f.outdateKey(x.Invocation)
	f.bookDeadline(p.Request)
	p.Asked, p.Timing.Entered = at, record.Nanos(x.When)
	p.dependUpTo(at)
	p.reindex(0)
	f.renewTickets(p)
	f.Rows.add(p)
	f.Requests[x.Invocation] = p
	f.setAside(p, Parked) // unlike a failed tell, it keeps its deadline
	f.Resume(p, record.UnpackIDs(x.Out.Value), at)
	return nil
}
