package backlog

import (
	"testing"

	"github.com/pawl-go/pawl/spec/retry"
)

func TestBacklog(t *testing.T) {
	states, err := retry.Explore(Line{}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for _, m := range []retry.Mutant{GateWhenStored, OpenAtStart, ReadIsFinal, ReadEarly, StalePage} {
		_, err := retry.Explore(Line{}, m)
		if t.Logf("%s: %v", m, err); err == nil {
			t.Errorf("%s: not refuted", m)
		}
	}
}
