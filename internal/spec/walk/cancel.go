package walk

import (
	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/program"
)

// canceled adds the events that follow a cancel: the end of an unwanted request, and the error of an
// open question.
func canceled(cs []choice, s *spec.State) []choice {
	for at := range s.F {
		if q := &s.F[at]; q.Unwanted || s.Mutants.Has(spec.StopRefusesLater) && !q.Response && q.Attempts == 0 && s.Marked(q.Return) {
			cs = append(cs, choice{event: spec.Event{Rule: spec.RuleAnswer, ID: q.ID, Value: program.Canceled}})
		}
	}
	for _, q := range s.Open {
		if s.Marked(q.Return) {
			cs = append(cs, choice{event: spec.Event{Rule: spec.RuleReply, ID: q.ID, Value: program.Canceled, Failed: true}})
		}
	}
	return cs
}
