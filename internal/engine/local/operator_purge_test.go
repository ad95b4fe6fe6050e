package local

import (
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// stillProbe notes whether its actors were held back when a request of theirs was ended.
type stillProbe struct {
	*probe
	moving int
}

func (p *stillProbe) Cancel(r *engine.Request, o *engine.Outcome, begun bool) {
	p.note(func() {
		if !p.paused[r.Actor] {
			p.moving++
		}
	})
	p.probe.Cancel(r, o, begun)
}

// A purge takes several records when much has waited for the actor. Nothing begins there
// in between, and afterwards it is as if it had been one.
func TestPurgeOfMany(t *testing.T) {
	w := newWorld(t, "durability=process")
	h := &stillProbe{probe: newProbe()}
	s := w.joinAs("c", h, "A")
	a := engine.Actor{Type: "A", ID: "a"}
	var ids []engine.ID
	for i := range 5*flow.PurgedAtOnce + 1 {
		r := call(s, a.Type, a.ID)
		ids = append(ids, r.ID)
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{
			Requests:  []*engine.Request{r},
			Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{Actor: a, Name: fmt.Sprint(i), Method: "ring", Due: w.e.set.Now().Add(time.Hour)}}},
		}); err != nil {
			t.Fatal(err)
		}
	}
	op := s.Operator()
	if err := op.Write(bg, a, []engine.Write{put("cell", "v")}); err != nil {
		t.Fatal(err)
	}
	h.note(func() { h.begun[ids[0]] = true })
	if err := op.Purge(bg, a); err == nil {
		t.Error("an actor on which code runs was purged")
	}
	if n := w.e.mu.flow.Count[flow.InFlow]; n != len(ids) {
		t.Errorf("a purge that was refused has left %d of %d", n, len(ids))
	}
	h.note(func() { h.begun[ids[0]] = false })
	if err := op.Purge(bg, a); err != nil {
		t.Fatal(err)
	}
	for _, id := range ids {
		if r := h.response(t, id); r.Outcome.Failure == nil || r.Outcome.Failure.Code != string(engine.ErrCanceled) {
			t.Fatalf("%v has ended with %v", id, r.Outcome)
		}
	}
	if h.moving > 0 || h.paused[a] {
		t.Errorf("%d requests were ended while others could begin; paused at the end: %v", h.moving, h.paused[a])
	}
	fields, err := s.Load(bg, a)
	reminders, err2 := s.Reminders(bg, a)
	if len(fields)+len(reminders) > 0 || err != nil || err2 != nil {
		t.Errorf("left: %v %v, %v %v", fields, reminders, err, err2)
	}
	w.crash()
}
