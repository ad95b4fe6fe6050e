package ledger

import (
	"encoding/binary"
	"hash/fnv"
	"iter"
	"maps"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Backlog owns the work that was moved out of memory since there was too much: tells that cannot begin soon, delayed
// tells, and reminders. Each tell is in Stored too. The row of a queued tell is here, so that the rows of one actor
// lie side by side, and Stored only points to it.
type Backlog struct {
	Queued    Tells // are the tells that wait for their turn
	Delayed   Tells // are the tells that wait for their time
	Reminders int   // counts the reminders
	// NextTimer is a time before which no delayed tell and no reminder is due, in Unix nanoseconds; 0 if there is none.
	NextTimer int64
	// Clock is the latest time at which a timer has left memory, in Unix nanoseconds. It shows that the clock was set back.
	Clock int64

	set   setter
	types map[string]int // counts the queued tells by the type of their actor
	lines *lineCounts    // counts the queued tells by actor; nil until a tell is queued
	// long counts the queued tells of the actors that have many. It never counts too many, and misses at most 0.01 % of all.
	long map[engine.Actor]int
}

// Tells counts tells.
type Tells struct {
	Count int
	Bytes int // is the size of their arguments
}

func (t *Tells) add(r *engine.Request, by int) {
	t.Count += by
	t.Bytes += by * len(r.Payload)
}

// queuedMark begins the pointer that Stored has in place of the row of a queued tell. No row begins with this byte.
const queuedMark = "\x00"

func queuedKey(a engine.Actor, place uint64) string { return actorKey(a) + numberKey(place) }

// AddQueued takes over the row of a tell that was just added to Stored. Place orders the tells of an actor.
func (b *Backlog) AddQueued(r *engine.Request, place uint64, row []byte) {
	b.countQueued(r, 1)
	key := queuedKey(r.Actor, place)
	b.set(mapQueued, key, row)
	b.set(mapStored, idKey(r.ID), []byte(queuedMark+key))
}

// RemoveQueued undoes AddQueued.
func (b *Backlog) RemoveQueued(r *engine.Request, place uint64) {
	b.countQueued(r, -1)
	b.set(mapQueued, queuedKey(r.Actor, place), nil)
}

// AddDelayed lists a delayed tell, whose row is in Stored.
func (b *Backlog) AddDelayed(r *engine.Request) {
	b.Delayed.add(r, 1)
	b.set(mapDelayed, actorKey(r.Actor)+idKey(r.ID), []byte(idKey(r.ID)))
	b.set(mapTimers, timeKey(r.NotBefore)+idKey(r.ID), []byte(mapDelayed))
}

// RemoveDelayed undoes AddDelayed.
func (b *Backlog) RemoveDelayed(r *engine.Request) {
	b.Delayed.add(r, -1)
	b.set(mapDelayed, actorKey(r.Actor)+idKey(r.ID), nil)
	b.set(mapTimers, timeKey(r.NotBefore)+idKey(r.ID), nil)
}

// ReminderKey names a reminder of the backlog.
type ReminderKey string

// KeyOfReminder returns the key of an actor's reminder.
func KeyOfReminder(a engine.Actor, name string) ReminderKey { return ReminderKey(actorKey(a) + name) }

// AddReminder stores the row of a reminder that is due at a time.
func (b *Backlog) AddReminder(k ReminderKey, when time.Time, row []byte) {
	b.Reminders++
	b.set(mapReminders, string(k), append([]byte{}, row...))
	b.set(mapTimers, timeKey(when)+string(k), []byte(mapReminders))
}

// RemoveReminder undoes AddReminder.
func (b *Backlog) RemoveReminder(k ReminderKey, when time.Time) {
	b.Reminders--
	b.set(mapReminders, string(k), nil)
	b.set(mapTimers, timeKey(when)+string(k), nil)
}

// Types yields the types of the actors that have queued tells.
func (b *Backlog) Types() iter.Seq[string] { return maps.Keys(b.types) }

// AtMost returns an upper bound of the number of an actor's queued tells.
func (b *Backlog) AtMost(a engine.Actor) int {
	if b.types[a.Type] == 0 {
		return 0
	}
	x, y := b.lines.of(a)
	return int(min(*x, *y))
}

// AtLeast returns a lower bound of the number of an actor's queued tells. It is close for an actor that has many.
func (b *Backlog) AtLeast(a engine.Actor) int { return b.long[a] }

// lineCounts counts the queued tells by actor in a fixed space, as a count-min sketch. It may
// count too many for an actor, and never too few. Its hash is part of the format.
type lineCounts [2][1 << 15]uint32

func (c *lineCounts) of(a engine.Actor) (x, y *uint32) {
	h := fnv.New64a()
	_, _ = h.Write([]byte(actorKey(a))) // it never fails
	n := h.Sum64() * 0x9e3779b97f4a7c15
	return &c[0][n>>49], &c[1][n>>34&(1<<15-1)]
}

// countQueued counts a queued tell that is added (by = 1) or removed (by = -1).
func (b *Backlog) countQueued(r *engine.Request, by int) {
	a := r.Actor
	b.Queued.add(r, by)
	if b.lines == nil {
		b.lines, b.types, b.long = &lineCounts{}, map[string]int{}, map[engine.Actor]int{}
	}
	x, y := b.lines.of(a)
	*x, *y = *x+uint32(by), *y+uint32(by)
	b.types[a.Type] += by
	if b.types[a.Type] == 0 {
		delete(b.types, a.Type)
	}
	// An actor enters long when the sketch has more for it than the other actors explain, so long stays small.
	n, counted := b.long[a]
	switch most := b.AtMost(a); {
	case counted && n+by == 0:
		delete(b.long, a)
	case counted, by > 0 && most > 3*(b.Queued.Count-most)/len(b.lines[0]):
		b.long[a] = n + by
	}
}

// Encode returns the counts of the backlog, or nil if it is empty. The newest place of the flow is stored with them, since
// the rows in memory may not have it.
func (b *Backlog) Encode(places uint64) []byte {
	if b.Queued.Count+b.Delayed.Count+b.Reminders == 0 {
		return nil
	}
	w := &record.Encoder{}
	for i, n := range []int{b.Queued.Count, b.Delayed.Count, b.Queued.Bytes, b.Delayed.Bytes, b.Reminders} {
		w.Uint(protowire.Number(1+i), uint64(n))
	}
	w.Uint(6, uint64(b.NextTimer))
	w.Uint(7, uint64(b.Clock))
	w.Uint(8, places)
	for typ, n := range b.types {
		w.Bytes(9, append(binary.AppendUvarint(nil, uint64(n)), typ...))
	}
	for a, n := range b.long {
		at := w.Open(12)
		w.Actor(1, a)
		w.Uint(3, uint64(n))
		w.Shut(at)
	}
	for i := 0; i < len(lineCounts{}) && len(b.types) > 0; i++ {
		var counts []byte
		for _, n := range &b.lines[i] {
			counts = binary.AppendUvarint(counts, uint64(n))
		}
		w.Bytes(protowire.Number(10+i), counts)
	}
	return w.Buf
}

// Decode undoes Encode.
func (b *Backlog) Decode(row []byte) (places uint64, _ error) {
	b.lines, b.types, b.long = &lineCounts{}, map[string]int{}, map[engine.Actor]int{}
	counts := []*int{&b.Queued.Count, &b.Delayed.Count, &b.Queued.Bytes, &b.Delayed.Bytes, &b.Reminders}
	d := record.Decoder{Rest: row}
	for d.Next() {
		switch d.Field {
		case 1, 2, 3, 4, 5:
			*counts[d.Field-1] = int(d.Num)
		case 6:
			b.NextTimer = int64(d.Num)
		case 7:
			b.Clock = int64(d.Num)
		case 8:
			places = d.Num
		case 9:
			n, size := binary.Uvarint(d.Body)
			if size <= 0 {
				return 0, record.ErrBad
			}
			b.types[string(d.Body[size:])] = int(n)
		case 12:
			x, err := record.DecodeActorOp(d.Body)
			b.long[x.Actor], d.Err = int(x.Nums[3]), err
		case 10, 11:
			for i, rest := 0, d.Body; i < len(b.lines[0]); i++ {
				n, size := binary.Uvarint(rest)
				if size <= 0 {
					return 0, record.ErrBad
				}
				b.lines[d.Field-10][i], rest = uint32(n), rest[size:]
			}
		}
	}
	return places, d.Err
}
