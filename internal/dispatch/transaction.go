package dispatch

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// This file has what the SDKs need to know for the rows of pawl_transactions. Package database explains that table.

// KeyOwner names the data of an application in the rows of pawl_transactions. Two applications with one name have different
// owners, and a restore keeps the owner.
func KeyOwner(s engine.Session) string {
	if prefix := KeyPrefix(s); prefix != "" {
		return prefix
	}
	return s.Origin().Derive("key owner").String()[:ownerLength]
}

// ownerLength keeps the name short, since each run of a method in another language carries it.
const ownerLength = 10

// KeyPrefix returns the text that stands before each key in that table. It is empty outside of tests.
func KeyPrefix(s engine.Session) string {
	if test, ok := s.(interface{ KeyPrefix() string }); ok {
		return test.KeyPrefix()
	}
	return ""
}

// NewKeyPrefix draws the prefix for one run of a test, which is also the owner of its rows. All runs have the same ids, so that a
// schedule repeats, but the rows of their keys stay in the database.
func NewKeyPrefix() string { return "test-" + rand.Text()[:ownerLength] + "-" }

type transactionKey struct{}

// AsTransaction returns the context for an action that commits its key. Its undo gets engine.Undo.OfTransaction.
func AsTransaction(ctx context.Context) context.Context {
	return context.WithValue(ctx, transactionKey{}, true)
}

func isTransaction(ctx context.Context) bool { return ctx.Value(transactionKey{}) != nil }

// Undone returns what the record says of the step that an undo takes back. Committed is true for a transaction that is known to
// have committed. Since is a time for PostgreSQL, before which the step had not begun.
func Undone(u *engine.Undo) (committed bool, since string) {
	if since = "-infinity"; !u.Since.IsZero() { // else an earlier release has recorded the undo
		since = u.Since.UTC().Truncate(time.Microsecond).Format(time.RFC3339Nano)
	}
	return u.OfTransaction && u.HasResult, since
}
