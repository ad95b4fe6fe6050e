package explore

import (
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// A cancel at a point is for the invocation that the scenario has started, if the point belongs to
// that invocation or to a callee.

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
	if w.cancelPoints = append(w.cancelPoints, point); !w.schedule.has(cancel, point) {
		return nil
	}
	delete(w.started, id.String())
	w.story.event("the test cancels its invocation " + when)
	return w.life.client.Stop(w.life.ctx, []engine.ID{id}, "canceled by explore")
}
