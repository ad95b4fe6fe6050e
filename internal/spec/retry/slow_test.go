package retry

import (
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of slowPartner.
const (
	cancelCutsAttempt model.Mutant = "cancel-cuts-try"
	undoDoesNotWait   model.Mutant = "undo-does-not-wait" // after a crash
	replyEndsSilence  model.Mutant = "reply-ends-silence" // of an earlier attempt
	retryUnannounced  model.Mutant = "retry-unannounced"
	notDoneEndsDoubt  model.Mutant = "not-done-ends-doubt"
	markInCode        model.Mutant = "mark-in-code" // a roll-back loses the declaration at most once
)

// slowPartner models one action whose requests land at any time, with an undo that takes back only the requests that have landed.
type slowPartner struct {
	atMostOnce bool // and the partner ignores keys
	punctual   bool // a request lands within the time-out of its attempt

	doubt, silent, canceled, succeeded, ended, reported bool // on record
	trying, hadDoubt, wasSilent, rolledBack             bool // in the process
	timeoutRuns                                         bool // of an attempt that a crash has cut off

	attempts, underWay, effects int8
}

func (s *slowPartner) land() {
	if s.atMostOnce || s.effects == 0 {
		s.effects++
	}
}

func (s slowPartner) Steps(m model.Mutant, step func(string, slowPartner)) {
	rule, idle := model.Rules(s, step), !s.trying && !s.ended
	mayTry := !s.succeeded && !s.canceled && s.attempts < 3 && (!s.atMostOnce || !s.doubt || s.rolledBack && m == markInCode)
	rule("a try begins", idle && mayTry, func(s *slowPartner) {
		s.trying, s.hadDoubt, s.wasSilent = true, s.doubt, s.silent && m != replyEndsSilence
		if s.attempts++; s.attempts == 1 || m != retryUnannounced {
			s.doubt, s.silent = true, true
		}
	})
	rule("a value", s.trying, func(s *slowPartner) {
		if s.land(); !s.atMostOnce { // the partner knows the key from now on
			s.underWay = 0
		}
		s.trying, s.succeeded, s.doubt, s.silent = false, true, false, false
	})
	rule("not done", s.trying, func(s *slowPartner) {
		s.trying, s.doubt, s.silent = false, s.hadDoubt && m != notDoneEndsDoubt, s.wasSilent
	})
	rule("an error behind the effect", s.trying, func(s *slowPartner) { s.land(); s.trying, s.doubt, s.silent = false, true, s.wasSilent })
	rule("the try is cut off", s.trying && (!s.punctual || s.canceled && m == cancelCutsAttempt), func(s *slowPartner) {
		s.trying, s.doubt, s.silent, s.underWay = false, true, true, s.underWay+1
	})
	rule("a crash and a roll-back", s.trying, func(s *slowPartner) {
		s.trying, s.rolledBack, s.timeoutRuns, s.underWay = false, true, true, s.underWay+1
	})
	rule("a request lands", s.underWay > 0, func(s *slowPartner) { s.land(); s.underWay-- })
	rule("the time-out passes", s.timeoutRuns && (!s.punctual || s.underWay == 0), func(s *slowPartner) { s.timeoutRuns = false })
	rule("a cancel", !s.canceled, func(s *slowPartner) { s.canceled = true })
	rule("the run fails", idle && !mayTry && (!s.timeoutRuns || m == undoDoesNotWait), func(s *slowPartner) {
		if s.ended, s.reported = true, s.silent; s.doubt || s.succeeded {
			s.effects = 0
		}
	})
}

func (s slowPartner) Violation() string {
	switch {
	case s.effects > 1:
		return "it happens twice"
	case s.ended && s.effects > 0 && !s.reported:
		return "an effect stands in silence"
	case s.ended && s.effects > 0 && s.punctual:
		return "the undo has overtaken its action"
	}
	return ""
}

func (s slowPartner) Done() bool { return s.ended }

func TestSlowPartner(t *testing.T) {
	t.Parallel()
	holds(t, slowPartner{punctual: true}, map[model.Mutant]string{cancelCutsAttempt: "the undo has overtaken", undoDoesNotWait: "the undo has overtaken"})
	holds(t, slowPartner{}, map[model.Mutant]string{replyEndsSilence: "an effect stands", retryUnannounced: "an effect stands", notDoneEndsDoubt: "an effect stands"})
	holds(t, slowPartner{atMostOnce: true}, map[model.Mutant]string{markInCode: "it happens twice"})
}
