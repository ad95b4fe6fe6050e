package ledger

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A damaged file makes some entries unreadable (decision 237). This file has what lets all other work continue.

// IsUnreadable reports whether an error belongs to one entry, and will come again until an operator acts.
func IsUnreadable(err error) bool {
	_, isMarked := errors.AsType[interface {
		error
		Unreadable()
	}](err)
	return isMarked || errors.Is(err, record.ErrBad)
}

// Unreadable is an error for which IsUnreadable is true.
type Unreadable string

func (u Unreadable) Error() string { return string(u) }

// Unreadable marks the error.
func (Unreadable) Unreadable() {}

// Subject is the actor or the join of a chore. The chores of one subject are done in their order.
type Subject string

// SubjectOf returns the subject of the chores about an actor.
func SubjectOf(a engine.Actor) Subject { return Subject("a" + actorKey(a)) }

// SubjectOfJoin returns the subject of the chores about a join.
func SubjectOfJoin(join engine.ID) Subject { return Subject("j" + idKey(join)) }

// Subject returns the subject of the chore.
func (c *Chore) Subject() Subject {
	if c.Slot.Actor != (engine.Actor{}) {
		return SubjectOf(c.Slot.Actor)
	}
	return SubjectOfJoin(c.Join)
}

// StuckChore is a chore that has left the queue, since it or an earlier chore of its subject needs an unreadable entry. It keeps its
// number, which is also that of its offer.
type StuckChore struct {
	Chore
	Number uint64
}

func (c *StuckChore) key() string { return string(c.Subject()) + numberKey(c.Number) }

// AddStuck stores a stuck chore.
func (x *Changes) AddStuck(c *StuckChore) { x.Set(mapStuck, c.key(), c.Encode()) }

// RemoveStuck undoes AddStuck.
func (x *Changes) RemoveStuck(c *StuckChore) { x.Set(mapStuck, c.key(), nil) }

// StuckChores yields the stuck chores of a subject in their order. For the empty subject it yields all.
func (r Reader) StuckChores(of Subject) iter.Seq2[*StuckChore, error] {
	return each(context.Background(), r, mapStuck, string(of), "", smallPage, func(c engine.Field) (*StuckChore, error) {
		chore, err := DecodeChore(c.Value)
		return &StuckChore{chore, lastNumber(c.Entry)}, err
	})
}

func ownerOfStuck(e record.Entry) (Owner, error) {
	c, err := DecodeChore(e.Value)
	return Owner{Actor: c.Slot.Actor, ID: c.Join}, err
}

// Lost says which data of a run an unreadable entry had. A lower value is a graver loss.
type Lost uint8

// The entries that can be in a blob file.
const (
	LostOpenRun Lost = iota
	LostChunk
	LostResult
	LostSteps
)

// LostWith returns the run of an entry that can be in a blob file, and the data that the entry has.
func LostWith(entry engine.Key) (engine.ID, Lost) {
	switch id := firstID(entry.Entry); entry.Field {
	case ChunksMap:
		return engine.ID{}, LostChunk
	case mapEndedRuns:
		return id, LostResult
	case mapEndedRows:
		return id, LostSteps
	default:
		return id, LostOpenRun
	}
}

// Of describes the loss for a person.
func (l Lost) Of(run string) string {
	if l == LostChunk {
		return "parts of large values, at which the work that reads them parks"
	}
	return [...]string{LostOpenRun: "the record of the open run ", LostResult: "the result of ", LostSteps: "the steps of the ended run "}[l] + run
}

var (
	errResultLost = Unreadable("the result of the run was in a damaged file when the backup was made")
	// lostResult is the outcome in the entry of WithoutResult.
	lostResult = &engine.Outcome{Failure: engine.Fail(engine.ErrNotFound, string(errResultLost))}
)

// WithoutResult returns the entry that a backup has for an ended run whose result is unreadable. The run keeps its id, so that it is
// not repeated. Without a head, the entry has only the id and the time of the lapse, like that of an erased run.
func WithoutResult(id engine.ID, head []byte, lapses time.Time) (_ []byte, err error) {
	x := &EndedRun{
		Request: &engine.Request{Frame: engine.Frame{ID: id}, Step: 1, Keyed: true, Method: engine.WorkflowMethod},
		Ending:  record.Ending{ID: id, Step: 1, Ended: lapses},
	}
	if head != nil {
		if x, err = decodeEndedRun(id, head); err != nil {
			return nil, err
		}
	}
	x.Outcome, x.isResultLost = lostResult, true
	return x.encode(), nil
}
