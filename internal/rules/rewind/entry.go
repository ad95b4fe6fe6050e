// Package rewind decides which recorded results an invocation forgets when it goes back: at a retry, a resume, the repetition
// of a call, the renewal of a delegate, a redo, and after a clean-up. It is pure. The dispatcher and the engine describe
// their records as entries, call [Rewind], and carry out its plan (docs/internals/books.md).
package rewind

import "slices"

// Choice says what going back does with a step that has happened. The numbers are stored.
type Choice uint8

// The choices. Code declares them, and an operator may choose Repeat or Keep for a redo.
const (
	Undeclared Choice = iota
	Read              // the step has no effect
	Repeat            // the step may happen again, like a lock or a setting
	Keep              // the step must not happen again, like a mail or a payout
)

// State says whether a step has an effect.
type State uint8

// The states.
const (
	NoEffect State = iota // it is no effect, has not begun, or was refused
	InDoubt               // it may have happened
	Stands
	Undone   // its undo was sent
	Answered // it is a question with an answer
)

// Entry is a recorded step. A list of entries is in the order in which the code has come to them.
type Entry struct {
	State State
	// Name is the same in each round of a loop. It only ever leads to a question.
	Name string
	// Delegate is true for a step that cannot run again before the beginning, since its id may be taken.
	Delegate bool
	// Failed is true if the code has received an error that a retry may renew, and Temporary if a retry always renews that error.
	Failed, Temporary bool
	// Waited is true for the end of a wait.
	Waited bool
	// Order says when the entry was recorded. A step that was added or repeated is recorded later than the steps behind it.
	Order int

	Declared Choice // by the code
	Chosen   Choice // by an operator; Keep also for an action that happens at most once
	HasUndo  bool
	// CleanUp is true for a step in a scope for clean-up, which may take back any earlier step. Unwound is true if the
	// attempt has then ended with an error.
	CleanUp, Unwound bool
	// Beside is true for a delegate that has run side by side with a delegate that has failed.
	Beside bool
	// Hidden is true for a delegate that has not succeeded, and has made tail calls: no record shows what its earlier steps depend on.
	// Ended is true if it has also failed, so that it can begin anew.
	Hidden, Ended bool
	// Below has the steps of a call or a delegate, as far as they are known.
	Below []Entry
}

// Stands reports whether the step, or a step below a failed call, may have an effect.
func (e Entry) Stands() bool {
	return e.State == Stands || e.State == InDoubt || e.State == NoEffect && slices.ContainsFunc(e.Below, Entry.Stands)
}

// TakesBack reports whether the entry is a clean-up that has happened.
func (e Entry) TakesBack() bool { return e.CleanUp && e.Declared != Read && e.Stands() }

// choice returns the choice of the operator, or else that of the code. A delegate without one has the choice of all its steps.
func (e Entry) choice() Choice {
	switch {
	case e.Chosen != Undeclared:
		return e.Chosen
	case e.Declared != Undeclared || e.Below == nil:
		return e.Declared
	}
	common := Read
	for _, x := range e.Below {
		c := x.choice()
		switch {
		case !x.Stands() || c == Read || x.CleanUp:
		case c == Undeclared || x.HasUndo || common != Read && c != common:
			return Undeclared
		default:
			common = c
		}
	}
	return common
}
