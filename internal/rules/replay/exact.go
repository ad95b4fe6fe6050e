package replay

import (
	"errors"
	"strings"
)

// A replay fits only if the code reaches all due records (due.go) without any new step. A new step that comes before
// such a record is early. It may belong to a branch that is at its own frontier, so a dry pass holds all early steps for good. If the
// other branches then reach the records, the early steps begin at the frontier. Otherwise the replay differs.
//
// A canceled run, and the records that are not due, are judged by the dry passes of proof.go alone.

// EarlySteps says what Begin does with an early step.
type EarlySteps uint8

// The treatments of early steps.
const (
	Unjudged      EarlySteps = iota // Begin returns ErrUnproven
	HeldForGood                     // Begin returns ErrHeld
	AtTheFrontier                   // the step continues when the replay is over
	InPlace                         // the step runs at once if Run.Proven admits it, as when a run goes back over a clean-up
)

// ErrHeld is the error of Begin for a step behind which the driver must not let the code continue.
var ErrHeld = errors.New("a new step is held")

// exactness is the part of a Run for that rule.
type exactness struct {
	EarlySteps EarlySteps

	isCanceled    func() bool // a canceled run begins no step, so no record is due
	landmarks     []landmark  // in the order of the trail, from the first that may be missing
	forgone       []landmark  // that an operator's decision covers
	withdrawnFrom int         // the first place at which this attempt has withdrawn an event
	firstHeld     *Step       // which is not in the trail; nil for none
}

// Prepare is called before the replay, when Version is set.
func (r *Run) Prepare(isCanceled func() bool) {
	for _, s := range r.steps {
		s.isOfThisVersion = s.release == r.Version && r.writer == r.Version
		s.isOfEarlierResults = s.marks&loose != 0 || s.begin.doubtfulTo > s.seen.entry
	}
	r.isCanceled = isCanceled
	r.listLandmarks()
}

// NotePrefix begins the name of a Read in which an SDK or an adapter records a value for itself.
const NotePrefix = "note "

// isHidden reports whether a step is such a note, which the application's code does not show.
func isHidden(kind Kind, text string) bool {
	return kind == Read && (strings.HasPrefix(text, NotePrefix) || strings.HasPrefix(text, agentRunPrefix))
}

// firstLacked returns the first due landmark that the code has yet to reach, or nil. A canceled run lacks none.
func (r *Run) firstLacked() *landmark {
	for i, m := range r.landmarks {
		if r.isMissing(m) && !r.acceptsMissing(m.step) {
			if r.isCanceled() {
				break
			}
			return &r.landmarks[i]
		}
	}
	return nil
}

func (r *Run) isMissing(m landmark) bool { return !m.isReached() && r.isDue(m) }

func (r *Run) lacksRecord() bool { return r.firstLacked() != nil }

// skipReachedLandmarks removes the landmarks before the first that is lacked, and remembers those that an acceptance covers.
func (r *Run) skipReachedLandmarks() {
	for ; len(r.landmarks) > 0; r.landmarks = r.landmarks[1:] {
		if m := r.landmarks[0]; r.isMissing(m) {
			if !r.acceptsMissing(m.step) {
				return
			}
			r.forgone = append(r.forgone, m)
		}
	}
}

// LacksRecord reports whether the code has yet to reach a due record.
func (r *Run) LacksRecord() bool {
	r.skipReachedLandmarks()
	return len(r.landmarks) > 0 && !r.isCanceled()
}

// LackedRecord returns the conflict for the first such record, or nil.
func (r *Run) LackedRecord() *Conflict {
	if !r.LacksRecord() {
		return nil
	}
	c := &Conflict{Step: r.landmarks[0].step, Reason: NotReached, isWait: r.landmarks[0].isWait}
	if r.firstHeld != nil {
		c.Reason, c.other = Overtaken, r.firstHeld.CommonName()
	}
	return c
}

// checkDue is called when the code will reach no further record. The error is a Conflict.
func (r *Run) checkDue() error {
	if c := r.LackedRecord(); c != nil {
		return c
	}
	for _, m := range r.forgone {
		if r.isMissing(m) {
			r.abandon(&Conflict{Step: m.step, Reason: NotReached, isWait: m.isWait}, 0)
		}
	}
	r.forgone = nil
	return nil
}

// dueWait returns a step that the code has begun, and for which it has yet to wait, or nil.
func (r *Run) dueWait() *Step {
	if r.LacksRecord() && r.landmarks[0].isWait {
		return r.landmarks[0].step
	}
	for _, m := range r.forgone {
		if m.isWait && !m.isReached() && m.step.begin.done {
			return m.step
		}
	}
	return nil
}

// isEarly is called for a new step. A plan lists only named steps, so it covers the reads and the waits for several as well.
func (r *Run) isEarly(kind Kind, text string) bool {
	if r.EarlySteps == InPlace || !r.lacksRecord() || isHidden(kind, text) {
		return false
	}
	return !r.acceptsNew(kind, text) && (!r.Accepts() || (&Step{Kind: kind}).IsNamed())
}

// holdEarly is undecided if an early step may begin.
func (m *matcher) holdEarly() decision {
	switch m.EarlySteps {
	case Unjudged:
		return stop(needsDryPass, ErrUnproven)
	case HeldForGood:
		return stop(isHeld, ErrHeld)
	}
	return decision{}
}

// FirstHeld returns the first step for which Begin has returned ErrHeld, or nil.
func (r *Run) FirstHeld() *Step { return r.firstHeld }
