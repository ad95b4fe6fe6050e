package engine

import (
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/pawltype"
)

// RedoChoices are an operator's decisions on the steps that have happened.
type RedoChoices = pawltype.RedoChoices

// RedoPlan says what Operator.Redo will do.
type RedoPlan = pawltype.RedoPlan

// RedoStep is a step of a RedoPlan.
type RedoStep = pawltype.RedoStep

// RedoFate says what a redo does with a step.
type RedoFate = pawltype.RedoFate

// The fates of steps.
const (
	RedoAgain       = pawltype.RedoAgain
	RedoWasUndone   = pawltype.RedoWasUndone
	RedoUndo        = pawltype.RedoUndo
	RedoReport      = pawltype.RedoReport
	RedoRepeat      = pawltype.RedoRepeat
	RedoKeepsResult = pawltype.RedoKeepsResult
	RedoSameKey     = pawltype.RedoSameKey
	RedoKeepsAnswer = pawltype.RedoKeepsAnswer
	RedoGoesOn      = pawltype.RedoGoesOn
	RedoAsks        = pawltype.RedoAsks
)

// RedoOptions are the options of Operator.PlanRedo and Operator.Redo.
type RedoOptions struct {
	RedoChoices
	// Once is true for a command on many runs. It leaves a run alone that was redone from the same step, unless that run is
	// parked or has failed: see RedoPlan.Redone.
	Once bool `json:"once,omitempty"`
	// Resume makes PlanRedo return the plan of a resume without choices. Redo refuses it.
	Resume bool `json:"resume,omitempty"`
}

type redoOptionsKey struct{}

// WithRedoOptions returns the context for a redo with options.
func WithRedoOptions(ctx context.Context, o RedoOptions) context.Context {
	return context.WithValue(ctx, redoOptionsKey{}, o)
}

// RedoOptionsOf returns the options of WithRedoOptions.
func RedoOptionsOf(ctx context.Context) RedoOptions {
	o, _ := ctx.Value(redoOptionsKey{}).(RedoOptions)
	return o
}

// CodeUndeclared is the code of a cause of the failure that parks a run which would go back over undeclared steps.
const CodeUndeclared = "undeclared_steps"

// Asking returns a copy of f for which Undeclared returns some names.
func (f *Failure) Asking(names []string) *Failure {
	cause := Fail(CodeUndeclared, "")
	cause.Detail, _ = json.Marshal(names[:min(len(names), mostUndeclared)]) // texts always encode
	return f.Because(cause)
}

// mostUndeclared bounds the names in a failure. The plan of a redo has all.
const mostUndeclared = 10

// Undeclared returns nil unless f, which may be nil, has parked a run until an operator makes RedoChoices for some steps.
func (f *Failure) Undeclared() (names []string) {
	if f == nil {
		return nil
	}
	for _, c := range f.Causes {
		if c.Is(CodeUndeclared) && json.Unmarshal(c.Detail, &names) == nil {
			return names
		}
	}
	return nil
}
