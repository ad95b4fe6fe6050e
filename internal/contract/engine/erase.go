package engine

import (
	"context"
	"errors"
	"time"
)

// Erasure is the result of [Erase].
type Erasure struct {
	Invocations int `json:"invocations"` // that were erased
	// FilesBy is the time by which a running engine has removed the data from its files, on all hosts. It is zero if
	// another system has the files, which keeps them as long as the journal and the history.
	FilesBy time.Time `json:"files_by,omitzero"`
}

// Remain is something to erase: an actor with all its invocations, one run of an id, or another invocation.
type Remain struct {
	ID   ID     `json:",omitzero"` // zero for an actor
	Type string `json:",omitempty"`
	// Name is the id of the actor or of the run. It is bytes, since JSON would change an id that is not UTF-8.
	Name []byte `json:",omitempty"`

	// The runs of an id share their ID, and may belong to different people. From and To bound the records of this one. To is 0 for the last.
	From, To Position `json:",omitzero"`
	// Token is the Request.StartToken, which shows whether the last run is still the last.
	Token uint64 `json:",omitzero"`
	// SharesID is true if another run of the id stays. Keys then has the keys of this run's actions.
	SharesID bool `json:",omitzero"`
	Keys     []ID `json:",omitempty"`

	Shard int `json:",omitzero"` // that has found it
}

// Actor returns the actor or the run.
func (r *Remain) Actor() Actor { return Actor{Type: r.Type, ID: string(r.Name)} }

// IsActor reports whether r stands for an actor with all its invocations.
func (r *Remain) IsActor() bool { return r.ID.IsZero() }

// IsLastRun reports whether r is the last run of its id, whose erasure purges the actor of that id.
func (r *Remain) IsLastRun() bool { return !r.IsActor() && r.Name != nil && r.To == 0 }

// Remains is the result of [FindRemains].
type Remains struct {
	// Items has the selected runs, and their children, calls and undos at any depth. Each stands behind the one that has led to it.
	Items []Remain
	// OfActors has the other ended invocations that have had a step on a named actor.
	OfActors []Remain
	// Open has the IDs of the Items that have not ended, in their order.
	Open []ID
	// Busy has the named actors with an open invocation, except those of runs.
	Busy []Remain
}

// FindRemains finds the runs that have all of some labels, if there are any, and the runs and invocations of some actors.
// It reads the whole history if it has labels.
func FindRemains(ctx context.Context, op Operator, labels Labels, actors []Actor) (Remains, error) {
	return Inquire[Remains](ctx, op, Inquiry{Subject: SubjectRemains, Query: Query{Labels: labels}, Remains: remainsOf(actors)})
}

func remainsOf(actors []Actor) (list []Remain) {
	for _, a := range actors {
		list = append(list, Remain{Type: a.Type, Name: []byte(a.ID)})
	}
	return list
}

// Erase purges actors, as [Operator.Purge] does, and removes the invocations that have had a step on them
// from all lists, histories, events and later backups. Their ids stay known for as long as they would have, so
// a request with an old key does not run again: it ends with ErrNotFound. A call that has failed can be repeated.
func Erase(ctx context.Context, op Operator, actors ...Actor) (Erasure, error) {
	return EraseRemains(ctx, op, remainsOf(actors))
}

// EraseRemains is [Erase] for the Items of [Remains], which must have ended. It erases the last item first, so after a crash
// FindRemains finds all that is left. It returns an error if the id of a last run has had a new run since.
func EraseRemains(ctx context.Context, op Operator, list []Remain) (Erasure, error) {
	return Inquire[Erasure](ctx, op, Inquiry{Subject: SubjectErasure, Remains: list})
}

// ToErase returns the checked objects of SubjectErasure. A worker of protocol 6 names one actor by Query.Type and Actors.
func (q *Inquiry) ToErase() ([]Remain, error) {
	list := q.Remains
	for _, id := range q.Actors {
		list = append(list, Remain{Type: q.Query.Type, Name: id})
	}
	if len(list) == 0 {
		return nil, &Error{Code: ErrBadMethod, Err: errors.New("an erasure needs an actor or an invocation")}
	}
	for i := range list {
		if err := list[i].Actor().Check(); err != nil && (list[i].IsActor() || list[i].IsLastRun()) {
			return nil, &Error{Code: ErrBadMethod, Err: err}
		}
	}
	return list, nil
}

// NamedActors returns the actors of SubjectRemains.
func (q *Inquiry) NamedActors() (actors []Actor) {
	for i := range q.Remains {
		actors = append(actors, q.Remains[i].Actor())
	}
	return actors
}
