package ledger

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Actor is the hidden actor whose state is the ledger.
var Actor = engine.Actor{Type: "\x00questions", ID: "all"}

// Ledger writes the entries and keeps their counts. The engine's mutex guards it.
type Ledger struct {
	Questions Questions
	Offers    Offers
	Requests  Requests
	Joins     Joins
	Stored    Stored
	Failed    Failed
	Runs      Runs
	Eras      Eras
	Workflows Workflows
	Backlog   Backlog
	Due       Due
	Chores    Chores
	Parcels   Parcels
	Moved     *Moved

	EndedKeys  EndedKeys
	Departures Departures
	SetAside   SetAside
	Tickets    Tickets

	// OnErasure is called with each mark that a record sets, unless it is nil.
	OnErasure func(Erasure)

	set setter
}

// setter sets an entry of a map. A nil value removes the entry.
type setter func(field, key string, value []byte)

// New returns an empty ledger. Set writes an entry of a map of [Actor], or removes the entry if the value is nil.
// Create writes an entry that does not exist, and is likely to be removed soon. Wake is called when Due.Next has become earlier.
func New(set, create func(field, key string, value []byte), wake func()) *Ledger {
	moved := &Moved{}
	set = moved.noting(set)
	l := &Ledger{Moved: moved, set: set, Due: Due{set: set, create: create, wake: wake}, Chores: Chores{set: set, create: create}}
	l.Questions = Questions{set: set, create: create, due: &l.Due}
	l.Offers = Offers{create: create, due: &l.Due, chores: &l.Chores}
	l.Stored = Stored{set: set, moves: map[uint16]uint32{}}
	l.Joins, l.Failed, l.Runs, l.Backlog = Joins{set: set}, Failed{set: set}, Runs{set: set}, Backlog{set: set}
	l.Workflows = Workflows{set: set, due: &l.Due, stored: &l.Stored}
	l.EndedKeys = EndedKeys{set: set, due: &l.Due}
	l.Parcels, l.Tickets = Parcels{set: set, create: create}, Tickets{set: set}
	l.Eras = Eras{numbers: map[string]uint64{}}
	return l
}

// Changes are changes of the ledger on which the sweep has decided. They take effect as an op of a record.
type Changes struct{ record.BookedOp }

// TakeEntries moves the changes of entries into new Changes, for a record of their own.
func (x *Changes) TakeEntries() *Changes {
	taken := &Changes{record.BookedOp{Entries: x.Entries}}
	x.Entries = nil
	return taken
}

// Apply applies the entries of recorded changes, and calls removed with each join that they remove.
func (l *Ledger) Apply(x *record.BookedOp, removed func(join engine.ID)) {
	for _, e := range x.Entries {
		l.set(e.Map, e.Key, e.Value)
		switch {
		case e.Map == mapOffers && e.Value == nil:
			l.Offers.count(e.Key, -1)
		case e.Map == mapUnreplied && e.Value == nil:
			l.Requests.open--
		case e.Map == mapUnreplied:
			l.Requests.open++
		case e.Map == mapDue && e.Value != nil && len(e.Key) >= numberSize:
			l.Due.LookAgain(firstTime(e.Key))
		case e.Map == mapEras && len(e.Value) == numberSize:
			l.Eras.numbers[e.Key] = firstNumber(string(e.Value))
		case e.Map == mapErased && e.Value != nil && l.OnErasure != nil:
			l.OnErasure(decodeErasure(e.Field()))
		case e.Map == markOldKeys:
			l.EndedKeys.AreInJournal = false
		case e.Map == mapSetAside:
			l.SetAside.any = true
		case e.Map == mapDelegates && len(e.Key) == idSize:
			removed(firstID(e.Key))
		}
	}
}

// EncodeCounts writes all counts but those of the backlog, as fields 3 to 12, 20, 21, 40, 41 and 46, and the eras.
func (l *Ledger) EncodeCounts(w *record.Encoder) {
	w.Uint(3, uint64(l.Questions.named))
	w.Uint(4, uint64(l.Stored.count))
	w.Uint(5, uint64(l.Due.Next()))
	w.Uint(6, uint64(l.Failed.count))
	w.Flag(7, l.Runs.any)
	w.Uint(8, uint64(l.Questions.joins))
	w.Uint(9, uint64(l.Offers.unused))
	w.Flag(10, l.Offers.any)
	w.Uint(11, l.Chores.first)
	w.Uint(12, l.Chores.end)
	l.Eras.encode(w)
	w.Flag(fieldDepartures, l.Departures.any)
	w.Flag(fieldSetAside, l.SetAside.any)
	w.Flag(fieldTickets, l.Tickets.any)
	w.Uint(20, uint64(l.Requests.open))
	w.Uint(21, uint64(l.Offers.cancels))
}

// DecodeCounts reads the fields that EncodeCounts writes, and skips all other fields.
func (l *Ledger) DecodeCounts(b []byte) error {
	var n [22]uint64
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == fieldEra && len(d.Body) > numberSize {
			l.Eras.numbers[string(d.Body[numberSize:])] = firstNumber(string(d.Body))
		} else if d.Field == fieldDepartures {
			l.Departures.any = true
		} else if d.Field == fieldSetAside {
			l.SetAside.any = true
		} else if d.Field == fieldTickets {
			l.Tickets.any = true
		} else if int(d.Field) < len(n) {
			n[d.Field] = d.Num
		}
	}
	l.Questions.named, l.Questions.joins = int(n[3]), int(n[8])
	l.Stored.count, l.Failed.count = int(n[4]), int(n[6])
	l.Due.next = Sooner(l.Due.next, int64(n[5])) // an import has added the entries for the keys of an old backup
	l.Runs.any = n[7] != 0
	l.Offers.unused, l.Offers.any = int(n[9]), n[10] != 0
	l.Chores.first, l.Chores.end = n[11], n[12]
	l.Requests.open, l.Offers.cancels = int(n[20]), int(n[21])
	return d.Err
}

// CheckCounts checks the invariant L3 for the maps that only the flow changes, given the number of entries of each map.
func (l *Ledger) CheckCounts(entries map[string]int) error {
	for field, want := range map[string]int{
		mapOpen: l.Questions.All(), mapByActor: l.Questions.All(),
		mapStored: l.Stored.count, mapRecent: l.Stored.count, mapFailed: l.Failed.count,
		mapQueued: l.Backlog.Queued.Count, mapDelayed: l.Backlog.Delayed.Count, mapReminders: l.Backlog.Reminders,
	} {
		if entries[field] != want {
			return fmt.Errorf("the map %q of the ledger has %d entries, and its count is %d", field, entries[field], want)
		}
	}
	return nil
}
