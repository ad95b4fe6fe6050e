package enginetest

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var schedules = []test{
	{"pages have each reminder once, and triggers with one key fire once", func(w *World) {
		w.On("A.ring", func(s *Scene) dispatch.Result { s.Say("ring"); return value("") })
		n, listed := w.Node(), ""
		for _, id := range []string{"c", "a", "e", "b", "d"} {
			r := engine.Reminder{Actor: engine.Actor{Type: "A", ID: id}, Name: "r", Method: "ring", Every: time.Hour, Within: time.Hour, Due: time.Now().Add(time.Hour)}
			w.ends(n.Remind(w.ctx, engine.ReminderChange{Reminder: r}), nil)
		}
		for cursor, more := "", true; more; more = cursor != "" {
			page, next, err := n.PageOfReminders(w.ctx, "A", cursor, 2)
			w.ends(err, nil)
			for _, r := range page {
				listed += fmt.Sprint(r.Actor.ID, r.Within.Hours())
			}
			cursor = next
		}
		w.gives(listed, "a1b1c1d1e1")
		for range 2 {
			fired, err := n.Trigger(w.ctx, engine.Actor{Type: "A", ID: "a"}, "r", "k")
			w.ends(err, nil)
			_, err = n.Await(w.ctx, fired.ID)
			w.ends(err, nil)
		}
		w.Times("ring", 1)
	}},
	{"an operator's change stays until the code changes, and a pause until it is ended", func(w *World) {
		w.On("A.ring", func(s *Scene) dispatch.Result { s.Say("ring"); return value("") })
		n, a := w.Node(), engine.Actor{Type: "A", ID: "a"}
		set := func(every time.Duration, operator bool, want string) {
			w.Helper()
			r := engine.Reminder{Actor: a, Name: "r", Method: "ring", Every: every, Due: time.Now().Add(every), Edited: operator}
			if !operator {
				r.Declare(time.Time{})
			}
			w.ends(n.Remind(w.ctx, engine.ReminderChange{Reminder: r}), nil)
			rs, err := n.Session().Reminders(w.ctx, a)
			w.ends(err, nil)
			w.gives(fmt.Sprintf("%v edited=%t paused=%t", rs[0].Every, rs[0].Edited, rs[0].Paused), want)
		}
		w.ends(n.Session().Operator().PauseReminder(w.ctx, a, "r", true), engine.ErrNotFound)
		set(time.Hour, false, "1h0m0s edited=false paused=false")
		set(2*time.Hour, true, "2h0m0s edited=true paused=false")
		w.ends(n.Session().Operator().PauseReminder(w.ctx, a, "r", true), nil)
		w.Crash()
		n = w.Node()
		set(time.Hour, false, "2h0m0s edited=true paused=true")
		set(50*time.Millisecond, false, "50ms edited=false paused=true")
		w.Times("ring", 0)
		w.ends(n.Session().Operator().PauseReminder(w.ctx, a, "r", false), nil)
		w.Hear("ring", "ring")
	}},
}
