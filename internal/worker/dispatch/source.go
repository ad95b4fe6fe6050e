package dispatch

import (
	"errors"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Each error that the code gets for a step names that step (engine.Source). The binding follows the error through the code, and names the
// steps again in the error with which the code ends.

// ofStep returns the outcome of a step, which may be nil, as the code gets it. The step replaces the source that a callee has recorded.
func ofStep(id engine.ID, o *engine.Outcome) *engine.Outcome {
	if o == nil || o.Failure == nil {
		return o
	}
	return &engine.Outcome{Failure: o.Failure.From(id)}
}

// forCode is ofStep for the answer to a question, a sleep or a delegate of a run. Worker.mu is held.
func (q *Question) forCode(answer *engine.Outcome) *engine.Outcome {
	switch {
	case answer.Failure == nil, !q.IsDelegate():
		return ofStep(q.ID(), answer)
	case q.record().Result.Failure != nil: // the join has failed as a whole
		return ofStep(q.join, answer)
	}
	return ofStep(q.join.AnswerOfDelegate(q.step.Unique), answer)
}

// stepsOf returns the steps whose errors the cause of a retry passes on.
func stepsOf(cause error) []engine.ID {
	if encoded, ok := errors.AsType[*FailureError](cause); ok {
		return encoded.Failure.Steps()
	}
	return errcodec.StepsOf(cause)
}

// stepsOfPanic is stepsOf for the value of a panic. That value may be a nil pointer, whose Unwrap panics too.
func stepsOfPanic(value any) []engine.ID {
	defer func() { _ = recover() }()
	err, _ := value.(error)
	return stepsOf(err)
}
