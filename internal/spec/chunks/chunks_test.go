package chunks

import (
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

func TestTheRulesHold(t *testing.T) {
	t.Parallel()
	states, err := model.Explore(Start(3), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Log(states, "states")
}

func TestEachMutantIsRefuted(t *testing.T) {
	t.Parallel()
	for _, m := range Mutants {
		_, err := model.Explore(Start(2), m)
		if err == nil {
			t.Errorf("not refuted: %s", m)
		}
		t.Logf("%s: %v", m, err)
	}
}
