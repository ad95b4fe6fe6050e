package rehearsal

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file has the dry passes that continue beyond the frontier of a redone run, and look for the steps that the redo has kept
// (replay.Run.KeptAhead). They decide two things:
//
//	a patch       turns true unless the code then misses a kept step to which it comes without the patch
//	a new effect  runs if the code comes to all kept effects behind it. Otherwise the run is parked

// KeptDoubt is the patch, or else the new step, at which an attempt has ended for these passes.
type KeptDoubt struct {
	Patch string
	Step  Step
}

// keptSearch is the state of such a pass.
type keptSearch struct {
	turned string // the only patch that turns true while the run has kept steps ahead; the others have their own judgements

	missed       map[int]miss // by the numbers of the kept steps
	missedEffect *replay.Step // the first of those that a new step may replace, or nil
	contested    *replay.Step // a kept step to which the code has come with another input, or nil
}

// miss says how far a pass has stayed from a kept step. The zero value stands for a step that the code has reached.
type miss uint8

const (
	contested miss = iota + 1 // the code has come to its name with another input, which may be other work
	missing
)

// JudgeKept makes the passes for a doubt.
func (x *Rehearser) JudgeKept(ctx context.Context, saved *engine.SavedRun, doubt *KeptDoubt, stallAfter time.Duration) (Judgement, error) {
	pass := func(turned string) (*keptSearch, error) {
		p, err := x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, owned: map[int]bool{}, search: &keptSearch{turned: turned}})
		if err != nil {
			return nil, err
		}
		return p.search, nil
	}
	with, err := pass(doubt.Patch)
	switch {
	case err != nil:
		return Judgement{}, err
	case doubt.Patch == "" && with.missedEffect != nil:
		return misfitOf(replay.Replacement(with.missedEffect, doubt.Step.Name)).judgement(), nil
	case doubt.Patch == "":
		return Judgement{Admitted: []Step{doubt.Step}}, nil
	case len(with.missed) == 0:
		return Judgement{}, nil
	}
	without, err := pass("")
	if err != nil || without.missed == nil {
		return Judgement{}, err
	}
	return Judgement{HoldsPatch: slices.ContainsFunc(slices.Collect(maps.Keys(with.missed)), func(n int) bool { return without.missed[n] < with.missed[n] })}, nil
}

// looksAhead reports whether a search continues beyond the frontier. An owner may also lie there if its record is waived or renewed.
func (p *Pass) looksAhead() bool { return p.owners.searches || len(p.trail.KeptAhead()) > 0 }

// passBeyond gives a new step at the frontier its placeholder, and reports whether the pass looks for kept steps.
func (p *Pass) passBeyond(s *replay.Step) bool {
	if p.search == nil || !s.IsNew() || !p.looksAhead() {
		return false
	}
	id := s.FirstID(p.saved.Origin, p.run.Request())
	switch m := p.run.Find(id); {
	case m == nil:
		if s.Kind == replay.Sleep {
			s.EndInPlace()
		}
		p.fill(s, id)
	case p.isUnanswered(s, m): // a kept step in doubt, behind which the pass must continue too
		p.fill(s, m.ID)
	}
	return true
}

// examine notes the kept steps that a pass has missed. The search may be nil.
func (k *keptSearch) examine(trail *replay.Run) {
	if k == nil {
		return
	}
	k.missed = map[int]miss{}
	for _, s := range trail.KeptAhead() {
		if k.missed[s.Number()] = missing; s == k.contested {
			k.missed[s.Number()] = contested
		}
	}
	for _, s := range trail.Replaceable() {
		k.missedEffect = s // the first in the run's order is the last in the list
	}
}
