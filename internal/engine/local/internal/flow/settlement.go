package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An operator settles an action in doubt (engine.Settlement). A value or a refusal becomes a note with an engine.ActionFinding, and the action
// stays in doubt until its code records that outcome. An action that has not happened gets a refusal, which the resume in the same record
// renews. This file describes the actions, and settlement_write.go writes the records.

// settlementOf returns the note of the last settlement of an action, or nil. The note's name is the key that was settled.
func (p *Pending) settlementOf(action engine.ID) *Kept { return p.KeptOf(engine.SettlementOf(action)) }

// settleable returns the actions of a parked invocation that a resume would try again with their keys, the unconfirmed ones, and those with an operator's value.
// For any other invocation it returns the actions with findings.
func (p *Pending) settleable() (list []*Kept) {
	if !p.awaitsOperator() {
		return p.withFindings()
	}
	var final map[engine.ID]bool
	if slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.doubt && k.failed() }) {
		final = engine.SetOf(p.StayAtResume())
	}
	hasNotes := p.hasSettlement()
	for i := range p.Keeps {
		switch k := &p.Keeps[i]; {
		case k.kind != keptAction, final[k.ID] && !k.isUnconfirmed() && !p.isStoppedFor(k):
		case k.doubt, hasNotes && k.succeeded() && cmp.Or(p.settlementOf(k.ID), &Kept{}).name == settledKey+k.ID.String():
			list = append(list, k)
		}
	}
	return list
}

// isStoppedFor reports whether p is parked because its code was about to act on the error of an action in doubt.
func (p *Pending) isStoppedFor(k *Kept) bool {
	return p.parkedFor().IsFor(engine.ReasonOpenDoubt) && p.parkedFor().IsFrom(k.ID)
}

// noteOfAcceptedDoubt returns the id of the note that lets p continue, if it is parked in that way for a call or a delegate.
func (p *Pending) noteOfAcceptedDoubt() (note engine.ID, is bool) {
	why := p.parkedFor()
	note, err := engine.ParseID(strings.Trim(string(why.Detail), `"`))
	return note, why.IsFor(engine.ReasonOpenDoubt) && err == nil
}

func (p *Pending) hasSettlement() bool {
	return slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptRead && strings.HasPrefix(k.name, settledKey) })
}

// notHappened is the refusal that the resume after a settlement renews.
const notHappened = "an operator has found that the action has not happened"

// settledKey begins the name of the note.
const settledKey = "@settled "

// findingOf returns the finding that the code has still to accept for an entry, or nil. The entry may be nil.
func (p *Pending) findingOf(k *Kept) *engine.ActionFinding {
	if k == nil || k.kind != keptAction {
		return nil
	}
	if note := p.settlementOf(k.ID); note != nil {
		if _, f := engine.ReadSettlement(note.Outcome.Value); f.AwaitsCode(k.ID, k.Outcome) {
			return f
		}
	}
	return nil
}

func (p *Pending) withFindings() (list []*Kept) {
	if p.End != nil || !p.hasSettlement() {
		return nil
	}
	for i := range p.Keeps {
		if k := &p.Keeps[i]; p.findingOf(k) != nil {
			list = append(list, k)
		}
	}
	return list
}

// FindingAwaitsHost reports whether p has a finding that no worker can have received, so that an operator can still correct it.
func (p *Pending) FindingAwaitsHost() bool {
	return p.Status == InFlow && !p.Hosted() && p.withFindings() != nil
}

// acceptsCorrection reports whether a result replaces the value of an entry, as an operator has asked.
func (p *Pending) acceptsCorrection(k *Kept, r *engine.Result) bool {
	f := p.findingOf(k)
	return f != nil && r.Next.IsZero() && !f.AwaitsCode(r.ID, &r.Outcome)
}

// isHeld reports whether an action has no attempt until a resume renews it.
func (k *Kept) isHeld() bool { return k.failing != nil && k.failing.unexpected == engine.HeldForSettle }

// parkedFor returns the failure with which p waits for an operator, or an empty failure.
func (p *Pending) parkedFor() *engine.Failure {
	if !p.awaitsOperator() {
		return &engine.Failure{}
	}
	return p.End.Outcome.Failure
}

func (p *Pending) doubtOf(k *Kept) engine.Doubt {
	d := engine.Doubt{Step: k.name, Key: k.ID.String(), Since: timeOf(k.since), Settled: k.succeeded(), AtMostOnce: k.isAtMostOnce()}
	attempts := p.Attempts // any further attempt may have had an action attempt that is not on record
	if k.isHeld() || k.isAtMostOnce() {
		attempts = 0
	}
	if d.Seen = engine.Derive(d.Key, fmt.Sprint(attempts, k.At)).String()[:8]; p.awaitsOperator() {
		d.Stopped = p.End.Ended
	}
	if f := p.findingOf(k); f != nil {
		d.Unaccepted, d.Rejected = true, p.parkedFor().RejectionOf(f)
		if k.At <= p.settlementOf(k.ID).At { // else a worker of format 46 may have tried the action since
			d.Seen, d.Stopped = f.Seen, f.Stopped
		}
	}
	return d
}

// DescribeDoubts sets Doubts and KeysInUse.
func (p *Pending) DescribeDoubts(in *engine.Info) {
	if p.Repeated() {
		return
	}
	for _, k := range p.settleable() {
		in.Doubts = append(in.Doubts, p.doubtOf(k))
	}
	for i := 0; p.End == nil && i < len(p.Keeps); i++ {
		if k := &p.Keeps[i]; k.doubt && k.Outcome == nil && p.findingOf(k) == nil {
			in.KeysInUse = append(in.KeysInUse, k.ID)
		}
	}
}

// describeSettlement adds the last settlement of an action to its step in the timeline.
func (p *Pending) describeSettlement(t *TimedStep, action engine.ID) {
	t.Settled, _ = engine.ReadSettlement(p.settlementOf(action).Outcome.Value)
	if p.findingOf(p.KeptOf(action)) != nil {
		t.Settled += ", which the code has not accepted"
	} else {
		t.Tries = max(t.Tries-1, 1) // its result counts as an attempt
	}
}
