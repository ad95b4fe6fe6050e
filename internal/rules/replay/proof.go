package replay

import (
	"errors"
	"slices"
)

// A new step before the frontier may be one that a release has added, or the sign of code that does not fit the run. The driver
// finds out which by dry passes, in which no step runs. This file has what those passes and the replay that waits for them need.

// ErrUnproven is the error of Begin for a new step before the frontier, or behind an unsettled patch, that Run.Proven does not admit.
var ErrUnproven = errors.New("a new step comes before the frontier")

// proof has the fields of a Run that serve the dry passes.
type proof struct {
	// Proven reports whether a new step with a CommonName may run before the frontier. If it is nil, each step may.
	Proven func(kind Kind, name string) bool
	// Turns reports whether a patch may turn true while the run has steps in KeptAhead. If it is nil, each patch may.
	Turns func(patch string) bool
	// Renames is set in the dry pass in which each new effect borrows the first record that the code has not reached.
	Renames *Renames
}

// Renames is the state of that pass.
type Renames struct {
	// Owned has the records that the code has reached in an earlier pass (Run.Reached). No step borrows them.
	Owned map[int]bool
	// First names the first record that a step has borrowed, or is nil.
	First *Conflict

	borrowed map[*name]*Step // the last borrowed record of each name
	next     int             // the place in the trail from which a record may be borrowed
}

func (r *Run) needsProof(kind Kind, text string) bool {
	s := Step{Kind: kind, Name: text}
	if r.Proven == nil || !s.IsNamed() {
		return false
	}
	mayNotFit := r.HasRecordsAhead() || r.hasUnsettledPatch()
	return mayNotFit && !r.acceptsNew(kind, text) && !r.Proven(kind, s.CommonName())
}

// HasRecordsAhead reports whether a new step would have to be proven. An operator's decision on all steps needs no proof, and the steps of an
// unordered run come in another order in each replay.
func (r *Run) HasRecordsAhead() bool {
	isExempt := r.acceptsAll() || r.Unordered()
	return !isExempt && (r.isCatchingUp() || r.Unreached() != nil)
}

// CatchingUp reports whether the replay still has a recorded end or effect before it, and not only an open wait.
func (r *Run) CatchingUp() bool { return r.catchingUp() }

// Fits reports whether the code has reached each recorded end and effect, with the recorded inputs. It is called at the end of a pass.
func (r *Run) Fits() bool { return !r.catchingUp() && r.Finish() == nil }

// ReachesAll reports whether the code has reached each recorded effect, and each answered question from a place of the trail on.
// Other records may be missing, since a read or a sleep that happens again does no harm.
func (r *Run) ReachesAll(from int) bool { return r.Finish() == nil && r.UnreachedAnswer(from) == nil }

// UnreachedAnswer returns the first question or wait from a place of the trail on whose answer the code has not come to, or nil.
func (r *Run) UnreachedAnswer(from int) *Step {
	for _, e := range r.trail[from:] {
		s := e.step
		asks := s.Kind == Question || s.Kind == All || s.Kind == Any
		isAnswer := e.isLiveEnd() && e.end.How == Ended
		if asks && isAnswer && r.mustReach(s) {
			return s
		}
	}
	return nil
}

// Place returns the place in the trail to which the replay has come.
func (r *Run) Place() int { return r.cursor }

// NoteFormerName records the name that older code has for a new step.
func (r *Run) NoteFormerName(s *Step, former string) { r.annotate(annotationFormer, former, s.number) }

// RenamedBack returns a Conflict if a new step has the former name of a recorded effect that the code has not reached, and otherwise nil.
func (r *Run) RenamedBack(added []*Step) *Conflict {
	byFormerName := map[nameKey]*Step{}
	for _, e := range slices.Backward(r.trail) {
		if s := e.step; s.formerName != "" && e.isSkippedEffect() {
			byFormerName[nameKey{s.Kind.String(), s.formerName}] = s
		}
	}
	for _, s := range added {
		if recorded := byFormerName[nameKey{s.Kind.String(), s.Name}]; recorded != nil {
			return &Conflict{Step: recorded, Reason: Renamed, other: s.Name}
		}
	}
	return nil
}

// Reached adds the records that the code has come to, to a set for Renames.Owned.
func (r *Run) Reached(set map[int]bool) {
	for _, s := range r.steps {
		if s.begin != nil && s.begin.done && !s.isLent {
			set[s.number] = true
		}
	}
}

// renamedRecord lets a new effect take the first standing effect that the code has not reached, if this is the pass for renames. If the two
// are of different kinds, the step stays new, and the record only counts as reached. If an earlier step has borrowed a record with this
// step's name, the earlier step was not renamed.
func (m *matcher) renamedRecord() decision {
	x := m.Renames
	if x == nil || !m.kind.MayReplaceWork() {
		return m.newStep()
	}
	if lent := x.borrowed[m.name]; lent != nil && m.HasRecordsAhead() {
		return m.giveBack(lent)
	}
	i := slices.IndexFunc(m.trail[x.next:], func(e *event) bool {
		hasOwner := e.step.marks&reserved != 0 || x.Owned[e.step.number]
		return e.isSkippedEffect() && e.step.Kind != DropUndos && !hasOwner
	})
	if i < 0 {
		m.want(edit{op: endsRenames})
		return m.newStep()
	}
	s := m.trail[x.next+i].step
	if m.want(edit{op: lendsAsRenamed, step: s}); m.kind.String() != s.Kind.String() {
		return againFrom(atNewStep)
	}
	return decision{verdict: takesRecord, record: s, isRenamed: true}
}

func (r *Run) lendAsRenamed(s *Step, a *arrival) {
	x := r.Renames
	s.name.index() // its owner then finds it lent, and the pass begins again
	x.next, s.isLent, s.begin.done = s.begin.place, true, true
	if x.First == nil {
		x.First, x.borrowed = &Conflict{Step: s, Reason: Renamed, other: a.text}, map[*name]*Step{}
	}
	if x.borrowed[s.name] = s; a.kind.String() != s.Kind.String() {
		for _, e := range s.ends {
			e.done = true
		}
	}
}

// EndInPlace makes the replay wait for a new step also if it has only an open wait before it. It is called before Open.
func (s *Step) EndInPlace() { s.isAdded, s.hasPlaceholder = true, true }

// HasName reports whether the run has a step with a name.
func (r *Run) HasName(kind Kind, text string) bool {
	return r.names[nameKey{kind.String(), text}] != nil
}

// NextDecision returns the first recorded wait for any that the code has not come to, or nil.
func (r *Run) NextDecision() *Step {
	if r.ahead() == nil {
		return nil
	}
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && !e.done && e.step.Kind == Any {
			return e.step
		}
	}
	return nil
}
