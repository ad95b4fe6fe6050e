package replay

import (
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// After a redo the frontier lies before the loose steps, although they have happened. Code that passes such a step by may do its work
// a second time, under another name. So the driver finds out by dry passes whether the code still comes to them: before a patch
// turns true, and before an effect begins that is not the successor of a redone step.

// ErrMayReplace is the error of Begin for such an effect that Run.Proven does not admit.
var ErrMayReplace = errors.New("a new step may replace a step that a redo has kept")

// KeptAhead returns the loose steps to which the code has not come, and which no operator has waived.
func (r *Run) KeptAhead() []*Step {
	r.kept = slices.DeleteFunc(r.kept, func(s *Step) bool { return !s.isKeptAhead() })
	return r.kept
}

func (s *Step) isKeptAhead() bool { return s.marks&(loose|dropped|replaced|waived) == loose }

// Number identifies a step in all replays of its run.
func (s *Step) Number() int { return s.number }

// Replaceable returns the steps of KeptAhead that keep their effects, and that the code may have replaced since it has run them. That
// includes the actions and calls in doubt, whose keys protect only a step with their name.
func (r *Run) Replaceable() (list []*Step) {
	if len(r.kept) == 0 {
		return nil
	}
	turned := false
	for _, p := range r.patches {
		turned = turned || p.from > 0 && p.isRecent
	}
	for _, s := range r.kept {
		mayHaveEffect := s.keepsEffect || s.Kind <= Call
		if mayBeOtherCode := turned || s.release != r.Version || r.Version == ""; s.isKeptAhead() && mayHaveEffect && mayBeOtherCode {
			list = append(list, s)
		}
	}
	return list
}

// isKeptEffect reports whether a step that becomes loose is known to have happened. It is called while the step has its ends.
func (s *Step) isKeptEffect() bool {
	switch k := kinds[s.Kind]; {
	case !k.effect:
		return false
	case s.Kind == Delegate:
		return rewind.Choice(s.traits&declaredBits) == rewind.Keep
	case k.result:
		return slices.ContainsFunc(s.ends, func(e *event) bool { return e.end.How == Ended })
	}
	return true
}

// checkReplacement is undecided unless a new step at the frontier needs such a dry pass.
func (m *matcher) checkReplacement() decision {
	if !m.kind.MayReplaceWork() || m.Proven == nil || len(m.kept) == 0 {
		return decision{}
	}
	steps := m.Replaceable()
	if m.name != nil {
		s := m.name.predecessor(m.in.Digest)
		switch c := m.claimOnKept(s); {
		case c == needsJudgement:
			return m.needOwners(s)
		case c == granted && hasStoodBeside(s, steps):
			return decision{}
		}
	}
	if m.acceptsNew(m.kind, m.text) {
		for _, s := range steps {
			m.wantMarks(s, waived)
		}
	} else if len(steps) > 0 && !m.Proven(m.kind, (&Step{Kind: m.kind, Name: m.text}).CommonName()) {
		return stop(needsDryPass, ErrMayReplace)
	}
	return decision{}
}

// hasStoodBeside reports whether a redone step, which may be nil, was in the trail together with some kept steps, and so replaces none of
// them. Its name alone does not show that: another round of a loop may have done the work of a kept step under that name.
func hasStoodBeside(s *Step, kept []*Step) bool {
	return s != nil && !slices.ContainsFunc(kept, func(k *Step) bool { return s.begin.number > k.voidUpTo })
}

// mayTurn reports whether a patch may turn true at the frontier.
func (r *Run) mayTurn(name string) bool {
	if len(r.KeptAhead()) == 0 {
		return true
	}
	return r.accepts != AsRecorded && (r.Turns == nil || r.Turns(name))
}

// Replacement returns the conflict of a new step with a kept step that the code may not come to.
func Replacement(kept *Step, name string) *Conflict {
	return &Conflict{Step: kept, Reason: MayBeReplaced, other: name}
}
