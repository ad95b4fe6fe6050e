package replay

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func digestOf(value string) uint64 { return Input{}.With([]byte(value)).Digest }

func TestDigests(t *testing.T) {
	if digestOf(`{"a":1,"b":[{"c":"}","d":null}]}`) != digestOf(` { "b": [{"d":null, "c":"}"}], "a": 1 }`) {
		t.Error("the order of members changes the digest")
	}
	seen := map[uint64]string{}
	for _, value := range []string{``, `1`, `"1"`, `[1,2]`, `[2,1]`, `[[1],2]`, `[]`, `{}`, `{"a":1,"b":2}`, `{"a":2,"b":1}`, `{"a":"b"}`, `{"b":"a"}`, `{"a`} {
		if other, taken := seen[digestOf(value)]; taken {
			t.Errorf("%s and %s have one digest", value, other)
		}
		seen[digestOf(value)] = value
	}
	if got := digestOf(`{"a":[1,"x"]}`); got != 1911542543666909243 {
		t.Errorf("the digest is %d, which stored runs would not match", got)
	}
}

func TestWhere(t *testing.T) {
	now := time.Unix(1000, 0)
	soon, late := Pause{Until: now.Add(time.Minute)}, Pause{Until: now.Add(time.Hour)}
	for name, c := range map[string]struct {
		Idleness
		want  Whereabouts
		again time.Duration
	}{
		"a short sleep":            {Idleness: Idleness{Pauses: []Pause{soon, late}}},
		"a long sleep":             {Idleness: Idleness{Pauses: []Pause{late}}, want: Suspend},
		"a short sleep in a crowd": {Idleness: Idleness{Pauses: []Pause{soon}, Crowded: true}, want: Suspend},
		"a new question":           {Idleness: Idleness{Pauses: []Pause{{Answer: true}}, For: time.Minute}, again: time.Minute},
		"an old question":          {Idleness: Idleness{Pauses: []Pause{{Answer: true}}, For: time.Hour}, want: Suspend},
		"a permit":                 {Idleness: Idleness{Pauses: []Pause{{Permit: true}}, For: time.Hour}, want: Rest},
		"a permit and a sleep":     {Idleness: Idleness{Pauses: []Pause{{Permit: true}, late}, For: time.Hour}},
	} {
		c.Now, c.SuspendAfter, c.Repeatable = now, 2*time.Minute, true
		if got, again := c.Where(); got != c.want || again != c.again {
			t.Errorf("%s: %d, again after %v", name, got, again)
		}
	}
}

// FuzzLoad requires that a trail which can be read can also be replayed, and read again with its next page.
func FuzzLoad(f *testing.F) {
	attempt := func(pages map[engine.ID]*engine.Outcome, input []byte) error {
		r, err := Load(func(id engine.ID) *engine.Outcome { return pages[id] })
		r.KeptAtRetry()
		r.Renew(func(engine.ID) bool { return true })
		r.Patched("audit", "", false)
		if s, err := r.Begin(Call, "add", Input{}.With(input)); err == nil {
			w := &Wait{}
			r.Open(w, s)
			r.End(w, End{How: Refused})
			_, _ = r.Next(Idle, func() time.Time { return time.Unix(1, 0) })
		}
		if page, ok := r.CutPage(); ok {
			pages[page.ID] = &page.Outcome
		}
		return err
	}
	seed := map[engine.ID]*engine.Outcome{}
	_ = attempt(seed, nil)
	f.Add(seed[PageID(0)].Value, []byte(`{"a":["\""]}`))
	f.Fuzz(func(t *testing.T, page, input []byte) {
		pages := map[engine.ID]*engine.Outcome{PageID(0): {Value: page}}
		if attempt(pages, input) == nil && attempt(pages, input) != nil {
			t.Error("the next page cannot be read")
		}
	})
}

func TestParsedValuesAreNoSteps(t *testing.T) {
	r, _ := Load(func(engine.ID) *engine.Outcome { return nil })
	for i := range 2*engine.ProgressLimit + 2 {
		_, err := r.Begin([]Kind{Read, Question}[i%2], "bid", Input{})
		if (err != nil) != (i > 2*engine.ProgressLimit) {
			t.Fatalf("step %d: %v", i, err)
		}
	}
}
