package local

import (
	"testing"

	"github.com/pawl-go/pawl/engine"
)

// A feature raises the data only to its own format, so that the release with that format can take over.
func TestDataOfFormat45LackNothing(t *testing.T) {
	w := newTimed(t)
	w.e.mu.Lock()
	w.e.mu.flow.Format = 44
	w.e.format.Store(44)
	w.e.mu.Unlock()
	s, p := w.join("worker", "B")
	w.startRuns("before", burst)
	if n, found := w.awake(), w.e.examineDataFormat(); n != burst || len(found) != 1 {
		t.Errorf("with format 44, %d runs are in memory, and the findings are %v", n, found)
	}
	w.finishRuns(s, p, burst)
	if _, err := w.e.Join(t.Context(), engine.Component{Name: "newer", Types: []engine.Type{{Name: "C", Edition: 2}}}, p); err != nil {
		t.Fatal(err)
	}
	w.startRuns("after", burst)
	format, _ := w.e.DataFormat()
	if n, found := w.awake(), w.e.examineDataFormat(); format != 45 || n > mostUnbegun || found != nil {
		t.Errorf("with format %d, %d runs are in memory, and the findings are %v", format, n, found)
	}
}
