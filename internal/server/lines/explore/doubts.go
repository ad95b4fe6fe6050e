package explore

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/server/lines"
)

func isNotDone(acted *lines.Message) bool {
	return acted.Ending != nil && acted.Ending.Kind == fate.NotDone
}

// noteUnconfirmed notes that the action of a request happens at most once, and has ended in doubt.
func (s *story) noteUnconfirmed(request *lines.Message) {
	if text := fmt.Sprintf("learns that %q is unconfirmed", request.Name); s.attempts[request.Run] != nil {
		s.addNew(request.Run, text, "")
	} else {
		s.add(request.Run, text, "")
	}
	s.hint(fmt.Sprintf("the action %q happens at most once, so it is not tried again: accept one effect or none. "+
		"Catch its error, whose outcome is unknown, or a run waits for an operator's settlement.", request.Name))
}

// doubts returns hints for the reports of effects that may stand, and for the invocations that wait with an unconfirmed action.
// Neither fails a run, but they may explain a failure.
func (l *life) doubts() (hints []string) {
	if l.client == nil {
		return nil
	}
	for in, err := range l.client.Session().Operator().Invocations(l.ctx, engine.Query{Status: engine.StatusParked}) {
		switch {
		case err != nil:
			return hints // the run has its own failure
		case in.Outcome == nil || in.Outcome.Failure == nil:
		case in.Request.IsReport() && in.Outcome.Failure.InDoubt():
			hints = append(hints, "Pawl has left a report: "+in.Outcome.Failure.Message)
		case engine.FlagUnconfirmed.IsOn(in.Outcome.Failure):
			hints = append(hints, fmt.Sprintf("%v is parked: %s", in.Request.Actor, in.Why))
		}
	}
	return hints
}
