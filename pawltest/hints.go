package pawltest

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// hints returns the mistakes that the events of a failed run prove, and how to fix
// them: state in a plain field, a lost answer, or at least the methods that ran again.
func (w *World) hints() []string {
	w.mu.Lock()
	events := w.mu.events
	ofMemory := w.memoryHints(events)
	w.mu.Unlock()
	list := slices.Concat(ofMemory, lostAnswers(events), unconfirmedActions(events), replayHints(events))
	if len(list) > 0 {
		return list
	}
	return append(callsMadeAgain(events), runAgain(events)...)
}

// stepOf identifies a step of an invocation.
type stepOf struct {
	id   engine.ID
	step uint32
}

func (a *attempt) step() stepOf { return stepOf{a.ID, a.Step} }

// callsMadeAgain returns a hint for each call that a retry has made as a new invocation. Pawl has seen no effect of the first one.
func callsMadeAgain(events []event) (hints []string) {
	first := map[uint64]engine.ID{} // all attempts of a method give a call the same first half of its id
	for _, e := range events {
		if e.kind != ended || !e.by.Unnamed || e.outcome.Failure != nil {
			continue
		}
		if id, known := first[e.by.ID.Hi]; known && id != e.by.ID {
			hints = append(hints, fmt.Sprintf("a retry called %s again, because Pawl saw no effect of the first call. "+
				"If that method changes anything outside of its durable fields, move the change into pawl.Act.", nameOf(e.by.Request)))
		}
		first[e.by.ID.Hi] = e.by.ID
	}
	return slices.Compact(hints)
}

// runAgain returns hints for methods that ran more than once.
func runAgain(events []event) []string {
	var hints []string
	for i, e := range events {
		if e.kind != died || e.at == nil {
			continue
		}
		for _, later := range events[i:] {
			if later.kind == begins && later.by.n > 1 && later.by.ID == e.at.run.ID && later.by.Step == e.at.run.Step {
				if later.by.IsRun() {
					hints = append(hints, fmt.Sprintf("%s is a workflow, so its function runs again from the top after each long wait and each crash. "+
						"Move every side effect into pawl.Act, and give the service pawl.StepID(ctx) as its idempotency key. "+
						"If it takes no key, use pawl.AtMostOnce.", later.by.Actor))
					break
				}
				hints = append(hints, fmt.Sprintf("%s ran again from its beginning after a crash, "+
					"and so repeated its side effects, such as writes to a file, a service or shared memory. "+
					"Move them into pawl.Act, and give the service "+
					"pawl.StepID(ctx) as its idempotency key. Or read in one method, and pass the value with pawl.TailSelf to a second method that writes.", nameOf(later.by.Request)))
				break
			}
		}
	}
	return hints
}
