package explore

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/server/lines"
)

// A delay is an advance in the code of an action, by which a fake plays a request that takes time. It is a point for a death or a
// cancel. After a death it gets no answer, so the action does not continue.

// noteDelay notes a message of the application if it is a delay, and reports whether it is. An advance names no run, so it is
// that of the action whose code has the turn.
func (w *world) noteDelay(m *lines.Message) bool {
	if s := w.parties.byRun[scenario]; m.Op != "advance" || s != nil && s.busy() {
		return false
	}
	for _, run := range slices.Sorted(maps.Keys(w.parties.byRun)) {
		if p := w.parties.byRun[run]; p.actions > len(p.delays)+p.openRequestsOf(run) && w.story.runs[run] != nil {
			p.delays, w.delays[m.N] = append(p.delays, m.N), run
			return true
		}
	}
	return false
}

// openRequestsOf counts the requests to other runs whose replies the actions of a run are waiting for. Those actions cannot advance.
func (p *party) openRequestsOf(run int64) (n int) {
	for _, m := range p.outside {
		if m.Action != "" && m.Of == run {
			n++
		}
	}
	return n
}

// pointInDelay counts the point of an advance, if that is a delay.
func (w *world) pointInDelay(m *lines.Message) error {
	run, isDelay := w.delays[m.N]
	if !isDelay {
		return nil
	}
	w.story.add(run, "waits in its action for "+span(m.Within.Duration()), m.Where)
	died, err := w.point(w.cancellable(run), "during that wait")
	if died {
		w.story.hint(m.Where + ": the process died during a request, which may still take effect. Pass the action's key to the service. " +
			"If it takes no key, declare the action as at most once.")
	}
	return err
}
