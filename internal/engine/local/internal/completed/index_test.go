package completed

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// An invocation is parked in one cycle and, after a resume, done in the next. A crash loses only the complete file
// of the first cycle, so the older outcome is in memory and the newer outcome in a file.
func TestFindsTheNewestOutcomeAfterALostFile(t *testing.T) {
	parked, done := queue.NewIndex(1, 0), queue.NewIndex(2, 0)
	for _, id := range []engine.ID{engine.Derive("key"), {Hi: 1, Lo: 2}} {
		c := NewIndex(vfs.NewMem(), "index", func() {})
		journal := Journal{Last: queue.NewIndex(3, 0)}
		for _, x := range []struct {
			at   queue.Index
			upto engine.Position
		}{{parked, engine.Position(parked)}, {done, complete(2)}} {
			if _, err := c.write(x.at.Cycle(), []Entry{{id, engine.Position(x.at)}}, x.upto); err != nil {
				t.Fatal(err)
			}
			journal.Cycles = append(journal.Cycles, queue.CycleInfo{Number: x.at.Cycle(), Entries: 1, First: x.at, Last: x.at})
		}
		if err := c.Load(journal, engine.Position(journal.Last)); err != nil {
			t.Fatal(err)
		}
		if at, err := c.Find(id); queue.Index(at) != done || err != nil {
			t.Errorf("%v has ended at %v, not at %v: %v", id, done, queue.Index(at), err)
		}
	}
}
