package dispatch

import (
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// This file has the dry passes that go on beyond the frontier of a redone run, and look for the steps that the redo has kept
// (replay.Run.KeptAhead). They decide two things:
//
//	a patch       turns true unless the code then misses a kept step to which it comes without the patch
//	a new effect  runs if the code comes to all kept effects behind it. Otherwise the run is parked

// keptDoubt is the patch, or else the new step, at which an attempt has ended for these passes.
type keptDoubt struct {
	patch string
	step  newStep
}

// keptSearch is the part of a rehearsal for such a pass.
type keptSearch struct {
	turned string // the only patch that turns true while the run has kept steps ahead; the others have their own judgements

	missed       map[int]bool // the numbers of the kept steps to which the code has not come
	missedEffect *replay.Step // the first of those that a new step may replace, or nil
	contested    *replay.Step // a kept step to which the code has come with another input, or nil
}

// turns is replay.Run.Turns. It ends the attempt if the patch has not been judged. Component.mu is held.
func (r *Run) turns(patch string) bool {
	e := r.attempt.e
	if e.proofs != nil {
		if held, judged := e.proofs.heldPatches[patch]; judged || e.proofs.count >= mostProofs {
			return judged && !held
		}
	}
	if e.canceled() == nil && !r.attempt.over.Load() {
		r.unproven, r.keptDoubt = true, &keptDoubt{patch: patch}
		r.halt(replay.ErrAgain)
	}
	return false
}

// judgeKept makes the passes for a doubt.
func (x *Rehearser) judgeKept(ctx context.Context, saved *engine.SavedRun, doubt *keptDoubt) (judgement, error) {
	pass := func(turned string) (*keptSearch, error) {
		h, err := x.pass(ctx, &rehearsal{saved: saved, stallAfter: proofStallsAfter, owned: map[int]bool{}, search: &keptSearch{turned: turned}})
		if err != nil {
			return nil, err
		}
		return h.search, nil
	}
	with, err := pass(doubt.patch)
	switch {
	case err != nil:
		return judgement{}, err
	case doubt.patch == "" && with.missedEffect != nil:
		return misfitOf(replay.Replacement(with.missedEffect, doubt.step.name)).judgement(), nil
	case doubt.patch == "":
		return judgement{admitted: []newStep{doubt.step}}, nil
	case len(with.missed) == 0:
		return judgement{}, nil
	}
	without, err := pass("")
	if err != nil || without.missed == nil {
		return judgement{}, err
	}
	return judgement{holdsPatch: slices.ContainsFunc(slices.Collect(maps.Keys(with.missed)), func(n int) bool { return !without.missed[n] })}, nil
}

// passBeyond gives a new step at the frontier its placeholder, and reports whether the rehearsal looks for kept steps.
func (h *rehearsal) passBeyond(r *Run, s *replay.Step) bool {
	if h.search == nil || !s.IsNew() || len(r.replay.KeptAhead()) == 0 {
		return false
	}
	id := s.FirstID(h.saved.Origin, r.attempt.req)
	switch m := r.attempt.e.history.find(id); {
	case m == nil:
		if s.Kind == replay.Sleep {
			s.EndInPlace()
		}
		h.fill(r, s, id)
	case h.isUnanswered(s, m): // a kept step in doubt, behind which the pass must go on too
		h.fill(r, s, m.ID)
	}
	return true
}

// examine notes the kept steps that a pass has missed. The search may be nil.
func (k *keptSearch) examine(trail *replay.Run) {
	if k == nil {
		return
	}
	k.missed = map[int]bool{}
	for _, s := range trail.KeptAhead() {
		if s != k.contested {
			k.missed[s.Number()] = true
		}
	}
	for _, s := range trail.Replaceable() {
		if s != k.contested { // the first in the run's order is the last in the list
			k.missedEffect = s
		}
	}
}
