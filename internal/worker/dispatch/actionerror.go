package dispatch

import (
	"bytes"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// KeyInDoubt returns the idempotency key of an agent's step that has failed in doubt, or "". If the model repeats the call of that tool,
// its adapter sends this key again.
func KeyInDoubt(f *engine.Failure) string {
	if cause := f.CauseFor(engine.ReasonKeyInDoubt); cause != nil {
		return string(bytes.Trim(cause.Detail, `"`))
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
