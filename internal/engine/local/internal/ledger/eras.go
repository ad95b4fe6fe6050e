package ledger

import (
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Eras has the lowest generation for the new runs of each workflow, which is above all deleted counts of its runs. Format 43 has deleted
// the count of each lapsed run. Later formats do so only on request, since a restore may then change a key (decision 120).
type Eras struct {
	numbers map[string]uint64 // has all entries of the map, so that a start reads nothing
}

// eraFirst, with the name of a workflow behind it, is the key of its lowest generation. Format 43 stored further keys.
const eraFirst = "f"

// First returns the lowest generation for a new run of a workflow.
func (s *Eras) First(workflow string) uint64 { return s.numbers[eraFirst+workflow] }

// dueID begins the value of an entry of Due of the kind IDLapses. The count follows.
const dueID = "id:"

func forgetID(run engine.ID) engine.ID { return wakeID(lapseID(run)) }

// ForgetIDAt has the sweep look at the count of an ended run at a time.
func (x *Changes) ForgetIDAt(t time.Time, run *engine.Request) {
	x.Set(mapDue, dueKey(t, forgetID(run.ID)), []byte(withType(run.Actor.Type, dueID+numberKey(run.Generation+1))))
}

// ForgetID adds the changes that delete the count of an entry of the kind IDLapses.
func (s *Eras) ForgetID(x *Changes, due *DueEntry) {
	if x.Set(mapRuns, idKey(due.ID), nil); due.Generation > s.First(due.Type) {
		x.Set(mapEras, eraFirst+due.Type, []byte(numberKey(due.Generation)))
	}
}

// SkipFirst returns the changes that format 43 has made when the first run of a workflow lapsed. It is for tests.
func (s *Eras) SkipFirst(workflow string) *Changes {
	const second = 1024
	x := &Changes{}
	x.Set(mapEras, eraFirst+workflow, []byte(numberKey(max(second, s.First(workflow)))))
	return x
}

// fieldEra is the field of EncodeCounts for an entry: its number, and then its key.
const fieldEra = 15

func (s *Eras) encode(w *record.Encoder) {
	for _, key := range slices.Sorted(maps.Keys(s.numbers)) {
		w.Str(fieldEra, numberKey(s.numbers[key])+key)
	}
}
