package workflow

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of replay.
const (
	noteAfterTell    model.Mutant = "a tell is recorded before its note"
	noteBeforeTell   model.Mutant = "a tell is recorded after its note"
	delegateRepeated model.Mutant = "each attempt sends the delegate"
	winnerForgotten  model.Mutant = "each attempt decides anew which part was first"
	noSecondLook     model.Mutant = "the first part wins although the delegate has succeeded before its withdrawal"
	lateSuccessStays model.Mutant = "a delegate that succeeds after its withdrawal is not undone"
)

// part is a part of the wait for any.
type part int

const (
	noPart part = iota
	question
	sleep
	delegate
)

// The places in the code of the run.
const (
	atTell = iota
	atRestOfTell
	atDelegate
	atAny
	atWithdrawal
	atDecision
	atBranch
	atSleep
	atReturn
	atEnd
)

// replay is the model of a run that tells, waits for the first of a question, a sleep and a delegate, acts on the
// winner, and then waits for the sleep again.
type replay struct {
	// The attempt.
	at    int
	first part

	// The record.
	tellNoted, answered, slept bool
	joined, withdrawn          bool // the join has the delegate's success, or is closed without it
	winner                     part

	// The outside.
	tells, delegates       int
	due, succeeded, undone bool
	branch                 part // on which an attempt has acted

	endedAttempts int
	broken        string
}

// Steps implements model.Model.
func (s replay) Steps(m model.Mutant, step func(string, replay)) {
	rule := model.Rules(s, step)
	blocked := s.at == atAny && s.readiest() == noPart || s.at == atSleep && !s.due
	rule("run", s.at != atEnd && !blocked, func(s *replay) { s.run(m) })
	rule("crash or suspend", s.at != atEnd && s.endedAttempts < mostCrashes, func(s *replay) {
		s.at, s.first, s.endedAttempts = atTell, noPart, s.endedAttempts+1
	})
	rule("answer", !s.answered, func(s *replay) { s.answered = true })
	rule("the sleep ends", !s.due, func(s *replay) { s.due = true })
	rule("the delegate succeeds", s.delegates > 0 && !s.succeeded, func(s *replay) { s.succeeded = true })
	rule("the sweep answers the join", s.succeeded && !s.joined && !s.withdrawn, func(s *replay) { s.joined = true })
	rule("the sweep undoes", s.owesUndo(m), func(s *replay) { s.undone = true })
	rule("the sweep drops the result", s.succeeded && s.withdrawn && !s.undone && !s.owesUndo(m), func(s *replay) { s.broken = unusedSuccess })
}

const unusedSuccess = "the success of the delegate is neither used nor undone"

func (s replay) owesUndo(m model.Mutant) bool {
	return s.succeeded && s.withdrawn && !s.undone && m != lateSuccessStays
}

// readiest returns the part that counts as the first among those that are over.
func (s replay) readiest() part {
	switch {
	case s.joined:
		return delegate
	case s.slept:
		return sleep
	case s.answered:
		return question
	case s.due:
		return sleep
	}
	return noPart
}

// run lets the attempt make at most one record.
func (s *replay) run(m model.Mutant) {
	at := s.at
	switch s.at++; at {
	case atTell, atRestOfTell:
		s.tell(m, at)
	case atDelegate:
		if s.delegates == 0 || m == delegateRepeated {
			s.delegates++
		}
		if s.winner != noPart && m != winnerForgotten {
			s.first, s.at = s.winner, atBranch
		}
	case atAny:
		s.first = s.readiest()
		s.slept = s.slept || s.first == sleep
	case atWithdrawal:
		s.withdrawn = !s.joined
	case atDecision:
		if s.joined && m != noSecondLook {
			s.first = delegate
		}
		s.winner = s.first
	case atBranch:
		if s.branch != noPart && s.branch != s.first {
			s.broken = "two attempts take different ways"
		}
		s.branch = s.first
	case atSleep:
		s.slept = true
	}
}

// tell records the tell with its note. Only mutants need a second record for that.
func (s *replay) tell(m model.Mutant, at int) {
	if at == atTell && s.tellNoted {
		s.at = atDelegate
		return
	}
	if (at == atRestOfTell) == (m == noteBeforeTell) {
		s.tells++
	}
	if (at == atRestOfTell) == (m == noteAfterTell) {
		s.tellNoted = true
	}
}

// Violation implements model.Model.
func (s replay) Violation() string {
	switch {
	case s.tells > 1 || s.delegates > 1:
		return "a request leaves twice"
	case s.at == atEnd && s.tells == 0:
		return "the tell is lost"
	case s.at == atEnd && s.joined && s.branch != delegate:
		return unusedSuccess
	case s.undone && s.branch == delegate:
		return "the winner is undone"
	}
	return s.broken
}

// Done implements model.Model.
func (s replay) Done() bool { return s.at == atEnd }
