package explore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// A private field goes wrong in two ways: it is lost when its actor leaves memory, and it keeps the change of a method that has failed.
// So the runs keep their actors in memory, as production does, and further runs drop each actor after each method.

// instances follows the objects of the application, for the hints. Pawl does not see their private fields.
type instances struct {
	open    map[int64][]int64 // the runs on each object that have not ended, outermost first
	used    map[int64]bool    // the objects that have had a run
	failed  map[int64]string  // the last method of each object that has failed
	reused  bool              // an object has had several runs
	dropped bool              // an object was dropped by the schedule
	hints   []string
}

func newInstances() instances {
	in := instances{}
	in.forget()
	return in
}

// forget is called at a death, after which the numbers of the objects begin anew.
func (in *instances) forget() {
	in.open, in.used, in.failed = map[int64][]int64{}, map[int64]bool{}, map[int64]string{}
}

const undoesOnlyState = " Pawl undoes only the changes of state: check first, and change private fields afterwards."

// begin notes a run message.
func (in *instances) begin(m *lines.Message) {
	if m.Obj == 0 || strings.HasPrefix(m.Method, "@") { // a workflow or an undo function has no fields
		return
	}
	if method := in.failed[m.Obj]; method != "" {
		in.hint(method + " failed without a write, so its actor stays in memory, with any change of a private field." + undoesOnlyState)
	}
	in.reused = in.reused || in.used[m.Obj]
	in.used[m.Obj], in.open[m.Obj] = true, append(in.open[m.Obj], m.Run)
}

// sent notes a message of the application about a run, which may be nil.
func (in *instances) sent(m, run *lines.Message) {
	if m.Op != "end" || run == nil || !slices.Contains(in.open[run.Obj], m.Run) {
		return
	}
	switch {
	case m.Error == nil:
	case len(in.open[run.Obj]) > 1:
		in.hint(fmt.Sprintf("the callback %s failed, and the waiting method continues with any change of a private field.%s", name(&run.Target), undoesOnlyState))
	default:
		in.failed[run.Obj] = name(&run.Target)
	}
	in.open[run.Obj] = slices.DeleteFunc(in.open[run.Obj], func(n int64) bool { return n == m.Run })
}

func (in *instances) hint(text string) {
	if !slices.Contains(in.hints, text) {
		in.hints = append(in.hints, text)
	}
}

// allHints returns the hints for a run that has failed.
func (in *instances) allHints() (hints []string) {
	if hints = slices.Clone(in.hints); in.dropped {
		hints = append(hints, "in this run each actor leaves memory after each method, as an idle actor does in production. Its private fields are then lost: put state into public ones.")
	}
	return hints
}

// dropAfter lets the actor of a run leave memory when the run has ended, if the schedule says so.
func (w *world) dropAfter(end *lines.Message) {
	if run := w.story.runs[end.Run]; run != nil && w.schedule.dropsActors() && w.life.client != nil {
		w.story.instances.dropped = true
		w.life.client.Forget(engine.Actor{Type: run.To[0], ID: run.To[1]})
	}
}
