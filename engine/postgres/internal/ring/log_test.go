package ring

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// Release 0.9 takes over now and then, and pg_dump locks the tables.
func TestTheLogKeepsItsFramesAndHasNoHole(t *testing.T) {
	const frameBytes, kept = 4 << 20, 300
	for seed := range uint64(20) {
		r, withOlder := rand.New(rand.NewPCG(seed, 0)), seed%2 == 1
		var l Log
		var tableOf []int // of each frame from first on
		var first, deleted int64
		open, now := Parent, time.Unix(0, 0)
		for next := int64(0); next < 3000; next, now = next+1, now.Add(2*time.Second) {
			var tables [Tables + 1]Span
			for i, n := range tableOf {
				if tables[n].isEmpty() {
					tables[n].First = first + int64(i)
				}
				tables[n].Next, tables[n].Size = first+int64(i)+1, tables[n].Size+frameBytes
			}
			before := max(0, next-kept)
			plan := l.Plan(tables, open, before, now)
			if plan.Open != open && !tables[plan.Open].isEmpty() {
				t.Fatalf("seed %d: the opened table %d has frames", seed, plan.Open)
			}
			for _, n := range plan.Truncate {
				if r.IntN(3) == 0 {
					break
				}
				for len(tableOf) > 0 && tableOf[0] == n {
					tableOf, first = tableOf[1:], first+1
				}
				if inGrace := before - int64(Grace/(2*time.Second)); slices.Contains(tableOf, n) || first > inGrace {
					t.Fatalf("seed %d: truncating table %d leaves a hole, or takes a frame too early", seed, n)
				}
			}
			for ; plan.Delete && first < before; first, deleted = first+1, deleted+1 {
				tableOf = tableOf[1:]
			}
			if open = plan.Open; withOlder && r.IntN(100) == 0 {
				open = Parent
			}
			tableOf = append(tableOf, open)
		}
		if !withOlder && (deleted > 0 || len(tableOf) > kept*13/10) || len(tableOf) > 3*kept {
			t.Errorf("seed %d: %d frames were deleted as rows, and %d are left", seed, deleted, len(tableOf))
		}
	}
}
