package counterrun

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/examples/counter"
	"github.com/pawl-go/pawl/internal/test/crash"
)

func TestMain(m *testing.M) {
	crash.Main(map[string]crash.App{"counter": Child})
	os.Exit(m.Run())
}

// TestKilledAtTheBadMoment checks the value in the store after the program was killed
// at a critical moment, and its next life has completed the work.
func TestKilledAtTheBadMoment(t *testing.T) {
	for _, c := range []struct {
		variant Variant
		point   string
		want    int64
	}{
		{Tail, "got 0", 1},
		{Tail, "before set 1", 1},
		{Tail, "after set 1", 1},
		{InOne, "before set 1", 1},
		{InOne, "after set 1", 2},   // twice: read, written, read again
		{Nested, "before set 1", 2}, // Set is repeated, then its caller, which reads 1
		{Nested, "after set 1", 2},  // the same
		{Nested, "called for 1", 2}, // the caller is repeated, and reads 1
	} {
		for _, durability := range []string{"process", "disk"} {
			t.Run(string(c.variant)+"/"+c.point+"/"+durability, func(t *testing.T) {
				got, err := KillAt(t.Context(), t.TempDir(), durability, c.variant, c.point)
				if err != nil {
					t.Fatal(err)
				}
				if got != c.want {
					t.Errorf("after one increment the store has %d, want %d", got, c.want)
				}
			})
		}
	}
}

// TestALingeringWriteIsRefused: the first attempt's write is delayed in the network
// when its process dies. It arrives after the retry's write and one more increment, and
// must be refused.
func TestALingeringWriteIsRefused(t *testing.T) {
	job, late, err := DelayWrite(t.Context(), t.TempDir())
	if err != nil || late.Value != 2 {
		t.Fatalf("the delayed write is %+v, %v; want the value 2", late, err)
	}
	store, name := OpenStore(job), late.Key
	after, err := store.Get(name)
	if err != nil || after.Value != 3 {
		t.Fatalf("the store has %+v, %v after three increments", after, err)
	}
	if after.Token <= late.Token {
		t.Fatalf("token %d after %d: it must increase with each placement", after.Token, late.Token)
	}

	if err := store.Set(name, 2, late.Token); !errors.Is(err, counter.ErrStale) {
		t.Errorf("the delayed write: %v, want ErrStale", err)
	}
	if e, err := store.Get(name); e.Value != 3 || err != nil {
		t.Errorf("the store has %d, %v after the delayed write; want 3", e.Value, err)
	}
	// Without fence tokens the store would have lost an increment by now.
	if err := store.Set(name, 2, after.Token); err != nil {
		t.Errorf("a write with the newest token: %v", err)
	}
}

func TestEachIncrementCountsOnce(t *testing.T) {
	const increments, kills = 800, 5
	for _, durability := range []string{"process", "disk"} {
		t.Run(durability, func(t *testing.T) {
			run := crash.Run{
				Job:   crash.Job{Dir: filepath.Join(t.TempDir(), "counter"), Durability: durability, Rate: 2000},
				Kills: kills, Seed: rand.Uint64(), Early: 0.2,
			}
			t.Logf("seed %d", run.Seed)
			result, err := Run(t.Context(), run, increments)
			if err != nil {
				t.Fatal(err)
			}
			if len(result.Kills) == 0 {
				t.Error("no process was killed")
			}
			differences, err := Audit(run.Job, increments)
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range differences {
				t.Error(d)
			}
		})
	}
}

func TestAuditRefusesADoctoredStore(t *testing.T) {
	job := crash.Job{Dir: filepath.Join(t.TempDir(), "counter")}
	store := OpenStore(job)
	for unit := range counters {
		if err := store.Set(nameOf(unit), 2, 1); err != nil {
			t.Fatal(err)
		}
	}
	if d, err := Audit(job, 2*counters); len(d) != 0 || err != nil {
		t.Errorf("audit of a correct store: %q, %v", d, err)
	}
	for _, wrong := range []int64{1, 3} {
		if err := store.Set(nameOf(3), wrong, 1); err != nil {
			t.Fatal(err)
		}
		if d, err := Audit(job, 2*counters); len(d) != 1 || err != nil {
			t.Errorf("audit of a store with %d for 2: %q, %v", wrong, d, err)
		}
	}
}
