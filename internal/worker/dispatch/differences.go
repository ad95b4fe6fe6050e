package dispatch

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A method may come to a recorded effect with another input. This file decides whether the record stands, is taken back, or stops the method.

// comparison is the result of compare.
type comparison uint8

const (
	stepIsRecorded comparison = iota // the record stands for the step
	stepIsNew                        // the step is done anew, with the next key
	stepDiffers                      // the attempt has ended
)

// compare decides what a step with an input does with its record. Worker.mu is held.
func (attempt *Attempt) compare(m *made, input uint64, declared Declaration) comparison {
	s := m.Facts
	switch {
	case s == nil:
		return stepIsRecorded
	case s.IsUndone:
		return stepIsNew
	case s.Input == 0 || input == 0 || s.Input == input, !m.hasHappened(), declared == ReadStep, declared == KeepStep && !m.mayHaveHappened():
		return stepIsRecorded
	case attempt.recall.trial != nil, attempt.accepts(engine.AcceptRecorded) && !m.mayHaveHappened():
		return stepIsRecorded
	case declared == RepeatStep && !s.HasUndo, attempt.accepts(engine.AcceptNew):
		return stepIsNew
	}
	attempt.differs(m, "now has another input")
	return stepDiffers
}

// differs ends an attempt that has no use for a recorded effect. That effect is undone if it can be, and otherwise the method stops. Worker.mu is held.
func (attempt *Attempt) differs(m *made, how string) {
	attempt.progressing()
	if m.Facts.HasUndo && !(m.AtMostOnce && m.Doubt) {
		attempt.recall.takesBack = cmp.Or(attempt.recall.takesBack, m)
		attempt.stopToPark(nil)
		return
	}
	attempt.stopToPark(attempt.difference(m, how))
}

// codeDiffers is the code of the cause by which a hold knows of a difference.
const codeDiffers engine.Code = "method_differs"

// difference returns the reason to stop a method that has no use for a recorded effect.
func (attempt *Attempt) difference(m *made, how string) *engine.Failure {
	words := attempt.spelling()
	f := engine.Fail(engine.ErrBadState, fmt.Sprintf("the method ran again, and %s %s", m.name(), how)).Because(engine.Fail(codeDiffers, ""))
	return engine.Hint{
		Fixes: []string{fmt.Sprintf("Build the input of an effect only from the argument, the state, the results of steps, %s and %s.", words.Now, words.Random)},
		Remedies: []string{
			"To continue with the recorded result:\n" + command("resume", attempt.req) + " --accept recorded",
			"To let the effect stand, and to do the step again with its new input:\n" + command("resume", attempt.req) + " --accept new",
		},
	}.Put(f)
}

// accepts reports whether an operator has resumed the method with a decision. Worker.mu is held.
func (attempt *Attempt) accepts(a engine.Acceptance) bool {
	m := attempt.e.history[engine.AcceptanceNote]
	return m != nil && engine.Acceptance(m.Result.Value) == a
}
