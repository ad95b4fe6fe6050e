package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file describes an invocation to package repair, which plans each resume and redo.

var (
	resultKinds = [...]repair.Kind{
		keptCall: repair.OfCall, keptAction: repair.OfAction, keptAnswer: repair.OfQuestion, keptJoin: repair.OfJoin,
		keptRead: repair.OfRead, keptSent: repair.OfSend, keptSleep: repair.OfSleep, keptDelegates: repair.OfDelegates,
	}
	stopStatuses = map[Status]repair.Status{Parked: repair.Parked, Failed: repair.Failed}
)

// Facts returns the record of p without an origin. A later change of p does not change the record.
func (p *Pending) Facts() *repair.Record {
	r := &repair.Record{
		Request: p.Request, Status: stopStatuses[p.Status],
		IsEnding: p.CancelMark != nil || p.Ending != nil, Results: make([]repair.Result, len(p.Keeps)),
		HasDiffered: p.hasDifferedAnywhere(), HasSettlement: p.hasSettlement(), HoldsAtMostOnce: p.holdsAtMostOnce(),
	}
	if p.End != nil {
		r.Why = p.End.Outcome.Failure
	}
	for i := range p.Keeps {
		r.Results[i] = p.Keeps[i].asResult()
		r.Results[i].NotHappened = p.hasNotHappened(&p.Keeps[i])
	}
	for _, u := range p.Undos() {
		r.Undos = append(r.Undos, repair.Undo{Request: u})
	}
	if before := p.earlier(); before != nil { // the own facts follow, and replace these
		r.Calls = appendCalls(nil, before.below)
	}
	r.Calls = appendCalls(r.Calls, p.ownKeys())
	return r
}

// factsIn is Facts with the origin, which finds the answers to questions.
func (p *Pending) factsIn(origin engine.Origin) *repair.Record {
	r := p.Facts()
	r.Origin = origin
	return r
}

// hasNotHappened reports whether an operator has settled an action in that way. An error of the action itself has no settlement.
func (p *Pending) hasNotHappened(k *Kept) bool {
	return k.failed() && k.Outcome.Failure.IsFor(engine.ReasonNotHappened) && p.settlementOf(k.ID) != nil
}

func (k *Kept) asResult() repair.Result {
	return repair.Result{
		ID: k.ID, Name: k.name, Outcome: k.Outcome, When: k.when, Kind: resultKinds[k.kind],
		Stands: k.stands(), Doubt: k.doubt, AtMostOnce: k.atMostOnce, UndoDropped: k.final,
		Failing: k.kind == keptAction && k.Outcome == nil && k.failing != nil,
		Renewed: k.again || k.kind == keptJoin && k.renewed,
	}
}

func appendCalls(calls []repair.Call, facts []keyFact) []repair.Call {
	for i := range facts {
		c := repair.Call{Key: facts[i].key, Entry: facts[i].entry()}
		for x := range facts[i].parkedBelow {
			c.Parked = append(c.Parked, repair.ParkedCall{ID: x.parked, HasResult: x.result != nil})
		}
		calls = append(calls, c)
	}
	return calls
}

// Copy is the decoded row of an invocation.
type Copy struct {
	*Pending
	// Row is the row as it was read.
	Row []byte
	// Ended is true for the last row of an invocation. The remaining fields say how that has ended.
	Ended                               bool
	Succeeded, Canceled, MissedDeadline bool
	outcome                             *engine.Outcome
}

// SetEnd says that the row is the last one.
func (c *Copy) SetEnd(x *record.Ending) {
	c.Ended, c.outcome, c.Succeeded, c.Canceled = true, x.Outcome, x.Outcome.Failure == nil, x.Flags&record.FlagStopped != 0
	c.MissedDeadline = c.Canceled && c.Request.Within != 0 && !x.Ended.Before(c.Request.Deadline()) // see lastRow
}

// Stopped reports whether the invocation is parked or has failed.
func (c *Copy) Stopped() bool { return !c.Succeeded && (c.Status == Parked || c.Status == Failed) }

// Source gives a redo what it needs besides the row of its run.
type Source struct {
	// Read returns the row of a delegate or a callee, or nil.
	Read func(engine.ID) (*Copy, error)
	// IsFree, Review and Outlook are the methods of repair.Source.
	IsFree  func(run engine.Actor) (bool, error)
	Review  func(*Copy) *replay.Review
	Outlook func(*Copy) *replay.Outlook
	// ForeseesFailure asks for Redo.FailsAgain, which costs a dry pass.
	ForeseesFailure bool
	// LearnCalls calls Pending.LearnResumedCalls of a last row.
	LearnCalls func(*Pending) error
}

// rowReader implements repair.Source, and remembers the row of each record that a plan may change.
type rowReader struct {
	source Source
	origin engine.Origin
	rows   map[*repair.Record]*Copy
}

func (x *rowReader) Read(id engine.ID) (*repair.Record, error) {
	switch c, err := x.source.Read(id); {
	case c == nil:
		return nil, err
	case c.Request.Delegation == nil: // a callee, or a child that has succeeded
		return x.describe(c), nil
	default:
		return x.open(c)
	}
}

func (x *rowReader) IsFree(run engine.Actor) (bool, error) { return x.source.IsFree(run) }

func (x *rowReader) Review(r *repair.Record) *replay.Review { return x.source.Review(x.rows[r]) }

func (x *rowReader) Outlook(r *repair.Record) *replay.Outlook { return x.source.Outlook(x.rows[r]) }

// open returns the record of a row that a plan may change.
func (x *rowReader) open(c *Copy) (*repair.Record, error) {
	if c.indexKeeps(); c.Ended {
		if err := x.source.LearnCalls(c.Pending); err != nil {
			return nil, err
		}
	}
	r := x.describe(c)
	if x.rows[r] = c; c.Canceled && !c.MissedDeadline {
		trial, err := DecodeStored(c.Row)
		if err != nil {
			return nil, err
		}
		_, goesOn := trial.rehearseRenewal(x.origin)
		r.IsCanceledForGood = !goesOn
	}
	return r, nil
}

func (x *rowReader) describe(c *Copy) *repair.Record {
	r := c.factsIn(x.origin)
	if !c.Ended {
		return r
	}
	if r.Ended, r.MissedDeadline, r.Why = true, c.MissedDeadline, c.outcome.Failure; c.Succeeded {
		r.Status = repair.Succeeded
	}
	for i, u := range r.Undos {
		r.Undos[i].Sent = sentAt(u.Request, c.outcome)
	}
	return r
}

// Reviewer returns the worker with the newest release that may get a run, or nil.
func (f *Flow) Reviewer(p *Pending) (newest *Member) {
	for _, o := range f.Placement.Hosts[p.Request.Actor.Type] {
		isPassedOver := f.Releases.standing(o.Member.Version) == Retiring && !f.mayGet(o.Member, p)
		if f.admits(o) && !isPassedOver && (newest == nil || !f.Releases.IsNewer(newest.Version, o.Member.Version)) {
			newest = o.Member
		}
	}
	return newest
}
