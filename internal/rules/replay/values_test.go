package replay

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// replayOf records steps with some inputs, replays them with others, and returns what the second attempt finds.
func replayOf(t *testing.T, recorded, present []Input) string {
	t.Helper()
	pages := map[engine.ID]*engine.Outcome{}
	for _, inputs := range [][]Input{recorded, present, present} {
		r, err := Load(func(id engine.ID) *engine.Outcome { return pages[id] })
		for i := 0; i < len(inputs) && err == nil; i++ {
			_, err = r.Begin(Delegate, "pay", inputs[i])
		}
		if err == nil {
			err = r.Finish()
		}
		if page, ok := r.CutPage(); ok {
			pages[page.ID] = &page.Outcome
		}
		if c, differs := err.(*Conflict); differs { //nolint:errorlint // it is not wrapped
			return c.Difference() + c.Values()
		}
	}
	return ""
}

func TestInputsThatCountAsEqual(t *testing.T) {
	long := `"` + strings.Repeat("x", 200) + `"`
	huge := `"` + strings.Repeat("x", 2*wholeValue) + `"`
	for _, c := range []struct{ recorded, present, defaults, differs string }{
		{recorded: `{"a":1}`, present: `{"a":1,"b":"","c":null,"d":[],"e":{"f":0},"g":"0001-01-01T00:00:00Z"}`},
		{recorded: `{"a":[{"n":1,"b":false}]}`, present: `{"a":[{"n":1}]}`},
		{recorded: `{"a":` + long + `}`, present: `{"a":` + long + `,"b":0}`},
		{recorded: `{"a":{"b":` + huge + `}}`, present: `{"a":{"b":` + huge + `,"c":0}}`},
		{recorded: `[{"b":` + huge + `}]`, present: `[{"b":` + huge + `,"c":0}]`},
		{recorded: `{"a":1}`, present: `{"a":1,"unit":"EUR"}`, defaults: `{"":true,"unit":"EUR"}`},
		{recorded: `[{"a":1,"unit":"EUR"}]`, present: `[{"a":1}]`, defaults: `[{"":true}]`},
		{recorded: `{"unit":"USD"}`, present: `{"unit":"EUR"}`, defaults: `{"":true,"unit":"EUR"}`, differs: `(unit is "EUR", and was "USD")`},
		{recorded: `{"a":1,"b":2}`, present: `{"a":1}`, differs: "(b is absent, and was 2)"},
		{recorded: `{"ann":{}}`, present: `{"bob":{}}`, differs: "(bob is {}, and was absent)"},
		{recorded: `{"n":0}`, present: `{"n":""}`, differs: `(n is "", and was 0)`},
		{recorded: `[0]`, present: `[0,0]`, differs: "has the input [0,0]"},
		{recorded: `{"a":` + long + `,"z":[{"sum":120}]}`, present: `{"a":` + long + `,"z":[{"sum":1200}]}`, differs: "(z[0].sum is 1200, and was 120)"},
		{recorded: `{"a":` + huge + `,"sum":120}`, present: `{"a":` + huge + `,"sum":1200}`, differs: "(sum is 1200, and was 120)"},
		{recorded: `{"a":` + huge + `}`, present: `{"a":"y"}`, differs: `(a is "y", and was another large value)`},
	} {
		present := Input{Defaults: []byte(c.defaults)}.With([]byte(c.present)).To("1")
		got := replayOf(t, []Input{Input{}.With([]byte(c.recorded)).To("1")}, []Input{present})
		if !strings.Contains(got, c.differs) || (got == "") != (c.differs == "") {
			t.Errorf("%.60s against %.60s gives %q, want %q", c.present, c.recorded, got, c.differs)
		}
	}
}

func TestAnotherActorOrUndoDiffers(t *testing.T) {
	in := func(value, actor, undo string) []Input {
		in := Input{}.With([]byte(value)).To(actor)
		if undo != "" {
			in = in.WithUndo([]byte(undo))
		}
		return []Input{in}
	}
	for want, got := range map[string]string{
		"the id of its actor differs":              replayOf(t, in(`{}`, "1", ""), in(`{"a":0}`, "2", "")),
		`the id of its actor is "2"`:               replayOf(t, in(`1`, "1", "5"), in(`1`, "2", "5")),
		`the undo of the child workflow "pay" has`: replayOf(t, in(`1`, "1", "5"), in(`1`, "1", "6")),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAStepIsAddedToALoopWhoseInputsGainAField(t *testing.T) {
	var recorded, present []Input
	for n := range 4 {
		if present = append(present, Input{}.With(fmt.Appendf(nil, `{"n":%d,"note":""}`, n+1))); n > 0 {
			recorded = append(recorded, Input{}.With(fmt.Appendf(nil, `{"n":%d}`, n+1)))
		}
	}
	if got := replayOf(t, recorded, present); got != "" {
		t.Error(got)
	}
}

// FuzzDifference requires that a value equals itself in each recorded form.
func FuzzDifference(f *testing.F) {
	f.Add([]byte(`{"a":[1,{"b":""}],"c":"`+strings.Repeat("x", 70)+`"}`), []byte(`{"a":null}`))
	f.Fuzz(func(t *testing.T, value, other []byte) {
		_ = differenceOf(value, other, other)
		if _, looksStored := digestIn(value); !looksStored && differenceOf(asDigest(value), value, nil) != nil {
			t.Error("the value differs from its digest")
		}
	})
}
