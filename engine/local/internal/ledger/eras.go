package ledger

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Eras has the lowest generation for the new runs of each workflow. Format 43 has deleted the counts of lapsed runs, and
// has raised that number above them instead. The numbers no longer change, so that a restore changes no key (decision 120).
type Eras struct {
	numbers map[string]uint64 // has all entries of the map, so that a start reads nothing
}

// eraFirst, with the name of a workflow behind it, is the key of its lowest generation. Only format 43 reads other keys.
const eraFirst = "f"

// First returns the lowest generation for a new run of a workflow.
func (s *Eras) First(workflow string) uint64 { return s.numbers[eraFirst+workflow] }

// SkipFirst returns the changes that format 43 has made when the first run of a workflow lapsed. It is for tests.
func (s *Eras) SkipFirst(workflow string) *Changes {
	const second = 1024
	x := &Changes{record.BookedOp{Guarded: true}}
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
