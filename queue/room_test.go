package queue

import (
	"strings"
	"testing"
)

// Each entry is larger than what the helper prepares by itself.
func TestAwaitRoom(t *testing.T) {
	const n = 3 * touchAhead
	q := mustOpen(t, t.TempDir(), Config{CycleBytes: 16 * touchAhead, Logger: quiet(), Durability: Process})
	for q.Last().Cycle() < 3 {
		q.AwaitRoom(n)
		if !q.hasRoom(n) {
			t.Fatalf("no room after entry %v", q.Last())
		}
		mustAppend(t, q, strings.Repeat("x", n))
	}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	q.AwaitRoom(n) // returns
}
