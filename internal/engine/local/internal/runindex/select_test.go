package runindex

import (
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestPageExaminesOnlyItsRuns(t *testing.T) {
	const runs, size = 3000, 10
	s := newSite(t)
	for i := range uint64(runs) {
		if s.end(engine.ID{Hi: i + 1}, "order", time.Duration(i)*time.Second/10); i == runs/2 {
			s.checkpoint(true)
		}
	}
	s.view().Close()
	for _, terms := range someTerms {
		for _, from := range []Place{Top, {At: runs * 3 / 4}, {At: runs / 4}} {
			s.end(engine.ID{Lo: uint64(s.record)}, "order", time.Hour)
			s.described = 0
			v, examined := s.view(), 0
			page, err := v.Page(t.Context(), Filter{Terms: terms, Opens: anyBucket}, func(*Run) bool { examined++; return true }, from, size)
			if v.Close(); err != nil || len(page) != size || examined != size || s.described != 2 {
				t.Errorf("%v from %v: %d runs (%v) after %d were examined and %d described, want %d, and the new run before and after its end", terms, from, len(page), err, examined, s.described, size)
			}
		}
	}
}

func TestShortestListBoundsTheSeeks(t *testing.T) {
	for _, distances := range [][]engine.Position{{1, 1000}, {1000, 1}, {2, 1000, 5}} {
		seeks := 0
		found := slices.Collect(common(len(distances), Place{At: 10_000}, func(list int, from Place) (Place, bool) {
			if seeks++; !from.ID.IsZero() {
				from.At--
			}
			return Place{At: from.At - from.At%distances[list]}, from.At >= distances[list]
		}))
		if len(found) != 10 || seeks > 2*len(distances)*len(found) {
			t.Errorf("lists with the distances %v share %d places after %d seeks, want 10", distances, len(found), seeks)
		}
	}
}

// A checkpoint of many actors has several batches with one record, and only one of them has the ledger.
func TestViewBetweenTheBatchesOfACheckpoint(t *testing.T) {
	s := newSite(t)
	s.end(engine.ID{Hi: 1}, "order", 0)
	s.save(nil, true)
	s.check()
	s.save(s.changes, true)
	s.check()
}
