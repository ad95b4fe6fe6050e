package ledger

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Eras lets the ledger forget the generations of runs (decision 120). No new run of a workflow has a generation below the
// first of that workflow's era. So an entry of Runs that is not above that number says nothing, and can go.
//
// A run that is repeated after a restore has its former keys only in the same era. So while backups are taken, an era begins
// only just before a backup.
type Eras struct {
	numbers map[string]uint64 // has all entries of the map, so that a start reads nothing
}

// The keys of the map. The name of a workflow follows the first two.
const (
	eraFirst   = "f" // the first generation of its era
	eraPlanned = "p" // that of the era which begins with the next backup
	eraBackup  = "b" // the end of the hour of the newest backup, so that a further backup in that hour writes nothing
)

const (
	// generationsPerEra leaves room for ids that are purged and used again, which would else begin further eras.
	generationsPerEra = 1024
	// heldAfterBackup is the time after a backup in which only another backup begins an era. It covers weekly backups.
	heldAfterBackup = 8 * 24 * time.Hour
)

// First returns the lowest generation for a new run of a workflow.
func (s *Eras) First(workflow string) uint64 { return s.numbers[eraFirst+workflow] }

// Forget adds the changes to x that remove the generation of a run whose id is free, or that make the sweep try again later.
func (s *Eras) Forget(run engine.ID, workflow string, next uint64, now time.Time, x *Changes) {
	x.Guarded = true
	if next > s.First(workflow) {
		first, backup := (next+generationsPerEra-1)/generationsPerEra*generationsPerEra, s.numbers[eraBackup]
		if held := time.Unix(0, int64(backup)).Add(heldAfterBackup); backup != 0 && held.After(now) {
			s.raise(eraPlanned+workflow, first, x)
			x.Set(mapRuns, idKey(run), encodeGeneration(next, workflow)) // format 42 has not named the workflow
			x.Set(mapDue, dueKey(held, lapseID(run)), []byte(dueLapse))
			return
		}
		s.raise(eraFirst+workflow, first, x)
	}
	x.Set(mapRuns, idKey(run), nil)
}

// BeforeBackup returns the changes that begin the planned eras, and hold off all others.
func (s *Eras) BeforeBackup(now time.Time) *Changes {
	x := &Changes{record.BookedOp{Guarded: true}}
	for _, key := range slices.Sorted(maps.Keys(s.numbers)) {
		if workflow, planned := strings.CutPrefix(key, eraPlanned); planned {
			s.raise(eraFirst+workflow, s.numbers[key], x)
		}
	}
	s.raise(eraBackup, uint64(now.Truncate(time.Hour).Add(time.Hour).UnixNano()), x)
	return x
}

func (s *Eras) raise(key string, n uint64, x *Changes) {
	if n > s.numbers[key] {
		x.Set(mapEras, key, []byte(numberKey(n)))
	}
}

// fieldEra is the field of EncodeCounts for an entry: its number, and then its key.
const fieldEra = 15

func (s *Eras) encode(w *record.Encoder) {
	for _, key := range slices.Sorted(maps.Keys(s.numbers)) {
		w.Str(fieldEra, numberKey(s.numbers[key])+key)
	}
}
