package dispatch

import (
	"bytes"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// keyInDoubt is the message of a cause whose detail has the key, in JSON.
const keyInDoubt = "the key of the step in doubt"

// KeyInDoubt returns the idempotency key of an agent's step that has failed in doubt, or "". If the model repeats the call of that tool,
// its adapter sends this key again.
func KeyInDoubt(f *engine.Failure) string {
	if i := slices.IndexFunc(f.Causes, func(c *engine.Failure) bool { return c.Code == "" && c.Message == keyInDoubt }); i >= 0 {
		return string(bytes.Trim(f.Causes[i].Detail, `"`))
	}
	return ""
}

// TransactionError is the error of an attempt of package database. Its flags are those of fate.Ending.
type TransactionError struct {
	Err                           error
	RolledBack, ForKey, KeyClosed bool
}

func (e *TransactionError) Error() string { return e.Err.Error() }
func (e *TransactionError) Unwrap() error { return e.Err }
