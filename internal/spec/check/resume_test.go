package check

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/trace"
)

// continues is an opening that keeps the sessions.
func continues(at uint64) func(*story) {
	return func(s *story) {
		s.events = append(s.events, trace.Event{Kind: trace.Open, At: at, Kept: true})
		s.at = at
		s.add(trace.Event{Kind: trace.Epoch, Epoch: 2, Kept: true})
	}
}

// beginsAs is the begin on A/a with a number, in another process.
func beginsAs(seq uint64, a string) func(*story) {
	e := of(trace.Begin, a, "A/a")
	e.Seq, e.Elsewhere = seq, true
	return event(e)
}

func TestSessionsThatContinue(t *testing.T) {
	type lines = []func(*story)
	first, second := beginsAs(1, "i.1#1"), beginsAs(2, "j.1#1")
	endFirst, endSecond := ends("i.1#1", "A/a", "v"), ends("j.1#1", "A/a", "v")
	for name, c := range map[string]struct {
		lines   lines
		allowed bool
	}{
		"an attempt goes on":              {lines{continues(4), endFirst}, true},
		"but not after a plain opening":   {lines{opens(4), endFirst}, false},
		"an event is repeated":            {lines{continues(4), first, endFirst}, true},
		"an attempt is repeated":          {lines{continues(4), beginsAs(2, "i.1#1")}, false},
		"an undone event is repeated":     {lines{lazily, endFirst, second, continues(4), endFirst, second, endSecond}, true},
		"an undone event is not repeated": {lines{lazily, endFirst, second, continues(4), endFirst, endSecond}, false},
		"a failure is undone":             {lines{lazily, fails(1), continues(4), endFirst}, true},
		"a failure is committed":          {lines{fails(1), continues(5), endFirst}, false},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Slice(tell(append(lines{asks("i", "A/a"), asks("j", "A/a"), first}, c.lines...)...), Options{})
			if (err == nil) != c.allowed {
				t.Errorf("allowed: %v, got %v", c.allowed, err)
			}
		})
	}
}
