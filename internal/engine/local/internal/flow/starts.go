package flow

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A start with the id of a run finds that run, and does nothing else. This file has the starts for which that would be a silent loss,
// and those that meet a cancel.

// MayHaveDone reports whether the run that has the id of an undo may have done the undo's work, as a refund by hand or one run for all
// effects does. Such a run has the undo's input, and has not ended before the effect could begin.
func (found *FoundRun) MayHaveDone(undo *engine.Undo, hasOtherInput bool) bool {
	isEarlier := !found.Ended.IsZero() && found.Ended.Before(undo.Since)
	return !hasOtherInput && !isEarlier
}

// HoldUndo turns the start of a run for such an undo into a report. Sender is the undo that makes the start.
func HoldUndo(start *engine.Request, sender engine.ID) {
	start.After = &engine.After{Failure: &engine.Failure{
		Code: engine.CodeUnusedEffect, Invocation: start.ID.String(), Actor: start.Actor.String(), Method: start.Method,
		Message: "the undo of the key " + start.Undo.Of.String() + " waits, because its workflow already has a run with this id and input, which may have done the same work. " +
			"If it has not, run the undo under a longer id with `pawl invocations resume ID`. Otherwise dismiss this entry with `pawl invocations skip ID`",
	}}
	start.Repeats = true
	start.ID, start.Keyed, start.Undo = engine.Derive("held", sender.String()), false, &engine.Undo{Of: start.Undo.Of, When: engine.UndoHeld}
}

// RefusesCorrection returns an error for a start if p is a run that is parked for another input, which did not fit. It compares the bytes,
// since an empty field of the wrong type does not fit either.
func (p *Pending) RefusesCorrection(input []byte) error {
	r := p.Request
	if !r.IsRun() || p.End == nil || r.Step > 1 || p.End.Outcome.Failure.Code != string(engine.ErrBadPayload) || len(p.Keeps) > 0 || bytes.Equal(input, r.Payload) {
		return nil
	}
	return &engine.Error{Code: engine.ErrKeyReused, Invocation: r.ID.String(), Err: errors.New(
		"the run with this id is parked, because its input does not decode as the workflow's input type; " + engine.HowToFreeID(r.Actor))}
}

// GivesWay reports whether a start with an input replaces p, since p is a run that has never begun, for its input did not fit.
func (p *Pending) GivesWay(input []byte) bool {
	return p.RefusesCorrection(input) != nil && p.End.Outcome.Failure.IsRejectedStart() && !p.cut && len(p.Undos()) == 0
}

// Discard applies the op settled to a report that is taken back, or to a run that gives way, whose offers wait for the next run.
func (f *Flow) Discard(p *Pending) {
	f.settle(p)
	f.endTickets(p, nil)
}

// spendNextRuns clears engine.Offer.NextRun of the first offer to each run that the same record starts.
func (ef *Effects) spendNextRuns() {
	if !slices.ContainsFunc(ef.Offers, func(o engine.Offer) bool { return o.NextRun != nil }) {
		return
	}
	spent := *ef.Effects
	spent.Offers = slices.Clone(ef.Offers)
	for _, r := range ef.Requests {
		if i := slices.IndexFunc(ef.Offers, func(o engine.Offer) bool { return o.Actor == r.Actor && o.Kind != engine.OfferStart }); i >= 0 && r.IsRun() {
			spent.Offers[i].NextRun = nil
		}
	}
	ef.Effects = &spent
}

// CancelStart lets the record cancel a run that it starts, if a cancel waits for the run or is among the offers of the record. Waiting
// may be nil.
func (ef *Effects) CancelStart(start *engine.Request, waiting *engine.Offer, now func() time.Time) {
	for i := 0; i < len(ef.Offers) && waiting == nil; i++ {
		if o := &ef.Offers[i]; o.Kind == engine.OfferCancel && o.Actor == start.Actor {
			waiting = o
		}
	}
	if waiting != nil {
		x := CancelOpOf(waiting, start.ID, now())
		x.Workflow, ef.canceledStarts = record.StopsStart, append(ef.canceledStarts, x)
	}
}

// CancelOpOf returns the op stop for an offer of the kind engine.OfferCancel.
func CancelOpOf(o *engine.Offer, run engine.ID, when time.Time) *record.ProgressOp {
	x := engine.Stop{ID: run}
	if json.Unmarshal(o.Value, &x.Reason) != nil {
		x.Reason = "canceled"
	}
	return CancelOp(x, when)
}

// writeCanceledStarts writes those ops stop behind their requests. They are not among the encoder's Progressed: see cancelIfAwaited.
func (ef *Effects) writeCanceledStarts(w *record.Encoder) {
	for _, x := range ef.canceledStarts {
		at := w.Open(record.OpStop)
		w.ProgressBody(x)
		w.Shut(at)
	}
}

// cancelIfAwaited applies such an op to a new request before its delivery, so that the run cannot begin.
func (f *Flow) cancelIfAwaited(p *Pending) {
	if x := f.canceledStarts[p.Request.ID]; x != nil {
		delete(f.canceledStarts, p.Request.ID)
		f.applyCancel(p, x)
	}
}

// noteStarter keeps the result of a run for p if a note of p stands for the start of that run. The note of a tell has the
// receiver's method in its name, and the id of the request as its value.
func (f *Flow) noteStarter(p *Pending, note *record.ProgressOp) {
	if note.Workflow != record.Sent || !strings.Contains(note.Name, "."+engine.WorkflowMethod) {
		return
	}
	if started, err := engine.ParseID(string(note.Out.Value)); err == nil && started.Derived() {
		f.Ledger.Workflows.AddStarter(ledger.Starter{Of: started, Run: p.Request.ID, Step: p.Request.Step, Group: f.Shard.groupOf(p.Request.Actor)})
	}
}
