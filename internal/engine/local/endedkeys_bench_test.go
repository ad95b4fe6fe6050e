package local

import (
	"runtime"
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// BenchmarkKeys measures a call with a new key, and one without. It also reports the heap after the calls and a checkpoint, and the size
// of the store. Compare those for -benchtime 200000x and 2000000x.
func BenchmarkKeys(b *testing.B) {
	for _, name := range []string{"key", "none"} {
		b.Run(name, func(b *testing.B) {
			w := newWorld(b, "durability=process&retain=0s&history=0")
			s, p := w.join("c", "A")
			for i := 0; b.Loop(); i++ {
				r := call(s, "A", "1")
				if name == "key" {
					r = keyed(s, "A", "1", strconv.Itoa(i))
				}
				w.send(s, engine.Attempt{}, r)
				w.finish(s, attempt(r, 1), nil, value("12345"))
				p.note(func() { p.deliveries = nil; clear(p.responses) })
			}
			w.succeeds(w.e.Checkpoint())
			var m runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&m)
			b.ReportMetric(float64(m.HeapAlloc)/(1<<20), "MiB-heap")
			b.ReportMetric(float64(w.e.st.DB.Metrics().DiskSpaceUsage())/float64(b.N), "B-stored/op")
		})
	}
}
