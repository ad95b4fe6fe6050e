package engine

import (
	"context"
	"time"
)

// Erasure is the result of [Erase].
type Erasure struct {
	Invocations int `json:"invocations"` // that were erased with the actor
	// FilesBy is the time by which a running engine has removed the data from its files, on all hosts. It is zero if
	// another system has the files, which keeps them as long as the journal and the history.
	FilesBy time.Time `json:"files_by,omitzero"`
}

// Erase purges an actor, as [Operator.Purge] does, and removes the invocations that have had a step on it
// from all lists, histories, events and later backups. Their ids stay known for as long as they would have, so
// a request with an old key does not run again: it ends with ErrNotFound. A call that has failed can be repeated.
func Erase(ctx context.Context, op Operator, a Actor) (Erasure, error) {
	if err := a.Check(); err != nil {
		return Erasure{}, &Error{Code: ErrBadMethod, Err: err}
	}
	return Inquire[Erasure](ctx, op, Inquiry{Subject: SubjectErasure, Query: Query{Type: a.Type}, Actors: [][]byte{[]byte(a.ID)}})
}
