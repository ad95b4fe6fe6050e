package store

import (
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

func FuzzScalarKey(f *testing.F) {
	f.Add("-1.25e3", "-1250.1")
	f.Add(`{"a":1}`, "1e99999999999")
	f.Fuzz(func(t *testing.T, a, b string) {
		if s := (&engine.Search{Index: "v", From: []byte(a), Cursor: b}); CheckSearch(s) == nil {
			PlanOf(flow.NewIndex(engine.Index{Name: "v"}, "", 1), s).bounds(nil)
		}
		flow.New(nil).Indexes.Replay([]byte(a))
		ka, okA := ScalarKey([]byte(a))
		kb, okB := ScalarKey([]byte(b))
		x, errA := strconv.ParseFloat(a, 64)
		y, errB := strconv.ParseFloat(b, 64)
		if okA && okB && errA == nil && errB == nil && x < y && ka >= kb {
			t.Errorf("%s does not sort before %s", a, b)
		}
	})
}
