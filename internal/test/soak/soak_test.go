package main

import (
	"math/rand/v2"
	"os"
	"testing"

	"github.com/pawl-go/pawl/internal/test/crash"
)

func TestMain(m *testing.M) {
	crash.Main(children)
	os.Exit(m.Run())
}

// TestSoak is a short version of make soak.
func TestSoak(t *testing.T) {
	if testing.Short() {
		t.Skip("a soak")
	}
	s := soak{kills: 48, round: 3, seed: rand.Uint64(), trace: true, tell: func(line string) { t.Log(line) }}
	t.Logf("seed %d", s.seed)
	sum, err := s.run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Log(sum)
	if sum.events == 0 {
		t.Error("no trace was checked")
	}
	if sum.kills < 48 || sum.inFlight == 0 || sum.resumed == 0 {
		t.Errorf("%d kills with %d units in flight and %d attempts resumed: too few for a meaningful test",
			sum.kills, sum.inFlight, sum.resumed)
	}
}

func TestSoakRefusesWhatIsNotThere(t *testing.T) {
	if _, err := (soak{kills: 1, round: 1, app: "circus"}).run(t.Context()); err == nil {
		t.Error("a soak run without a workload passed")
	}
}
