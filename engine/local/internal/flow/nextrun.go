package flow

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// SkipReason is the message of the error with which a skip ends an invocation.
const SkipReason = "skipped by an operator"

// offersBeforeCancel returns a number above those of the offers that were made before the last cancel of p, which ends with x. It returns
// 0 without a cancel. A deadline and a skip concern only the present run, and do not count.
func (f *Flow) offersBeforeCancel(p *Pending, x *record.Ending) uint64 {
	if m := p.CancelMark; m != nil && m.nextOffer != 0 {
		return m.nextOffer - 1
	}
	if fail := x.Outcome.Failure; x.Flags&record.FlagOperator != 0 && fail != nil && fail.Is(engine.ErrCanceled) && fail.Message != SkipReason {
		_, end := f.Ledger.Chores.Range()
		return end
	}
	return 0
}

// MissesRun reports whether a record with cancels is outdated: one of the canceled invocations is a run that has ended, or a run has
// started under one of the ids that were not open.
func (f *Flow) MissesRun(canceled []*Pending, unstarted []engine.ID) bool {
	isOpen := func(id engine.ID) bool {
		p := f.Requests[id]
		return p != nil && p.Status != Failed && p.Request.IsRun() && p.Request.Undo == nil
	}
	return slices.ContainsFunc(unstarted, isOpen) || slices.ContainsFunc(canceled, func(p *Pending) bool { return p.Request.IsRun() && !isOpen(p.Request.ID) })
}

// EditionOfHosts returns the highest edition of the living components that host a type, and whether there are any.
func (f *Flow) EditionOfHosts(typ string) (edition engine.Edition, hosted bool) {
	for _, h := range f.Placement.Hosts[typ] {
		edition, hosted = max(edition, h.Edition), true
	}
	return edition, hosted
}

// HasFailedByItself reports whether a run has ended with an error for which neither a cancel nor an operator has asked.
func HasFailedByItself(run *ledger.EndedRun) bool {
	canceled := run.Flags&(record.FlagStopped|record.FlagOperator) != 0
	return run.Outcome.Failure != nil && !canceled && run.Request.Actor.Type != "" // an erased run has no actor
}

// Events returns the events that a run has got since its last tail call.
func (p *Pending) Events() (events []*ledger.Offer) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.envelope != "" && k.succeeded() {
			events = append(events, ledger.Unpack([]byte(k.envelope), k.Outcome.Value)...)
		}
	}
	return events
}

// ReplacedRunReport returns the report of a failed run whose id the next run takes. Received is the report's argument.
func ReplacedRunReport(run *ledger.EndedRun, received []byte, now time.Time) *engine.Request {
	r := run.Request
	id := engine.Derive("replaced", run.ID.String(), strconv.FormatUint(r.Generation, 10), strconv.FormatInt(run.Ended.UnixNano(), 10))
	return &engine.Request{
		Frame: engine.Frame{ID: id, Actor: r.Actor}, Step: 1, Method: engine.WorkflowMethod, Payload: received, Labels: run.Labels, Created: now,
		Undo: &engine.Undo{Of: id, When: engine.UndoNone},
		After: &engine.After{Failure: &engine.Failure{
			Code: engine.CodeReplacedRun, Invocation: run.ID.String(), Actor: r.Actor.String(), Method: engine.WorkflowMethod,
			Message: fmt.Sprintf("the next run has replaced a run that has failed at %s: %s. That run cannot be redone. "+
				"Its input and its events are the input of this report. Deal with them by hand, and then skip the report",
				run.Ended.UTC().Format(time.RFC3339), CauseOf(run.Outcome.Failure).Text()),
		}},
	}
}
