package replay

import (
	"bytes"
	"errors"
	"testing"

	"github.com/pawl-go/pawl/engine"
)

func (p pages) loadExact(t *testing.T) *Run {
	r := p.load(t, false)
	r.MakeExact()
	r.Prepare(func() bool { return false })
	return r
}

// lacks returns the first due step that code with some actions leaves out, or "".
func (p pages) lacks(t *testing.T, actions ...string) string {
	r := p.loadExact(t)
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
	p.play(t, p.loadExact(t), "card! left! kept!")
	r := p.loadExact(t)
	r.Renew(func(id engine.ID) bool { return id == engine.Derive("card") })
	p.play(t, r, "card kept!")
	if same, careless := p.lacks(t, "card", "kept"), p.lacks(t, "card"); same != "" || careless != "kept" {
		t.Errorf("the same code lacks %q, and shorter code lacks %q", same, careless)
	}
}

func TestARecordThatRelease08HasPassedOverIsNotDue(t *testing.T) {
	p := pages{}
	p.play(t, p.loadExact(t), "passed! a")
	p.play(t, p.load(t, false), "a b")
	page := p[PageID(1)]
	page.Value = bytes.TrimSuffix(page.Value, []byte{tagFlags, byte(exact)})
	p.play(t, p.loadExact(t), "a b c")
	if same, careless := p.lacks(t, "a", "b", "c"), p.lacks(t, "b", "c"); same != "" || careless != "a" {
		t.Errorf("the same code lacks %q, and shorter code lacks %q", same, careless)
	}
}
