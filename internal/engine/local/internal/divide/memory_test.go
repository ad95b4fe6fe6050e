package divide_test

import (
	"context"
	"fmt"
	"iter"
	"runtime"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// scale is an engine that only adds up the sizes of its records.
type scale struct {
	records
	bytes *int
}

func (s *scale) Import(_ context.Context, all iter.Seq2[[]byte, error]) error {
	for b := range all {
		*s.bytes += len(b)
	}
	return nil
}

func liveHeap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// The copy has 32 MiB of state, and as much in the ledger.
func TestMemoryDoesNotGrowWithTheState(t *testing.T) {
	const entries, size = 1024, 32 << 10
	value, before, most, given := make([]byte, size), liveHeap(), 0, 0
	whole := func(yield func([]byte, error) bool) {
		var w record.Encoder
		w.Imported(flow.ImportBegin, flow.ThisWriter.Encode())
		for i := range entries {
			if !yield(w.Buf, nil) {
				return
			}
			a, name := engine.Actor{Type: "A", ID: fmt.Sprint(i)}, fmt.Sprintf("A\x00\x01%04d\x00\x01", i)
			for _, to := range []engine.Actor{a, ledger.Actor} {
				w.Reset()
				w.Writes(engine.ID{}, to, []engine.Write{{Op: engine.Put, Key: engine.Key{Field: "offers", Entry: name, InMap: true}, Value: value}})
				if to == a && !yield(w.Buf, nil) {
					return
				}
			}
		}
		if most = max(most, liveHeap()-before); yield(w.Buf, nil) {
			w.Reset()
			w.Imported(flow.ImportEnd, nil)
			yield(w.Buf, nil)
		}
	}
	must(t, local.Divide(t.Context(), whole, []engine.Archive{&scale{bytes: &given}, &scale{bytes: &given}}))
	if t.Logf("%d bytes are live for %d", most, given); given < 2*entries*size || most > 4<<20 {
		t.Fail()
	}
}
