package replay

import (
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// BenchmarkAttempt has 1,000 actions of an exact run in each attempt.
func BenchmarkAttempt(b *testing.B) {
	inputs := make([]Input, 1000)
	for i := range inputs {
		inputs[i] = Input{}.With(fmt.Append(nil, i))
	}
	attempt := func(p pages, cleansUp bool) *Run {
		r, _ := Load(func(id engine.ID) *engine.Outcome { return p[id] })
		r.Prepare(func() bool { return false })
		hasCleanedUp := r.HasCleanedUp()
		for i, in := range inputs {
			name := []string{"lock", "charge", "ship", "unlock"}[i%4]
			if hasCleanedUp && r.GoBack(ActionWithInput, name, in, false, false) != nil {
				b.Fatal("the run goes back")
			}
			s, err := r.Begin(ActionWithInput, name, in)
			if err != nil {
				b.Fatal(err)
			}
			r.Declare(s, 0, cleansUp && name == "unlock")
			w := &Wait{}
			r.Open(w, s)
			r.End(w, End{})
			for next := w; next != nil; {
				next, _ = r.Next(Idle, func() time.Time { return time.Unix(1, 0) })
			}
		}
		return r
	}
	for _, kind := range []string{"first", "replay", "cleanups"} {
		b.Run(kind, func(b *testing.B) {
			p := pages{}
			if kind != "first" {
				page, _ := attempt(p, kind == "cleanups").CutPage()
				p[page.ID] = &page.Outcome
			}
			b.ReportAllocs()
			for b.Loop() {
				attempt(p, kind == "cleanups")
			}
		})
	}
}
