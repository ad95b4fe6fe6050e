package ledger

import (
	"context"
	"iter"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Due owns the times at which the sweep has to act: on questions that expire, on answers and offers that lapse, on
// deadlines and cancels, and on the runs of workflows.
type Due struct {
	set, create setter
	wake        func()
	// These times are in Unix nanoseconds, and 0 stands for none.
	next      int64 // no entry is earlier, but for those that a pass has skipped
	skipped   int64 // none of those is earlier
	added     int64 // is the earliest time that was added since the pass began
	postponed int64 // is the earliest time of an entry that has failed, and waits for its next attempt
}

const (
	// dueCancel begins the value of a deadline or a cancel. The reason follows.
	dueCancel = "x"
	// beforeEntry separates the map from the key in the value of an offer.
	beforeEntry = "\x00"
	// beforeType begins a value that names an actor type. The type follows as a part of a key, and then the value proper.
	beforeType = "\x01"
)

func withType(typ, value string) string {
	return string(keys.AppendPart([]byte(beforeType), typ)) + value
}

// DueKey is the place of an entry in Due. Keys sort by time.
type DueKey string

// Time returns the time of the entry in Unix nanoseconds.
func (k DueKey) Time() int64 { return int64(firstNumber(string(k))) }

func dueKey(t time.Time, id engine.ID) string { return timeKey(t) + idKey(id) }

// Next returns a time before which nothing is due, in Unix nanoseconds, or 0 if nothing will be due.
func (d *Due) Next() int64 { return Sooner(Sooner(d.next, d.skipped), d.postponed) }

// NextPass is Next without the entries that a pass of the sweep has skipped.
func (d *Due) NextPass() int64 { return d.next }

// EarliestAdded returns the earliest time that was added since the last pass began, or 0.
func (d *Due) EarliestAdded() int64 { return d.added }

// SetSkipped takes the time of the earliest skipped entry, or 0.
func (d *Due) SetSkipped(first int64) { d.skipped = first }

// Postpone notes an entry that stays although a pass has reached it, so that Resume and the next opening find the entry again.
func (d *Due) Postpone(e *DueEntry) { d.postponed = Sooner(d.postponed, e.Key.Time()) }

// Resume makes the sweep look at the postponed entries again.
func (d *Due) Resume() {
	if d.postponed != 0 {
		d.LookAgain(time.Unix(0, d.postponed))
		d.postponed = 0
	}
}

// AddCancel has the sweep cancel an invocation at a time. Its type may be empty.
func (d *Due) AddCancel(t time.Time, invocation engine.ID, typ, reason string) {
	d.add(t, invocation, withType(typ, dueCancel+reason))
}

// Remove removes the entry with a time and an id.
func (d *Due) Remove(t time.Time, id engine.ID) { d.set(mapDue, dueKey(t, id), nil) }

func (d *Due) add(t time.Time, id engine.ID, value string) {
	d.set(mapDue, dueKey(t, id), []byte(value))
	d.LookAgain(t)
}

// addNew is add for an entry that does not exist, and is mostly removed long before its time.
func (d *Due) addNew(t time.Time, id engine.ID, value string) {
	d.create(mapDue, dueKey(t, id), []byte(value))
	d.LookAgain(t)
}

// LookAgain makes the sweep look at the entries from a time on, also at those that it has passed over.
func (d *Due) LookAgain(t time.Time) {
	if added := Sooner(d.added, record.Nanos(t)); added != d.added { // the agenda may rest beyond next, but not beyond added
		d.added, d.next = added, Sooner(d.next, added)
		d.wake()
	}
}

// BeginPass returns the key from which a pass of the sweep has to read.
func (d *Due) BeginPass() DueKey {
	d.added = 0
	return DueKey(numberKey(uint64(d.next)))
}

// EndPass takes the time of the first entry that the pass has not reached, or 0.
func (d *Due) EndPass(next int64) { d.next = Sooner(next, d.added) }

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
	BatchIsDue                     // the batch of the question ID may be complete
	ReplyLapses                    // the outcome of the request ID is forgotten
	DepartureLapses                // the key of the Departure ID may have lapsed
	IDLapses                       // the counter of the run ID is deleted, if it still has the Generation
	KeysLapse                      // some ended keys are removed: see DueEntry.KeysFrom
)

// DueEntry is an entry of Due.
type DueEntry struct {
	Key    DueKey
	Type   string // of the actor, for a wake, an expiry or a deadline since format 43
	When   time.Time
	Kind   DueKind
	ID     engine.ID
	Reason string
	Held   bool // the run that wakes is a held start

	Generation uint64

	field, entry string // name the offer or the key that lapses
}

// Due yields the entries of Due from a time in Unix nanoseconds on, the earliest first.
func (r Reader) Due(from int64) iter.Seq2[*DueEntry, error] {
	return r.DueFrom(DueKey(numberKey(uint64(from))))
}

// DueFrom is Due from a key on.
func (r Reader) DueFrom(from DueKey) iter.Seq2[*DueEntry, error] {
	return each(context.Background(), r, mapDue, "", string(from), smallPage, decodeDue)
}

func decodeDue(c engine.Field) (*DueEntry, error) {
	if len(c.Entry) != numberSize+idSize {
		return nil, record.ErrBad
	}
	e, value := &DueEntry{Key: DueKey(c.Entry), When: firstTime(c.Entry), ID: firstID(c.Entry[numberSize:])}, string(c.Value)
	if strings.HasPrefix(value, beforeType) {
		typ, rest, ok := keys.CutPart(c.Value[len(beforeType):])
		if !ok {
			return nil, record.ErrBad
		}
		e.Type, value = typ, string(rest)
	}
	e.field, e.entry, _ = strings.Cut(value, beforeEntry)
	switch {
	case value == mapOpen:
		e.Kind = QuestionExpires
	case value == dueWake, value == dueBegin:
		e.Kind, e.ID, e.Held = RunWakes, wakeID(e.ID), value == dueBegin
	case strings.HasPrefix(value, dueID) && len(value) == len(dueID)+numberSize:
		e.Kind, e.ID, e.Generation = IDLapses, forgetID(e.ID), lastNumber(value)
	case value == dueBatch:
		e.Kind, e.ID = BatchIsDue, wakeID(e.ID)
	case value == mapRequests:
		e.Kind = ReplyLapses
	case e.field == mapEndedKeys && (e.entry == "" || len(e.entry) == numberSize+idSize):
		e.Kind = KeysLapse
	case value == mapDeparted:
		e.Kind = DepartureLapses
	case value == dueLapse:
		e.Kind, e.ID = RunLapses, lapseID(e.ID)
	case strings.HasPrefix(value, dueCancel):
		e.Kind, e.Reason = CancelIsDue, value[len(dueCancel):]
	case e.field == mapOffers, e.field == mapOfferKeys:
		e.Kind = OfferLapses
	}
	return e, nil
}
