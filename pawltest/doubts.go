package pawltest

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func (e *event) isUnconfirmed() bool {
	return e.kind == acted && e.outcome.Failure != nil && engine.FlagUnconfirmed.IsOn(e.outcome.Failure)
}

// unconfirmedActions returns a hint for each action with pawl.AtMostOnce that has ended in doubt.
func unconfirmedActions(events []event) (hints []string) {
	for _, e := range events {
		if e.isUnconfirmed() {
			hints = append(hints, fmt.Sprintf("the action %q of %v happens at most once, so Pawl does not retry it after a crash or a lost response. "+
				"Your test must accept one effect or none. "+
				"Handle its error with pawl.OutcomeUnknown. Otherwise the run is parked until an operator says whether the action took effect.", e.text, e.by))
		}
	}
	return hints
}

// noteReports keeps, as hints of a failed run, the reports of effects that may stand, and of dropped starts.
func (w *World) noteReports() {
	if !w.Failed() {
		return
	}
	w.noteReportsWith(engine.CodeNotCleanedUp)
	w.mu.Lock()
	w.mu.ending = true // the time until the reports is no part of the timeline
	mayHaveDropped := slices.ContainsFunc(w.mu.events, func(e event) bool { return e.hasStartWithReply() })
	w.mu.Unlock()
	if mayHaveDropped {
		time.Sleep(engine.TimeToAsk + time.Second)
		w.noteReportsWith(engine.CodeDroppedStart)
	}
}

func (e *event) hasStartWithReply() bool {
	return slices.ContainsFunc(e.effects.Requests, func(r *engine.Request) bool { return r.Starter != nil }) ||
		slices.ContainsFunc(e.effects.Offers, func(o engine.Offer) bool { return o.NextRun != nil && o.NextRun.Starter != nil })
}

func (w *World) noteReportsWith(code string) {
	for in, err := range w.client.operator().Invocations(background, engine.Query{Status: engine.StatusParked}) {
		if err != nil {
			return // the run has its own failure
		}
		if o := in.Outcome; o != nil && o.Failure != nil && o.Failure.Code == code {
			w.reports = append(w.reports, "Pawl has left a report: "+o.Failure.Message)
		}
	}
}
