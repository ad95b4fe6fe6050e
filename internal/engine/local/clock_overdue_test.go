package local

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// closeAuctions sets a reminder for each of n auctions. They are due in the order of their numbers, from one hour on.
func (w *timed) closeAuctions(n int) {
	ef := &engine.Effects{}
	for i := range n {
		ef.Reminders = append(ef.Reminders, engine.ReminderChange{Reminder: engine.Reminder{
			Actor: engine.Actor{Type: "A", ID: fmt.Sprint("auction ", i)}, Name: "close", Method: "close", Due: w.start.Add(time.Hour + time.Duration(i)),
		}})
	}
	for part := range slices.Chunk(ef.Reminders, 100) {
		if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Reminders: part}); err != nil {
			w.t.Fatal(err)
		}
	}
}

// firstMethods ends the first n requests of an actor as they are delivered, and returns their methods.
func (w *timed) firstMethods(id string, n int) (methods []string) {
	for i := range n {
		var own []*engine.Request
		w.p.until(w.t, "a request for "+id, func() bool {
			own = nil
			for _, d := range w.p.deliveries {
				if d.Request.Actor.ID == id {
					own = append(own, d.Request)
				}
			}
			return len(own) > i
		})
		methods = append(methods, own[i].Method)
		w.finish(w.s, attempt(own[i], 1), nil, value(""))
	}
	return methods
}

func bid(r *engine.Request) *engine.Request {
	r.Method = "bid"
	return r
}

func TestOverdueRemindersComeBeforeLaterRequests(t *testing.T) {
	t.Parallel()
	const auctions, bids = 3000, 20
	for name, newWorld := range map[string]func(*testing.T) *timed{"in memory": newTimed, "on disk": newPaged} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.closeAuctions(auctions)
			w.settle()
			w.h.Close()
			w.set(2 * time.Hour)
			w.open()
			w.s, w.p = w.join("c", "A")
			for i := range bids {
				w.send(w.s, engine.Attempt{}, bid(call(w.s, "A", fmt.Sprint("auction ", auctions-1-i))))
			}
			early := 0
			for i := range bids {
				if w.firstMethods(fmt.Sprint("auction ", auctions-1-i), 1)[0] != "close" {
					early++
				}
			}
			if early > 0 {
				t.Errorf("%d of %d late bids come before their auction closes", early, bids)
			}
		})
	}
}

func TestOverdueTimersKeepTheirOrderBeforeARequest(t *testing.T) {
	t.Parallel()
	senders := map[string]func(w *timed, running *engine.Request){
		"a client": func(w *timed, _ *engine.Request) { w.send(w.s, engine.Attempt{}, bid(call(w.s, "A", "1"))) },
		"an outcome": func(w *timed, running *engine.Request) {
			w.finish(w.s, attempt(running, 1), &engine.Effects{Requests: []*engine.Request{bid(tell(w.s, "A", "1"))}}, value(""))
		},
		"a tail call": func(w *timed, running *engine.Request) {
			w.finish(w.s, attempt(running, 1), nil, &engine.Outcome{Tail: running.Tail(engine.Actor{Type: "A", ID: "1"}, "bid", nil, false)})
		},
	}
	for sender, send := range senders {
		for place, newWorld := range map[string]func(*testing.T) *timed{"in memory": newTimed, "on disk": newPaged} {
			t.Run(sender+" "+place, func(t *testing.T) {
				w := newWorld(t)
				w.closeAuctions(500) // the clock begins with these
				w.remind("close", 4*time.Hour, 0, engine.FireOnce)
				w.remind("report", 2*time.Hour, 3*time.Hour, engine.FireAll)
				w.remind("archive", 7*time.Hour, 0, engine.FireOnce)
				w.delay("delayed bid", 3*time.Hour)
				running := call(w.s, "A", "2")
				w.send(w.s, engine.Attempt{}, running)
				w.settle()
				w.set(6 * time.Hour)
				send(w, running)
				want := []string{"report", "delayed bid", "close", "report", "bid"}
				if got := w.firstMethods("1", len(want)); !slices.Equal(got, want) {
					t.Errorf("the actor gets %q, want %q", got, want)
				}
			})
		}
	}
}
