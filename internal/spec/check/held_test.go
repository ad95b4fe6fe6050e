package check

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/trace"
)

// byOperator is a record of one event that has no session.
func byOperator(e trace.Event) func(*story) {
	return func(s *story) {
		at := len(s.events)
		s.add(e)
		s.events[at].Session = 0
	}
}

func TestSettlementOfAHeldMethod(t *testing.T) {
	type lines = []func(*story)
	park, result := of(trace.Park, "i.1#1", "A/a"), of(trace.Result, "i.1#0", "A/a")
	park.Op = trace.OpHeld
	result.Callee, result.End, result.Hash = "key", trace.EndValue, "v"
	holds, settles, resumes := event(park), byOperator(result), byOperator(of(trace.Resume, "i.1#0", "A/a"))
	for name, c := range map[string]struct {
		lines   lines
		allowed bool
	}{
		"the method is held":           {lines{holds, settles, resumes, begins("i.1#2", "A/a"), ends("i.1#2", "A/a", "v")}, true},
		"it waits after a resume":      {lines{holds, resumes, settles}, true},
		"a settlement is not a resume": {lines{holds, settles, begins("i.1#2", "A/a")}, false},
		"it was never held":            {lines{fails(1), settles}, false},
		"it has ended":                 {lines{holds, resumes, begins("i.1#2", "A/a"), ends("i.1#2", "A/a", "v"), settles}, false},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Slice(tell(append(lines{asks("i", "A/a"), begins("i.1#1", "A/a")}, c.lines...)...), Options{})
			if (err == nil) != c.allowed {
				t.Errorf("allowed: %v, got %v", c.allowed, err)
			}
		})
	}
}
