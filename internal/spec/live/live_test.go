package live

import (
	"flag"
	"testing"
)

var failures = flag.Int("failures", 1, "explore up to so many failures; two need millions of states")

func TestTheRulesHold(t *testing.T) {
	t.Parallel()
	states, err := Explore(None, int8(*failures))
	if err != nil {
		t.Fatal(err)
	}
	t.Log(states, "states")
}

func TestEachMutantIsRefuted(t *testing.T) {
	t.Parallel()
	for _, m := range Mutants {
		_, err := Explore(m, 1)
		if err == nil {
			t.Errorf("not refuted: %s", m)
		}
		t.Logf("%s: %v", m, err)
	}
}
