// Package errmark has the facts that a recorded error carries from the code to the engine, and from a callee to its callers.
// A fact is a cause with a fixed message, since every release stores such causes and passes them on.
package errmark

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Mark is a fact about an error. The texts are stored.
type Mark string

// The marks.
const (
	// Undeclared is on the error of an action that the code may catch, and that is a bug if it escapes.
	Undeclared Mark = "an error that the program has not declared"
	// Unconfirmed is on the Undeclared error of an action in doubt that happens at most once.
	Unconfirmed Mark = "an action that happens at most once is unconfirmed"
	// Plain is on an error that Go code has returned without declaring it. It parks only runs.
	Plain Mark = "an error that is neither registered nor final"
	// FitsWithBug is on the reason of a replay that differs, if the release that fits the run has parked it for a bug.
	FitsWithBug Mark = "the release that fits the run has a bug"
	// AtFrontier is on the reason of a replay that has reached all due records, and differs only from a step that a redo has kept.
	AtFrontier Mark = "the replay has come to its frontier"
	// Abandoned is on the error of an action whose branch has stopped waiting, mostly for the error of another branch. It parks a run.
	Abandoned Mark = "the code has stopped waiting for the action"
	// Spent is on the last error of an action or an invocation whose attempts are used up.
	Spent Mark = "the attempts are used up"
	// BeforeCancel is on the reason to park a run whose code has stopped while no cancel held. The engine removes the mark.
	BeforeCancel Mark = "the code has stopped before any cancel"
	// Fixable is on the bug that has ended a firing of a reminder, if another attempt would repeat nothing.
	Fixable Mark = "another release may try the firing"
	// Unrecorded is on the reason to park an invocation whose action has happened without a record of its result, and would happen again.
	Unrecorded Mark = "the result of an action is not recorded"
	// OldAnswer is on the reason to park a run at a question that was asked before a late step returned a new result.
	OldAnswer Mark = "the answer may be about another result"
)

var all = []Mark{Undeclared, Unconfirmed, Plain, FitsWithBug, AtFrontier, Abandoned, Spent, BeforeCancel, Fixable, Unrecorded, OldAnswer}

func (m Mark) is(cause *engine.Failure) bool {
	return cause.Message == string(m) && cause.Code == "" && len(cause.Detail) == 0
}

// Escaped returns an error of the application in a form that is no mark, also as the cause of another error. An error with the very
// text of a mark gets the detail null.
func Escaped(f *engine.Failure) *engine.Failure {
	if !slices.ContainsFunc(all, func(m Mark) bool { return m.is(f) }) {
		return f
	}
	escaped := *f
	escaped.Detail = []byte("null")
	return &escaped
}

// Put returns a copy of f with the mark.
func (m Mark) Put(f *engine.Failure) *engine.Failure {
	return f.Because(&engine.Failure{Message: string(m)})
}

// IsOn reports whether f has the mark, or wraps such an error without declaring a code of its own.
func (m Mark) IsOn(f *engine.Failure) bool {
	return slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return m.is(c) || f.Code == "" && m.IsOn(c) })
}

// Strip returns f, or a copy of it, for which IsOn is false.
func (m Mark) Strip(f *engine.Failure) *engine.Failure {
	if !m.IsOn(f) {
		return f
	}
	stripped := *f
	stripped.Causes = nil
	for _, c := range f.Causes {
		if !m.is(c) {
			stripped.Causes = append(stripped.Causes, m.Strip(c))
		}
	}
	return &stripped
}

// ParksRun reports whether f has a mark with which it must not end a run.
func ParksRun(f *engine.Failure) bool { return Undeclared.IsOn(f) || Plain.IsOn(f) }

// Declared returns f without those marks.
func Declared(f *engine.Failure) *engine.Failure {
	return Plain.Strip(Unconfirmed.Strip(Undeclared.Strip(f)))
}
