package engine

import (
	"context"
	"iter"
)

// Cursor is the place of an invocation in a list, newest first: the record that last
// changed its status, and its number among the invocations that the record has changed.
type Cursor struct {
	At Position
	N  uint32
	// Shards has a place for each shard, as text, if the list is one of a [Sharded] session. At and N are then zero.
	Shards string `cbor:",omitempty"`
}

// IsZero reports whether c is the zero Cursor, which is not a place.
func (c Cursor) IsZero() bool { return c == Cursor{} }

// Behind reports whether c comes after d in a list of one log.
func (c Cursor) Behind(d Cursor) bool { return c.At < d.At || c.At == d.At && c.N < d.N }

// Operator holds the actions of an operator. Each is committed before it returns.
type Operator interface {
	// Invocations lists invocations, newest first. It examines each invocation that exists at its
	// beginning once, wherever that moves meanwhile, and its cost depends on their number. An
	// invocation that changes between two lists becomes the newest, and so may be on no page.
	Invocations(ctx context.Context, q Query) iter.Seq2[Info, error]
	// Invocation returns one invocation, or ErrNotFound if it is unknown or no longer
	// kept.
	Invocation(ctx context.Context, id ID) (Info, error)

	// Cancel ends an invocation with ErrCanceled: at once if it has not begun, or is
	// scheduled or parked; otherwise when its code has returned, and those of its
	// descendants that have never begun are cancelled. A method that rests runs again
	// for that, as if it had waited in memory. Force fences the running attempt
	// and all that is nested in it, so that they have no further effect, and answers
	// the callers at once; each actor stays locked until its code returns. A cancel of
	// an invocation that an operator has already ended changes only, with force, the
	// time of its end.
	Cancel(ctx context.Context, id ID, reason string, force bool) error
	// Answer ends an invocation with an outcome, under the rules of Cancel. It returns
	// ErrNotFound if an operator has already set its outcome.
	Answer(ctx context.Context, id ID, o *Outcome) error
	// Resume puts a parked invocation at the end of the flow. It refuses a call made once that
	// its caller has repeated with new keys for some actions, since both together could do those twice.
	Resume(ctx context.Context, id ID) error
	// ResumeAccepting is Resume with a decision for the next replay of a run. Other invocations ignore the decision.
	ResumeAccepting(ctx context.Context, id ID, a Acceptance) error
	// PlanRedo returns what Redo would do, or the reason for which it would refuse.
	PlanRedo(ctx context.Context, id ID, from string) (*RedoPlan, error)
	// Redo lets the run of a workflow, which waits, is parked or has failed, repeat its steps from the one with a name. Without a name
	// the run is replayed, and continues where it is. Unless digest is empty, Redo refuses a plan with another RedoPlan.Digest.
	Redo(ctx context.Context, id ID, from, digest string) error
	// TryNow makes the next attempt of an invocation due, or the next attempts of its actions. It returns
	// ErrNotFound unless an attempt or an action attempt of its step has failed, and another one is to follow.
	// For a run without a failed action attempt it ends the sleep that is due first.
	TryNow(ctx context.Context, id ID) error
	// Settle ends the doubt of an action of a parked invocation, and resumes that invocation. It renews nothing else. With the zero
	// Settlement it has an invocation that retries an action parked, once no attempt runs any more, and does not wait for that.
	Settle(ctx context.Context, id ID, s Settlement) error
	// Skip drops a parked step and releases the actor that it may hold.
	Skip(ctx context.Context, id ID) error

	// Holders returns the invocations that a cancel by actor is for: the one that holds the actor, or
	// is about to, and those whose next step waits there for an answer. It leaves out undos. It also has the id of a
	// run that an offer is about to start, and a cancel of that id withdraws the offer.
	Holders(ctx context.Context, a Actor) ([]ID, error)

	// Questions returns a page of open questions, by actor and name, and the cursor of the next
	// page; "" if there is none.
	Questions(ctx context.Context, q AskQuery) (page []Ask, next string, err error)
	// Reply answers a question. The first answer counts: for a day, the same one again is no
	// error, and another one is ErrAnswered. It returns ErrNotFound if the question is not
	// open, and the error of Ask.Check.
	Reply(ctx context.Context, question ID, answer []byte) error

	// SetLimit replaces the override of a limit; the zero Override removes it. Code that runs
	// continues.
	SetLimit(ctx context.Context, name string, o Override) error
	// Bar keeps the workers of a release from getting work, or lets them get work again. Work that is in memory there usually leaves at its
	// next wait. Bar returns ErrNotFound unless a worker with that version has hosted actors.
	Bar(ctx context.Context, version string, on bool) error
	// UseRelease makes a release current, and ends its bar. The other releases with one of its types get only the work that needs them.
	// Work moves as after Bar, which also has the same error.
	UseRelease(ctx context.Context, version string) error
	// PauseReminder stops the firings of a reminder, or lets them continue. One that repeats does not
	// make up for those of the pause. It returns ErrNotFound if there is no such reminder.
	PauseReminder(ctx context.Context, a Actor, name string, on bool) error

	// Pause prevents that requests begin on the actor until Unpause. Both are durable.
	Pause(ctx context.Context, a Actor) error
	Unpause(ctx context.Context, a Actor) error
	// Purge deletes the actor's state and reminders, and cancels all its invocations
	// that have not ended, including scheduled and parked ones. It returns an error
	// while the actor has running code, or an attempt there waits for a callee, unless
	// that was canceled by force. Code canceled by force keeps the actor locked until it
	// returns or its worker fails. A pause remains.
	Purge(ctx context.Context, a Actor) error
	// Write changes recorded state from outside, in one record. A live instance is
	// dropped, even if writes is empty.
	Write(ctx context.Context, a Actor, writes []Write) error

	// Actors lists the actors of a type that have state or pending requests, in byte
	// order of their ids, starting at from.
	Actors(ctx context.Context, typ, from string, limit int) ([]Actor, error)
	// Find reads a page of an index. The page shows the committed state of one moment after the
	// call. Find returns ErrNotFound if no index serves the search, ErrUnavailable while it is being
	// built, and ErrBadPayload for a value that is no scalar, a foreign cursor or a field that the type lacks.
	Find(ctx context.Context, s Search) (Hits, error)
	// Maps lists the names of an actor's maps that have recorded entries, in byte
	// order.
	Maps(ctx context.Context, a Actor) ([]string, error)
	// Types lists the names of all actor types that are hosted, have state, or are
	// requested.
	Types(ctx context.Context) ([]string, error)
	// Tail returns a reader of events, from the first record at or after a position: 0
	// is the oldest that is kept, Session.Last()+1 the next one. It returns ErrNotFound
	// if the record is no longer kept, or is newer than any. The reader waits for
	// records to be committed. Each shard of a [Sharded] session has its own tail.
	Tail(ctx context.Context, from Position, f EventFilter) (Tail, error)
	// Ready returns nil if the engine can record: it has written a record that changes
	// nothing within the last quarter of a second. Otherwise it returns the reason. It
	// takes at most a second, and frequent calls cost little.
	Ready(ctx context.Context) error
	// Report answers an inquiry with the JSON of a type of package internal/report. The engine
	// computes it next to its data. It may reflect records that are not committed yet.
	Report(ctx context.Context, q Inquiry) ([]byte, error)
	// Stats returns counts.
	Stats(ctx context.Context) (Stats, error)
}

// Stats holds counts at one moment.
type Stats struct {
	InFlow, Scheduled, Parked, Reminders int
	Questions                            int // that are open
	Paused                               []Actor
	Last, Committed                      Position
	Epoch                                uint64
	JournalBytes, Records                int64
	Durability                           string
	Encrypted                            bool           // the engine encrypts what it gives to other systems
	Live                                 map[uint64]int // actors placed at the member of each session
	Relayed                              []uint64       // the sessions that reach the engine through its database, in order
	Findings                             []Finding      // conditions of the engine that need an operator
}
