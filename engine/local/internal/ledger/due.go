package ledger

import (
	"context"
	"iter"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Due owns the times at which the sweep has to act: on questions that expire, on answers and offers that lapse, on
// deadlines and cancels, and on the runs of workflows.
type Due struct {
	set   setter
	wake  func()
	next  int64 // no entry is earlier, in Unix nanoseconds; 0 if there is no entry
	added int64 // is the earliest time that was added since the sweep began; it is not saved
}

const (
	// dueCancel begins the value of a deadline or a cancel. The reason follows.
	dueCancel = "x"
	// beforeEntry separates the map from the key in the value of an offer.
	beforeEntry = "\x00"
)

func dueKey(t time.Time, id engine.ID) string { return timeKey(t) + idKey(id) }

// Next returns a time before which nothing is due, in Unix nanoseconds, or 0 if nothing will be due.
func (d *Due) Next() int64 { return d.next }

// AddCancel has the sweep cancel an invocation at a time.
func (d *Due) AddCancel(t time.Time, invocation engine.ID, reason string) {
	d.add(t, invocation, dueCancel+reason)
}

// Remove removes the entry with a time and an id.
func (d *Due) Remove(t time.Time, id engine.ID) { d.set(mapDue, dueKey(t, id), nil) }

func (d *Due) add(t time.Time, id engine.ID, value string) {
	d.set(mapDue, dueKey(t, id), []byte(value))
	d.LookAgain(t)
}

// LookAgain makes the sweep look at the entries from a time on, also at those that it has passed over.
func (d *Due) LookAgain(t time.Time) {
	d.added = Sooner(d.added, record.Nanos(t))
	if next := Sooner(d.next, record.Nanos(t)); next != d.next {
		d.next = next
		d.wake()
	}
}

// BeginSweep returns the time from which a sweep has to read.
func (d *Due) BeginSweep() (from int64) {
	d.added = 0
	return d.next
}

// EndSweep takes the time of the first entry that the sweep has left, or 0.
func (d *Due) EndSweep(next int64) { d.next = Sooner(next, d.added) }

// DueKind says what happens at the time of an entry.
type DueKind uint8

// The kinds of entries of Due.
const (
	AnswerLapses    DueKind = iota // the digest of the answer to the question ID is forgotten
	QuestionExpires                // the question ID expires
	CancelIsDue                    // the invocation ID is canceled for the Reason
	OfferLapses                    // an offer or its key is removed: see Reader.Lapse
	RunWakes                       // the suspended run ID wakes
	RunLapses                      // the id of the ended run ID becomes free
)

// DueEntry is an entry of Due.
type DueEntry struct {
	When   time.Time
	Kind   DueKind
	ID     engine.ID
	Reason string

	cell, entry string // name the offer or the key that lapses
}

// Due yields the entries of Due from a time in Unix nanoseconds on, the earliest first.
func (r Reader) Due(from int64) iter.Seq2[*DueEntry, error] {
	return each(context.Background(), r, mapDue, "", numberKey(uint64(from)), smallPage, decodeDue)
}

func decodeDue(c engine.Cell) (*DueEntry, error) {
	if len(c.Entry) != numberSize+idSize {
		return nil, record.ErrBad
	}
	e, value := &DueEntry{When: firstTime(c.Entry), ID: firstID(c.Entry[numberSize:])}, string(c.Value)
	e.cell, e.entry, _ = strings.Cut(value, beforeEntry)
	switch {
	case value == mapOpen:
		e.Kind = QuestionExpires
	case value == dueWake:
		e.Kind, e.ID = RunWakes, wakeID(e.ID)
	case value == dueLapse:
		e.Kind, e.ID = RunLapses, lapseID(e.ID)
	case strings.HasPrefix(value, dueCancel):
		e.Kind, e.Reason = CancelIsDue, value[len(dueCancel):]
	case e.cell == mapOffers, e.cell == mapOfferKeys:
		e.Kind = OfferLapses
	}
	return e, nil
}
