package workflow

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of suspension.
const (
	answerCrosses  model.Mutant = "a suspension is recorded although the question has just been answered"
	cancelCrosses  model.Mutant = "a suspension is recorded although the run has just been canceled"
	offerUnseen    model.Mutant = "a suspension does not look for the offers that are there"
	answerSleepsOn model.Mutant = "an answer does not wake a suspended run"
	cancelSleepsOn model.Mutant = "a cancel does not wake a suspended run"
	wakeInMemory   model.Mutant = "the time of the wake is not in the ledger"
)

// phase says where a run is.
type phase int

const (
	queued    phase = iota // in the flow, without an attempt
	waiting                // its attempt waits in memory
	leaving                // its attempt has ended, and the suspension is not recorded yet
	suspended              // on disk
	ended
)

// suspension is the model of a run that waits for the first of a question and a sleep.
type suspension struct {
	phase                   phase
	answered, canceled, due bool // any of these ends the wait
	offered, taken          bool // the one offer
	chore                   bool // the sweep will match the offer with the question
	nudged                  bool // as chore, but only in memory
	wakeEntry               bool // the sweep will wake the run at the end of the sleep
	crashes                 int
}

// Steps implements model.Model.
func (s suspension) Steps(m model.Mutant, step func(string, suspension)) {
	rule, open := model.Rules(s, step), s.phase != ended
	rule("begin", s.phase == queued, func(s *suspension) { s.phase, s.nudged = waiting, s.offered })
	rule("go on", s.phase == waiting && s.over(), func(s *suspension) { s.phase = ended })
	rule("linger", s.phase == waiting && !s.over(), func(s *suspension) { s.phase = leaving })
	rule("suspend", s.phase == leaving, func(s *suspension) { s.suspend(m) })

	rule("answer", open && !s.answered, func(s *suspension) { s.answer(m) })
	rule("offer", open && !s.offered, func(s *suspension) { s.offered, s.chore = true, true })
	rule("match", s.chore || s.nudged, func(s *suspension) {
		if s.chore, s.nudged = false, false; !s.answered && (s.phase == waiting || s.phase == suspended) {
			s.taken = true
			s.answer(m)
		}
	})
	rule("cancel", open && !s.canceled, func(s *suspension) {
		if s.canceled = true; m != cancelSleepsOn {
			s.wake()
		}
	})
	rule("the sleep ends", open && !s.due, func(s *suspension) { s.due = true })
	rule("the sweep wakes", s.due && s.wakeEntry, (*suspension).wake)
	rule("crash", open && s.crashes < mostCrashes, func(s *suspension) {
		s.crashes, s.nudged, s.wakeEntry = s.crashes+1, false, s.wakeEntry && m != wakeInMemory
		if s.phase != suspended {
			s.phase = queued
		}
	})
}

func (s suspension) over() bool { return s.answered || s.canceled || s.due }

// suspend records the suspension, or delivers the run again if its reason no longer holds.
func (s *suspension) suspend(m model.Mutant) {
	if s.answered && m != answerCrosses || s.canceled && m != cancelCrosses {
		s.phase = queued
		return
	}
	s.phase, s.wakeEntry, s.chore = suspended, true, s.chore || s.offered && m != offerUnseen
}

func (s *suspension) answer(m model.Mutant) {
	if s.answered = true; m != answerSleepsOn {
		s.wake()
	}
}

func (s *suspension) wake() {
	if s.phase == suspended {
		s.phase, s.wakeEntry = queued, false
	}
}

// Violation implements model.Model.
func (s suspension) Violation() string {
	switch {
	case s.phase != suspended:
	case s.answered:
		return "the run sleeps on after its answer"
	case s.canceled:
		return "the run sleeps on after its cancel"
	case s.offered && !s.taken && !s.chore && !s.nudged:
		return "the run and its offer wait for each other"
	case !s.wakeEntry:
		return "the sleep never ends"
	}
	return ""
}

// Done implements model.Model.
func (s suspension) Done() bool { return s.phase == ended }
