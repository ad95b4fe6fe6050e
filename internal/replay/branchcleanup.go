package replay

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/rewind"
)

// A branch that fails cleans up while the other branches go on, so its clean-up is not among the last steps of the trail. The run cannot
// go back there by itself, since the trail does not say which later steps belong to that branch. A run of edition 2 asks an operator.

// takesBack reports whether the step is a clean-up that may have happened.
func (s *Step) takesBack() bool { return s.Entry().TakesBack() }

// checkCleanUpOfBranch returns a *CleanedUp if a new effect begins where an earlier attempt has cleaned up, while another branch waits.
func (r *Run) checkCleanUpOfBranch(kind Kind, name string) error {
	if !r.Strict || !kinds[kind].effect || r.Count(Held, Looking, Polling, Working, Ready) == 0 || r.hasFreeRecord(kind, name) || r.needsProof(kind, name) {
		return nil
	}
	cleanUp := r.dueCleanUp()
	if cleanUp == nil {
		return nil
	}
	var names []string
	for _, s := range r.liveSteps() {
		e := s.Entry()
		mayBeLock := e.Declared == rewind.Repeat || e.Declared == rewind.Undeclared && !r.HasUndo(s)
		if s.begin.place < cleanUp.begin.place && e.Stands() && !e.CleanUp && mayBeLock && s.Kind != Delegate {
			names = append(names, s.CommonName())
		}
	}
	if names == nil {
		return nil
	}
	slices.Sort(names)
	r.setTraits(cleanUp, cleanUp.traits|asked)
	return &CleanedUp{CleanUp: cleanUp, Steps: slices.Compact(names), Parks: true, next: fmt.Sprintf("the %v %q", kind, name), strict: true, inBranch: true}
}

// dueCleanUp returns the clean-up that an earlier attempt has begun before the next recorded end, or nil.
func (r *Run) dueCleanUp() *Step {
	for _, e := range r.trail[r.cursor:] {
		switch {
		case e.done || e.step.marks&(spent|waived) != 0:
		case e.end != nil:
			return nil
		case e.step.takesBack():
			return e.step
		}
	}
	return nil
}

// AskedCleanUp returns the clean-up at which a resume with choices begins, or nil.
func (r *Run) AskedCleanUp() *Step {
	for _, s := range r.liveSteps() {
		if s.traits&(asked|unwound) == asked {
			return s
		}
	}
	return r.FirstUnwound()
}
