package replay

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// pages has the trail of a run.
type pages map[engine.ID]*engine.Outcome

func (p pages) load(t *testing.T) *Run {
	r, err := Load(func(id engine.ID) *engine.Outcome { return p[id] })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// play runs a list of actions, and saves the trail: "a" succeeds, "a!" is refused, and "a?" is in doubt.
func (p pages) play(t *testing.T, r *Run, actions string) {
	for action := range strings.FieldsSeq(actions) {
		name := strings.TrimRight(action, "!?")
		s, err := r.Begin(Action, name, Input{})
		if err != nil {
			t.Fatal(err)
		}
		w := &Wait{}
		for r.Open(w, s); w.stage != Over; {
			if w.stage != Held {
				r.End(w, End{How: map[string]How{"!": Refused, "?": RefusedInDoubt}[action[len(name):]], Refusal: engine.Derive(name)})
			}
			if next, err := r.Next(Idle, func() time.Time { return time.Unix(1, 0) }); next != w {
				t.Fatalf("%s does not go on: %v", action, err)
			}
		}
	}
	page, _ := r.CutPage()
	p[page.ID] = &page.Outcome
}

// keptAfter plays attempts that each end with a retry, and returns the refusals that the last retry keeps.
func keptAfter(t *testing.T, attempts []string) (kept []engine.ID) {
	p := pages{}
	for _, attempt := range attempts {
		r := p.load(t)
		r.Renew(func(id engine.ID) bool { return !slices.Contains(kept, id) })
		p.play(t, r, attempt)
		kept = p.load(t).KeptAtRetry()
	}
	return kept
}

// A refusal is final if an effect has followed it in its own attempt, whatever way the earlier attempts took.
func TestFinalRefusalsAfterRetries(t *testing.T) {
	for name, c := range map[string]struct{ attempts, final []string }{
		"a renewed second card pays":         {[]string{"card! second!", "card! second ship!"}, []string{"card"}},
		"a new second card pays":             {[]string{"card? ship!", "card! second ship!"}, []string{"card"}},
		"a renewed action follows a new one": {[]string{"card? ship!", "card! second! ship mail!"}, []string{"card", "second"}},
		"a renewed action comes first":       {[]string{"card! ship!", "card ship!"}, nil},
	} {
		kept := keptAfter(t, c.attempts)
		for _, step := range []string{"card", "second", "ship", "mail"} {
			if got := slices.Contains(kept, engine.Derive(step)); got != slices.Contains(c.final, step) {
				t.Errorf("%s: the retry keeps the refusal of %s: %v", name, step, got)
			}
		}
	}
}
