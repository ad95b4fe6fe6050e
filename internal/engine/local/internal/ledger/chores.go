package ledger

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Chores is the queue of the sweep (invariant L2). The sweep alone drops duplicate offers, matches offers with
// questions and counts results, so these decisions cannot race; a session decides only while the sweep is idle.
// A chore stays in the queue until it is done, and may be
// begun again after a crash. Package internal/spec/offer explores these rules.
type Chores struct {
	set, create setter
	first, end  uint64 // the queue has the numbers from first to below end
}

// Range returns the number of the first chore, and the number that the next new chore will get.
func (q *Chores) Range() (first, end uint64) { return q.first, q.end }

// Any reports whether the queue has a chore.
func (q *Chores) Any() bool { return q.first < q.end }

// Add puts a chore at the end of the queue.
func (q *Chores) Add(c *Chore) {
	q.create(mapChores, numberKey(q.end), c.Encode())
	q.end++
}

// Remove removes the first n chores.
func (q *Chores) Remove(n uint64) {
	for end := min(q.first+n, q.end); q.first < end; q.first++ {
		q.set(mapChores, numberKey(q.first), nil)
	}
}

// Chore is an item of the sweep's queue.
type Chore struct {
	Kind ChoreKind
	Slot Slot      // is set for the chores about offers
	Join engine.ID // is set for the chores about a join; for UndoAwaited, and for a RunIsOver that was set aside, it is the run

	// Delegate, Index and Failed describe the delegate of a chore DelegateEnded.
	Delegate engine.ID
	Index    int
	Failed   bool
	// Text is the name of that delegate, or the reason of a chore JoinCanceled.
	Text string
	// Lost is true for a chore JoinCanceled whose delegates have lost a wait for any, so that their run is not canceled itself.
	Lost bool
	// Awaits lists the undos that have to end before a chore DelegateEnded, RunIsOver or UndoAwaited is done: see SetAside.
	Awaits []engine.ID
}

// ChoreKind says why there is a chore. The numbers are stored.
type ChoreKind uint8

// The kinds of chores.
const (
	OfferMade     ChoreKind = 1 // an offer was made, which has the number of this chore
	QuestionWaits ChoreKind = 2 // a step has begun to wait for a question
	ActorPurged   ChoreKind = 3 // the offers of an actor have to go
	DelegateEnded ChoreKind = 4 // a result has to be counted
	JoinChanged   ChoreKind = 5 // a join has begun, or one of its questions has an answer
	JoinCanceled  ChoreKind = 6 // the delegates of a join have to be canceled
	JoinClosed    ChoreKind = 7 // no step waits for a join any longer
	OfferReturned ChoreKind = 8 // an answer that a run has not received is an offer again
	RunEnded      ChoreKind = 9 // the offers of a run have to be reported; those with numbers below Index are from before its cancel
	// RunIsOver follows the end of a run: its requests without a reply fail, and an offer may start the next run. Index is Stored.Moves
	// of the run. If that still holds, all chores that the run has caused are done.
	RunIsOver ChoreKind = 10
	// OfOtherShard has no work. It keeps the number of a chore that a restore has given to another shard.
	OfOtherShard ChoreKind = 11
	// UndoAwaited wakes a run that is suspended until an undo has ended.
	UndoAwaited ChoreKind = 12
	// RequestAwaited wakes the run Join if the request in Awaits, for which the run is suspended, has its outcome.
	RequestAwaited ChoreKind = 13
	// RequestsLeft ends the requests in Awaits that the run of the slot's actor has received, and can no longer reply to.
	RequestsLeft ChoreKind = 14
	// NameRefused ends the unused requests of the slot.
	NameRefused ChoreKind = 15
)

// Encode returns the stored form of the chore.
func (c *Chore) Encode() []byte {
	w := record.NewValue()
	w.ID(c.Join)
	w.Uint(3, uint64(c.Kind))
	w.Actor(4, c.Slot.Actor)
	w.Str(6, c.Slot.Name)
	w.Uint(7, c.Delegate.Hi)
	w.Uint(8, c.Delegate.Lo)
	w.Uint(9, uint64(c.Index))
	w.Flag(10, c.Failed)
	w.Str(11, c.Text)
	if c.Awaits != nil {
		w.Bytes(12, record.PackIDs(c.Awaits))
	}
	w.Flag(13, c.Lost)
	return w.Value()
}

// DecodeChore undoes Chore.Encode.
func DecodeChore(b []byte) (c Chore, err error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&c.Join, d.Field-1)
		case 3:
			c.Kind = ChoreKind(d.Num)
		case 4:
			c.Slot.Actor.Type = string(d.Body)
		case 5:
			c.Slot.Actor.ID = string(d.Body)
		case 6:
			c.Slot.Name = string(d.Body)
		case 7, 8:
			d.ID(&c.Delegate, d.Field-7)
		case 9:
			c.Index = int(d.Num)
		case 10:
			c.Failed = d.Num != 0
		case 11:
			c.Text = string(d.Body)
		case 12:
			c.Awaits = record.UnpackIDs(d.Body)
		case 13:
			c.Lost = d.Num != 0
		}
	}
	return c, d.Err
}

// Chores returns n chores, which must exist, beginning with the chore of a number. It looks each up, since new
// chores are still in memory, and a scan would read the store all the same.
func (r Reader) Chores(first uint64, n int) ([]Chore, error) {
	chores := make([]Chore, n)
	for i := range chores {
		number := first + uint64(i)
		b, err := r.state.Lookup(mapChores, numberKey(number))
		if b == nil {
			return nil, fmt.Errorf("read chore %d: %w", number, cmp.Or(err, record.ErrBad))
		}
		if chores[i], err = DecodeChore(b); err != nil {
			return nil, err
		}
	}
	return chores, nil
}

// SetAside owns the chores that have left the queue in order to wait for undos (Chore.Awaits). An undo may wait for an operator,
// so such a chore must not hold up the queue.
type SetAside struct{ any bool }

// Any reports whether the sweep has ever set a chore aside.
func (s *SetAside) Any() bool { return s.any }

// fieldSetAside is the field of EncodeCounts for SetAside.Any.
const fieldSetAside = 41

// ChoreKey identifies a chore that is set aside, by its fields Join and Delegate.
type ChoreKey struct{ Join, Delegate engine.ID }

// Key returns the key under which the chore is set aside.
func (c *Chore) Key() ChoreKey { return ChoreKey{c.Join, c.Delegate} }

func (k ChoreKey) encode() string { return idKey(k.Join) + idKey(k.Delegate) }

// SetAside stores a chore outside of the queue, in place of another chore with its key.
func (x *Changes) SetAside(c *Chore) {
	x.Set(mapSetAside, c.Key().encode(), c.Encode())
}

// DropSetAside undoes SetAside.
func (x *Changes) DropSetAside(c *Chore) { x.Set(mapSetAside, c.Key().encode(), nil) }

// Requeue moves a chore that was set aside to the end of the queue, where it awaits nothing.
func (x *Changes) Requeue(c Chore) {
	x.DropSetAside(&c)
	c.Awaits = nil
	x.Chore = c.Encode()
}

// ChoreSetAside returns the chore that is set aside under a key, or nil.
func (r Reader) ChoreSetAside(k ChoreKey) (*Chore, error) {
	b, err := r.state.Lookup(mapSetAside, k.encode())
	if b == nil {
		return nil, err
	}
	c, err := DecodeChore(b)
	return &c, err
}

// KeysSetAside yields the keys of all chores that are set aside.
func (r Reader) KeysSetAside(ctx context.Context) iter.Seq2[ChoreKey, error] {
	return each(ctx, r, mapSetAside, "", "", smallPage, func(c engine.Field) (ChoreKey, error) {
		return ChoreKey{firstID(c.Entry), firstID(c.Entry[idSize:])}, nil
	})
}
