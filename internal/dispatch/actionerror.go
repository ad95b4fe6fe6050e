package dispatch

import (
	"bytes"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// The recorded error of an action carries facts as causes with these messages. Every release stores such causes and passes them on.
const (
	undeclared = "an error that the program has not declared" // see fate.Fate.Undeclared
	keyInDoubt = "the key of the step in doubt"               // its detail has the key, in JSON
)

// AsUndeclared returns a copy of f for which IsUndeclared is true.
func AsUndeclared(f *engine.Failure) *engine.Failure {
	return f.Because(&engine.Failure{Message: undeclared})
}

// IsUndeclared reports whether f is the undeclared error of an action, or wraps such an error without declaring a code of its own.
func IsUndeclared(f *engine.Failure) bool {
	return slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return c.Message == undeclared || f.Code == "" && IsUndeclared(c) })
}

// AsDeclared returns f, or a copy of it, for which IsUndeclared is false.
func AsDeclared(f *engine.Failure) *engine.Failure {
	if !IsUndeclared(f) {
		return f
	}
	declared := *f
	declared.Causes = nil
	for _, c := range f.Causes {
		if c.Message != undeclared {
			declared.Causes = append(declared.Causes, AsDeclared(c))
		}
	}
	return &declared
}

// KeyInDoubt returns the idempotency key of an agent's step that has failed in doubt, or "". If the model repeats the call of that tool,
// its adapter sends this key again.
func KeyInDoubt(f *engine.Failure) string {
	if i := slices.IndexFunc(f.Causes, func(c *engine.Failure) bool { return c.Message == keyInDoubt }); i >= 0 {
		return string(bytes.Trim(f.Causes[i].Detail, `"`))
	}
	return ""
}

// TransactionError is the error of a try of package database. Its flags are those of fate.Ending.
type TransactionError struct {
	Err                           error
	RolledBack, ForKey, KeyClosed bool
}

func (e *TransactionError) Error() string { return e.Err.Error() }
func (e *TransactionError) Unwrap() error { return e.Err }
