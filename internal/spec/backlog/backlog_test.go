package backlog

import (
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

func TestBacklog(t *testing.T) {
	states, err := model.Explore(Line{}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for _, m := range []model.Mutant{GateWhenStored, OpenAtStart, ReadIsFinal, ReadEarly, StalePage} {
		_, err := model.Explore(Line{}, m)
		if t.Logf("%s: %v", m, err); err == nil {
			t.Errorf("%s: not refuted", m)
		}
	}
}
