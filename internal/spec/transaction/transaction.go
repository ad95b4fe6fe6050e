// Package transaction is a small model of a transaction as an action (package database, and its twins in the other
// SDKs). Package model explores every path of it.
//
// One action has one key and up to three attempts. The engine gives up on an attempt after a crash, a time-out or a lost answer,
// and that attempt continues in the database all the same. The invocation may fail at any moment, which sends its undo; the
// undo has up to two attempts. A caller may repeat the invocation with the same key. A pruner reads whether the row is
// needed, and deletes it later. The code of the action may commit by itself, or refuse. After a refusal, or when an attempt
// finds the row closed, the engine drops the undo and may continue under a new key, so this key must never have an effect.
//
// The model assumes that no attempt outlives the time for which the pruner keeps a row after the end of its invocations.
// Each rule has a mutant that breaks it, and for which the exploration finds a violation.
package transaction

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants.
const (
	KeyIsOnlyRead     model.Mutant = "a try reads the row of the key, and does not lock it"
	KeyCommitsLate    model.Mutant = "the row of the key is written after the commit"
	UndoIsBlind       model.Mutant = "the undo runs its statements whatever the row says"
	UndoLeavesOpen    model.Mutant = "an undo that finds no row inserts none"
	UndoKeepsValue    model.Mutant = "the undo leaves the result in the row"
	RefusalLeavesOpen model.Mutant = "a refusal after a try without an answer does not close the row"
	OpenIsClosed      model.Mutant = "a row that the code has committed by itself counts as closed"
	PruneByAge        model.Mutant = "the pruner deletes old rows without asking the engine"
	PruneOwnOnly      model.Mutant = "the pruner does not ask for the caller that may repeat the invocation"
	PruneNoUndo       model.Mutant = "the pruner does not ask for the undo"
	PruneAtOnce       model.Mutant = "the pruner deletes a row as soon as its invocations have ended"
)

type row uint8

const (
	absent row = iota
	withResult
	closed
	open // the code has committed by itself
)

type stage uint8

const (
	unbegun stage = iota
	begun
	claimed
	keyPending // only for KeyCommitsLate
	over
)

type attempt struct {
	stage stage
	found row
}

type invocation uint8

const (
	running  invocation = iota
	repeated            // it has ended in doubt, and its caller will call again
	succeeded
	undoing
	undone
	refused
	parked
)

const actionAttempts = 3 // the further attempts are those of the undo

// State is the database, the engine and the pruner.
type State struct {
	row     row
	locked  bool
	effects int // commits of the statements, less those of the undo

	invocation invocation
	attempts   [actionAttempts + 2]attempt
	awaited    int // the attempt whose answer counts, plus one; 0 for none

	doomed bool // the pruner has decided to delete the row
}

// Steps implements model.Model.
func (s State) Steps(m model.Mutant, step func(string, State)) {
	rule := model.Rules(s, step)
	quiet := true
	for i, t := range s.attempts {
		s.attemptSteps(m, i, rule)
		quiet = quiet && (t.stage == unbegun || t.stage == over)
	}
	rule("give up the try", s.awaited != 0, func(s *State) { s.awaited = 0 })
	rule("fail", s.invocation == running || s.invocation == repeated, func(s *State) { s.invocation, s.awaited = undoing, 0 })
	rule("end in doubt", s.invocation == running && s.awaited == 0, func(s *State) { s.invocation = repeated })
	rule("call again", s.invocation == repeated, func(s *State) { s.invocation = running })

	unneeded := s.invocation == succeeded || s.invocation == refused || s.invocation == undone || m == PruneByAge ||
		m == PruneOwnOnly && s.invocation == repeated || m == PruneNoUndo && s.invocation == undoing
	rule("choose the row", s.row != absent && !s.doomed && unneeded && (quiet || m == PruneAtOnce), func(s *State) { s.doomed = true })
	rule("delete the row", s.doomed && !s.locked, func(s *State) { s.row, s.doomed = absent, false })
}

func (s State) attemptSteps(m model.Mutant, i int, rule func(string, bool, func(*State))) {
	t, isUndo := s.attempts[i], i >= actionAttempts
	wanted := !isUndo && s.invocation == running || isUndo && s.invocation == undoing
	inOrder := i == 0 || i == actionAttempts || s.attempts[i-1].stage != unbegun
	rule(fmt.Sprint("begin ", i), t.stage == unbegun && wanted && inOrder && s.awaited == 0, func(s *State) {
		s.attempts[i].stage, s.awaited = begun, i+1
	})
	rule(fmt.Sprint("claim ", i), t.stage == begun && !s.locked, func(s *State) {
		s.attempts[i], s.locked = attempt{claimed, s.row}, m != KeyIsOnlyRead
	})
	rule(fmt.Sprint("roll back ", i), t.stage == claimed || t.stage == keyPending, func(s *State) { s.attempts[i], s.locked = attempt{stage: over}, false })
	rule(fmt.Sprint("write the key ", i), t.stage == keyPending, func(s *State) { s.row = withResult; s.answer(i, succeeded) })
	rule(fmt.Sprint("the code commits ", i), t.stage == claimed && t.found == absent && !isUndo, func(s *State) {
		s.row, s.effects = open, s.effects+1
		s.answer(i, parked)
	})
	rule(fmt.Sprint("the code refuses ", i), t.stage == claimed && t.found == absent && !isUndo, func(s *State) {
		if i > 0 && m != RefusalLeavesOpen {
			s.row = closed
		}
		s.answer(i, refused)
	})
	rule(fmt.Sprint("commit ", i), t.stage == claimed, func(s *State) {
		switch {
		case t.found == open && m != OpenIsClosed:
			s.answer(i, parked)
		case isUndo:
			s.revert(m, t.found)
			s.answer(i, undone)
		case t.found == absent && m == KeyCommitsLate:
			s.effects++
			s.attempts[i].stage = keyPending
		case t.found == absent:
			s.effects++
			s.row = withResult
			s.answer(i, succeeded)
		case t.found == withResult:
			s.answer(i, succeeded)
		default:
			s.answer(i, refused)
		}
	})
}

func (s *State) revert(m model.Mutant, found row) {
	if found == withResult || m == UndoIsBlind {
		s.effects--
	}
	if (found != absent || m != UndoLeavesOpen) && (found != withResult || m != UndoKeepsValue) {
		s.row = closed
	}
}

// answer ends an attempt. The engine hears of it only if it has not given the attempt up, which also stands for a lost answer.
func (s *State) answer(i int, next invocation) {
	if s.attempts[i], s.locked = (attempt{stage: over}), false; s.awaited == i+1 {
		s.invocation, s.awaited = next, 0
	}
}

// Violation implements model.Model.
func (s State) Violation() string {
	switch {
	case s.effects > 1:
		return "the statements commit twice"
	case s.effects < 0:
		return "the undo takes back more than has happened"
	case s.invocation == succeeded && s.effects == 0:
		return "a result has no effect"
	case s.invocation == undone && s.effects > 0:
		return "an effect stands after its undo"
	case s.invocation == refused && s.effects > 0:
		return "an effect stands after its refusal"
	}
	return ""
}

// Done implements model.Model. The undo may also have used up the attempts of the model.
func (s State) Done() bool {
	return s.invocation == succeeded || s.invocation == undone || s.invocation == refused || s.invocation == parked || s.attempts[len(s.attempts)-1].stage == over
}
