package pawltest

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/errmark"
)

func (e *event) isUnconfirmed() bool {
	return e.kind == acted && e.outcome.Failure != nil && errmark.Unconfirmed.IsOn(e.outcome.Failure)
}

// unconfirmedActions returns a hint for each action with pawl.AtMostOnce that has ended in doubt.
func unconfirmedActions(events []event) (hints []string) {
	for _, e := range events {
		if e.isUnconfirmed() {
			hints = append(hints, fmt.Sprintf("the action %q of %v happens at most once, so it is not tried again: accept one effect or none. "+
				"Handle its error with pawl.OutcomeUnknown, or a run waits for an operator's settlement.", e.text, e.by))
		}
	}
	return hints
}

// noteReports keeps, as hints of a failed run, the reports of effects that may stand.
func (w *World) noteReports() {
	if !w.Failed() {
		return
	}
	for in, err := range w.client.operator().Invocations(background, engine.Query{Status: engine.StatusParked}) {
		if err != nil {
			return // the run has its own failure
		}
		if o := in.Outcome; o != nil && o.Failure != nil && o.Failure.Code == engine.CodeNotCleanedUp {
			w.reports = append(w.reports, "Pawl has left a report: "+o.Failure.Message)
		}
	}
}
