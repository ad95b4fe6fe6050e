package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// An op never reads the ledger. If its effect depends on the ledger, it adds a chore to a queue there, which the
// sweep does in order (engine_chores.go). The sweep alone drops duplicates, matches offers and counts answers, so
// these cannot race. A chore stays in the queue until it is done, and may be begun again after a crash. Package
// spec/offer explores these rules.

// chore is an item of the sweep's queue.
type chore struct {
	kind choreKind
	slot slot      // of a chore about offers
	join engine.ID // of a chore about a join

	// Of delegateEnded.
	delegate engine.ID
	index    int
	failed   bool
	text     string // the delegate's name; of joinStopped, the reason
}

// choreKind says why there is a chore. The numbers are stored.
type choreKind uint8

const (
	offerMade     choreKind = 1 // the offer has the number of its chore
	questionWaits choreKind = 2
	actorPurged   choreKind = 3
	delegateEnded choreKind = 4
	joinChanged   choreKind = 5 // it has begun, or a question of it has its answer
	joinStopped   choreKind = 6
	joinClosed    choreKind = 7
)

func (c *chore) encode() []byte {
	var w record.Encoder
	w.ID(c.join)
	w.Uint(3, uint64(c.kind))
	w.Actor(4, c.slot.actor)
	w.Str(6, c.slot.name)
	w.Uint(7, c.delegate.Hi)
	w.Uint(8, c.delegate.Lo)
	w.Uint(9, uint64(c.index))
	w.Flag(10, c.failed)
	w.Str(11, c.text)
	return w.Buf
}

func decodeChore(b []byte) (c chore, err error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&c.join, d.Field-1)
		case 3:
			c.kind = choreKind(d.Num)
		case 4:
			c.slot.actor.Type = string(d.Body)
		case 5:
			c.slot.actor.ID = string(d.Body)
		case 6:
			c.slot.name = string(d.Body)
		case 7, 8:
			d.ID(&c.delegate, d.Field-7)
		case 9:
			c.index = int(d.Num)
		case 10:
			c.failed = d.Num != 0
		case 11:
			c.text = string(d.Body)
		}
	}
	return c, d.Err
}

// addChore puts a chore at the end of the queue.
func (f *flow) addChore(c chore) {
	switch c.kind {
	case joinStopped:
		f.stopDelegates(c.join, c.text)
	case joinClosed:
		f.stopDelegates(c.join, unwantedReason)
	}
	q := &f.questions
	f.book(mapChores, numberKey(q.chores), c.encode())
	if q.chores++; !q.sweeping {
		f.alarm()
	}
}

// hasChores reports whether the sweep has work that waits for no time.
func (q *questions) hasChores() bool { return q.done < q.chores || len(q.nudged) > 0 }

// booked applies the op booked.
func (f *flow) booked(x *record.BookedOp) {
	q := &f.questions
	for _, e := range x.Entries {
		f.book(e.Map, e.Key, e.Value)
		switch {
		case e.Map == mapOffers:
			q.offers--
		case e.Map == mapDelegates && len(e.Key) == idKeySize:
			delete(q.stopped, keyID(e.Key))
		}
	}
	if x.Chore != nil {
		c, _ := decodeChore(x.Chore) // the sweep reports a chore that has no kind
		f.addChore(c)
	}
	for end := min(q.done+x.Done, q.chores); q.done < end; q.done++ {
		f.book(mapChores, numberKey(q.done), nil)
	}
}

func (f *flow) replayBooked(b []byte) error {
	var x record.BookedOp
	err := x.Decode(b)
	if err == nil {
		f.booked(&x)
	}
	return err
}
