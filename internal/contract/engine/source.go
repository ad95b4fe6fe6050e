package engine

import (
	"slices"
	"sync/atomic"
)

// Source names the steps of an invocation from which an error comes (decision 224). Its steps never change.
//
// The error that the code gets for a step has that step as its source. The error with which the code ends has the sources of all errors
// that it is, wraps or joins, so an error of the code's own has a source without steps.
type Source struct {
	// Steps is sorted. It has the ids of actions, calls, questions, reads and joins, and results of AnswerOfDelegate.
	Steps []ID

	tested *atomic.Bool // is not stored
}

// Watch lets Tested set a flag. It is called before the code gets the error.
func (s *Source) Watch(tested *atomic.Bool) { s.tested = tested }

// Tested says that the code has asked whether the outcome of the error is unknown.
func (s *Source) Tested() {
	if s.tested != nil {
		s.tested.Store(true)
	}
}

// mostSteps bounds a Source, which Failure.Size does not count and Failure.Shortened keeps whole.
const mostSteps = 1000

// From returns a copy of f whose source is some steps. With too many steps the source is unknown.
func (f *Failure) From(steps ...ID) *Failure {
	sourced := *f
	sourced.Source = &Source{Steps: slices.Compact(slices.SortedFunc(slices.Values(steps), ID.Compare))}
	if len(sourced.Source.Steps) > mostSteps {
		sourced.Source = nil
	}
	return &sourced
}

// Steps returns the steps from which f, which may be nil, is known to come.
func (f *Failure) Steps() []ID {
	if f == nil || f.Source == nil {
		return nil
	}
	return f.Source.Steps
}

// IsFrom reports whether Steps has a step.
func (f *Failure) IsFrom(step ID) bool {
	_, found := slices.BinarySearchFunc(f.Steps(), step, ID.Compare)
	return found
}

// AnswerOfDelegate returns the id that stands in a Source for a delegate of this join.
func (id ID) AnswerOfDelegate(name string) ID { return Derive("answer of delegate", id.String(), name) }
