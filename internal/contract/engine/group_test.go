package engine_test

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestGroups(t *testing.T) {
	for id, want := range map[string]string{"acme:17": "acme", "acme": "acme", "17@daily@2026-01-01T00:00:00Z": "17", ":x": "", "a:b:c": "a"} {
		if got := (engine.Actor{Type: "T", ID: id}).Group(); got != want {
			t.Errorf("the group of %q is %q, want %q", id, got, want)
		}
	}
}

// Stored data depend on these numbers.
func TestTheShardOfAGroupNeverChanges(t *testing.T) {
	var got []int
	for _, id := range []string{"acme", "acme:17", "17", "", "zürich"} {
		got = append(got, engine.Actor{ID: id}.Shard(16))
	}
	if want := "[15 15 0 11 0]"; fmt.Sprint(got) != want {
		t.Errorf("the shards are %v, want %s", got, want)
	}
}

func TestGroupsSpreadEvenly(t *testing.T) {
	const groups = 16_000
	for n := 2; n <= engine.MostShards; n++ {
		counts := make([]int, n)
		for i := range groups {
			a := engine.Actor{ID: fmt.Sprint("tenant-", i)}
			if counts[a.Shard(n)]++; a.Shard(2*n)%n != a.Shard(n) {
				t.Fatalf("%v is in shard %d of %d, and in %d of twice as many", a, a.Shard(n), n, a.Shard(2*n))
			}
		}
		for shard, count := range counts {
			if even := groups / n; count < even*88/100 || count > even*112/100 {
				t.Errorf("shard %d of %d has %d of %d groups", shard, n, count, groups)
			}
		}
	}
}
