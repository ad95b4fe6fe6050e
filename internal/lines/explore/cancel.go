package explore

import (
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/lines"
)

// A schedule has a negative number for a cancel at a point. It is for the invocation that the
// scenario has started, if the point belongs to that one or to a callee.

// noteStart notes an invocation that the scenario has started, by the answer to its request.
func (w *world) noteStart(answer *lines.Message) {
	var id string
	if m := w.story.asked[answer.N]; m != nil && m.Op == "start" && m.Run == scenario && json.Unmarshal(answer.Value, &id) == nil {
		w.started[id] = true
	}
}

// cancellable returns the started invocation to which a run belongs, or the zero id.
func (w *world) cancellable(run int64) engine.ID {
	r := w.story.runs[run]
	if r == nil || len(w.started) == 0 {
		return engine.ID{}
	}
	id, _ := engine.ParseID(r.Inv) // the engine has sent it
	in, err := w.life.client.Session().Operator().Invocation(w.life.ctx, id)
	if err == nil && in.Request.Delegation != nil && w.started[in.Request.Delegation.For.String()] {
		return in.Request.Delegation.For
	}
	if err != nil || !w.started[in.Request.Root().ID.String()] {
		return engine.ID{}
	}
	return in.Request.Root().ID
}

// cancelAtPoint cancels an invocation if the schedule has that for the next point.
func (w *world) cancelAtPoint(id engine.ID, when string) error {
	if id.IsZero() || !w.started[id.String()] {
		return nil
	}
	point := w.points + 1
	if w.cancelPoints = append(w.cancelPoints, point); !slices.Contains(w.schedule, -point) {
		return nil
	}
	delete(w.started, id.String())
	w.story.lines = append(w.story.lines, [2]string{"", "the test cancels its invocation " + when})
	return w.life.client.Stop(w.life.ctx, []engine.ID{id}, "cancelled by explore")
}

// successors returns the schedules with one death or cancel more, after those of this run. A death
// may follow a cancel at the same point.
func (w *world) successors(o Options) (next [][]int) {
	deaths, cancels, lastDeath, lastCancel := 0, 0, 0, 0
	for _, p := range w.schedule {
		if p > 0 {
			deaths, lastDeath = deaths+1, p
		} else {
			cancels, lastCancel = cancels+1, -p
		}
	}
	for _, p := range w.cancelPoints {
		if cancels < o.Cancels && p > max(lastDeath, lastCancel) {
			next = append(next, append(slices.Clone(w.schedule), -p))
		}
	}
	for p := max(lastDeath+1, lastCancel); p <= w.points && deaths < o.Failures; p++ {
		next = append(next, append(slices.Clone(w.schedule), p))
	}
	return next
}
