package flow

import (
	"errors"

	"github.com/pawl-go/pawl/engine"
)

// A start with the id of a run finds that run, and does nothing else. This file has the two starts for which that would be a silent loss.

// HoldUndo turns the start of a run for an undo, whose id is taken, into a report. Sender is the undo that makes the start.
func HoldUndo(start *engine.Request, sender engine.ID) {
	start.After = &engine.After{Failure: &engine.Failure{
		Code: engine.CodeUnusedEffect, Invocation: start.ID.String(), Actor: start.Actor.String(), Method: start.Method,
		Message: "the undo of the key " + start.Undo.Of.String() + " has not run, since its workflow has a run with this id already: give each undo an id of its own. " +
			"Resume this report to run the undo under a longer id, or skip it to keep the effect",
	}}
	start.Repeats = true
	start.ID, start.Keyed, start.Undo = engine.Derive("held", sender.String()), false, &engine.Undo{Of: start.Undo.Of, When: engine.UndoHeld}
}

// RefusesCorrection returns an error for a start with a fingerprint if p is a run that is parked for another input, which did not fit.
func (p *Pending) RefusesCorrection(finger uint64) error {
	r := p.Request
	if !r.IsRun() || p.End == nil || finger == p.Fingerprint || r.Step > 1 || p.End.Outcome.Failure.Code != string(engine.ErrBadPayload) || len(p.Keeps) > 0 {
		return nil
	}
	return &engine.Error{Code: engine.ErrKeyReused, Invocation: r.ID.String(), Err: errors.New(
		"the run with this id is parked, since its input does not fit; " + engine.HowToFreeID(r.Actor))}
}
