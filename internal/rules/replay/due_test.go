package replay

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func (p pages) prepared(t *testing.T) *Run {
	r := p.load(t)
	r.Prepare(func() bool { return false })
	return r
}

// lacks returns the first due step that code with some actions leaves out, or "".
func (p pages) lacks(t *testing.T, actions ...string) string {
	r := p.prepared(t)
	for _, name := range actions {
		if _, err := r.Begin(Action, name, Input{}); err != nil {
			t.Fatal(err)
		}
	}
	if c, ok := errors.AsType[*Conflict](r.Finish()); ok {
		return c.Step.Name
	}
	return ""
}

func TestARecordBehindARenewedRefusalIsDueOnceItIsReachedAgain(t *testing.T) {
	p := pages{}
	p.play(t, p.prepared(t), "card! left! kept!")
	r := p.prepared(t)
	r.Renew(func(id engine.ID) bool { return id == engine.Derive("card") })
	p.play(t, r, "card kept!")
	if same, careless := p.lacks(t, "card", "kept"), p.lacks(t, "card"); same != "" || careless != "kept" {
		t.Errorf("the same code lacks %q, and shorter code lacks %q", same, careless)
	}
}

// A stored trail may have records that its code has passed over. They are due like all others.
func TestARecordThatWasPassedOverIsDue(t *testing.T) {
	p := pages{}
	p.play(t, p.prepared(t), "passed! a")
	p.play(t, p.load(t), "a b") // without Prepare no record is due
	if lacked := p.lacks(t, "a", "b"); lacked != "passed" {
		t.Errorf("the code lacks %q", lacked)
	}
}
