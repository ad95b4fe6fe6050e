package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file chooses the advice for a parked run: see wording.CodeHint.

// explain adds the hint for a run, which may be nil, unless f has one.
func (r *Run) explain(f *engine.Failure) *engine.Failure {
	if r == nil || engine.HintOn(f) != "" {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	to := replay.Reader{Spelling: r.attempt.spelling(), Run: r.attempt.req.Actor.String(), IsCanceled: r.attempt.e.canceled() != nil}
	if f.IsFor(engine.ReasonNondeterministic) {
		return r.hintForDifference(to).Put(f)
	}
	if f.Undeclared() != nil { // the message asks the operator to choose
		return f
	}
	if f.IsFor(engine.ReasonFailedInReplay) {
		return engine.Hint{Fixes: []string{"Fix this error, so that the replay reaches the recorded step again."}, Remedies: []string{
			"If the run stays parked after you deploy the fix:\n" + command("resume", r.attempt.req),
			"To skip the run, which ends it and runs its undos:\n" + command("skip", r.attempt.req),
		}}.Put(f)
	}
	if _, differs := f.DiffersAt(); differs {
		return f
	}
	return r.hintForError(f, to).Put(f)
}

func (r *Run) hintForDifference(to replay.Reader) (h engine.Hint) {
	if r.conflict != nil {
		h = r.conflict.Hint(to)
	} else if r.judged != nil {
		h = r.judged(to)
	}
	h.Summary = wording.ErrorInHint + ". Nothing ran twice."
	return h
}

func (r *Run) hintForError(f *engine.Failure, to replay.Reader) (h engine.Hint) {
	state := "."
	if !r.replay.HasGoneBack() && !to.IsCanceled {
		state = ". No undo has run."
	}
	declare := "If this error should fail the run, " + to.Declare + "."
	switch {
	case engine.FlagUnconfirmed.IsOn(f):
		h.Fixes = []string{"Check with the provider, and record the outcome: " + command("settle", r.attempt.req)}
	case f.PassesParked():
		h.Fixes = []string{"To retry the parked call and continue: " + command("resume", r.attempt.req)}
	case engine.FlagUndeclared.IsOn(f):
		h.Summary = wording.ErrorInHint + state
		h.Fixes = []string{"To retry the step: " + command("resume", r.attempt.req)}
		h.Remedies = []string{declare}
	case engine.FlagPlain.IsOn(f):
		h.Summary = `the workflow returned an unregistered error: "` + wording.ErrorInHint + `"` + state
		h.Fixes = []string{declare + " If it is a bug, deploy a fix."}
	case f.Kind == engine.FailurePanic && r.attempt.e.actor.typ.Language != fate.Go:
		h.Summary = "the workflow ended with an unexpected exception: " + wording.ErrorInHint + state
		h.Fixes = []string{declare + " If it is a bug, deploy a fix."}
	case isBug(f):
		h.Summary = wording.ErrorInHint + state
	}
	return h
}
