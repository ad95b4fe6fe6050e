package local

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// Acknowledged calls survive kill -9, and nothing was done twice.
func TestKilledProcessLosesNothing(t *testing.T) {
	kills := 8
	if testing.Short() {
		kills = 2
	}
	for _, parameters := range []string{
		"durability=process&cycle=64KiB&checkpoint=64KiB&retain=0s",
		"durability=disk&cycle=1MiB&checkpoint=128KiB",
	} {
		t.Run(parameters, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			seen := 0
			for range kills {
				seen = killAfter(t, dir, parameters, seen, 1+rand.IntN(3000))
			}
			w := prepareWorld(t, parameters)
			w.url = "local:" + dir + "?" + parameters
			w.open()
			defer w.h.Close()
			v, ok, err := w.e.lookup(call0("A", "1").Actor, put("n", "").Key)
			if n := 0; err != nil || !ok {
				t.Fatalf("lookup: %v %v", ok, err)
			} else if fmt.Sscan(string(v), &n); n < seen || n > seen+1 {
				t.Errorf("the counter is %d, acknowledged were %d", n, seen)
			}
			if done := w.paged(engine.Query{ID: "1", Status: engine.StatusDone}); fmt.Sprint(len(done)) != string(v) {
				t.Errorf("the counter is %s, and journal and history have %d calls", v, len(done))
			}
			if got := w.hits(engine.Search{Index: "n"}); !slices.Equal(got, []string{string(v) + " 1"}) {
				t.Errorf("the counter is %s, and its index has %q", v, got)
			}
		})
	}
}

// killAfter runs a child until it has counted some more, and kills it. It
// returns what the child has acknowledged.
func killAfter(t *testing.T, dir, parameters string, seen, more int) int {
	t.Helper()
	p := rig.Again(t, "count", "local:"+dir+"?"+parameters)
	first := true
	for line := range p.Lines {
		var n int
		if first {
			first = false
			if _, err := fmt.Sscanf(line, "begins %d", &n); err != nil {
				t.Fatalf("child says %q", line)
			}
			if n < seen || n > seen+1 {
				t.Fatalf("the child finds %d, acknowledged were %d", n, seen)
			}
			seen = n
			continue
		}
		if _, err := fmt.Sscan(line, &n); err != nil {
			t.Fatalf("child says %q", line)
		}
		if n != seen+1 {
			t.Fatalf("the child counts %d after %d", n, seen)
		}
		seen = n
		if more--; more == 0 {
			if err := p.Signal(os.Kill); err != nil {
				t.Fatal(err)
			}
		}
	}
	if more > 0 {
		t.Fatalf("the child ended by itself at %d", seen)
	}
	return seen
}
