package local

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// many is more of everything than one hold of the mutex may look at.
const many = 3 * flow.PerHold

// crowded is an engine with many of everything: requests that wait for a host, actors that
// a worker hosts, each with a request and with state, paused ones and reminders.
func crowded(t *testing.T) (w *world, s engine.Session, h *probe, waiting []engine.ID) {
	w = newWorld(t, "durability=process")
	s, h = w.join("c", "A")
	for i := range many {
		id := fmt.Sprint(i)
		absent, here := tell(s, "B", id), tell(s, "A", id)
		waiting = append(waiting, absent.ID)
		w.send(s, engine.Attempt{}, absent, here)
		if err := s.Operator().Write(bg, here.Actor, []engine.Write{put("cell", id)}); err != nil {
			t.Fatal(err)
		}
		if err := s.Operator().Pause(bg, here.Actor); err != nil {
			t.Fatal(err)
		}
	}
	return w, s, h, waiting
}

// No hold of the engine's mutex looks at more than it may, whatever somebody asks for.
func TestHoldsAreBounded(t *testing.T) {
	w, s, _, waiting := crowded(t)
	op := s.Operator()
	crowd := engine.Actor{Type: "B", ID: "crowd"} // has many of everything alone
	for i := range many {
		w.send(s, engine.Attempt{}, tell(s, crowd.Type, crowd.ID))
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{
			Actor: crowd, Name: fmt.Sprint(i), Method: "ring", Due: w.e.set.Now().Add(time.Hour),
		}}}}); err != nil {
			t.Fatal(err)
		}
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name string
		do   func()
	}{
		{"list all", func() {
			n := 0
			for _, err := range op.Invocations(bg, engine.Query{}) {
				must(err)
				n++
			}
			if n < 2*many {
				t.Errorf("%d invocations", n)
			}
		}},
		{"list a page", func() { w.pages("B", many/2, func() {}) }},
		{"checkpoint", func() { must(w.e.checkpoint()) }},
		{"checkpoint of all", func() {
			w.e.failCheckpoint(&checkpointing{})
			must(w.e.checkpoint())
		}},
		{"stats", func() {
			n, err := op.Stats(bg)
			must(err)
			if len(n.Paused) != many {
				t.Errorf("%d paused", len(n.Paused))
			}
		}},
		{"reports", func() {
			for _, subject := range []engine.Subject{
				engine.SubjectWaits, engine.SubjectProblems, engine.SubjectCounts, engine.SubjectActors, engine.SubjectStats,
				engine.SubjectTotals, engine.SubjectHistory, engine.SubjectActor, engine.SubjectSchedules,
			} {
				_, err := op.Report(bg, engine.Inquiry{Subject: subject, Invocation: waiting[0], Query: engine.Query{Type: crowd.Type, ID: crowd.ID}})
				must(err)
			}
		}},
		{"purge", func() { must(op.Purge(bg, crowd)) }},
		{"join", func() {
			_, h := w.join("later", "B")
			h.until(t, "all that has waited", func() bool { return len(h.deliveries) >= many })
		}},
		{"look at one", func() {
			_, err := op.Invocation(bg, waiting[0])
			must(err)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := w.holds(c.do); got.seen > flow.PerHold || got.copied > flow.CopiedPerHold {
				t.Errorf("one hold of the mutex has looked at %d entries, one has copied %d bytes", got.seen, got.copied)
			}
		})
	}
}

// holds says how the mutex was held while f ran.
func (w *world) holds(f func()) holds {
	w.e.mu.Lock()
	w.e.mu.sofar = holds{}
	w.e.mu.Unlock()
	f()
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	return w.e.mu.sofar
}

// An operation that looks at many entries lets others have the mutex in between.
func TestLongActsLetOthersIn(t *testing.T) {
	w, s, h, _ := crowded(t)
	op := s.Operator()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// tree is an invocation that waits for many, and each of those for another one.
	tree := func(id string) *engine.Request {
		root := call(s, "A", id)
		w.send(s, engine.Attempt{}, root)
		h.note(func() { h.begun[root.ID] = true })
		for i := range many {
			branch := nested(s, root, "A", fmt.Sprint(id, i))
			w.send(s, attempt(root, 1), branch)
			h.note(func() { h.begun[branch.ID] = true })
			w.send(s, attempt(branch, 1), nested(s, branch, "B", fmt.Sprint(id, i)))
		}
		return root
	}
	wide, canceled, forced := tree("wide"), tree("canceled"), tree("forced")
	written := engine.Actor{Type: "A", ID: "written"}
	var writes []engine.Write
	for i := range many {
		writes = append(writes, entry("m", fmt.Sprint(i), "v"))
	}
	entries := func() int {
		fields, err := w.e.scan(written, "m", "", math.MaxInt)
		must(err)
		return len(fields)
	}
	for _, c := range []struct {
		name string
		do   func()
	}{
		{"types", func() {
			types, err := op.Types(bg)
			must(err)
			if !slices.Equal(types, []string{"A", "B"}) {
				t.Errorf("types %v", types)
			}
		}},
		{"actors", func() {
			page, err := op.Actors(bg, "A", "1", 3)
			must(err)
			if want := []engine.Actor{{Type: "A", ID: "1"}, {Type: "A", ID: "10"}, {Type: "A", ID: "100"}}; !slices.Equal(page, want) {
				t.Errorf("actors %v", page)
			}
		}},
		{"census", func() {
			_, err := op.Report(bg, engine.Inquiry{Subject: engine.SubjectWaits})
			must(err)
		}},
		{"many writes", func() {
			must(op.Write(bg, written, writes))
			if n := entries(); n != many {
				t.Errorf("%d entries", n)
			}
		}},
		{"search for a deadlock", func() {
			w.send(s, attempt(forced, 1), nested(s, forced, "A", "wide"))
		}},
		{"cancel a tree", func() { must(op.Cancel(bg, canceled.ID, "", false)) }},
		{"cancel a tree by force", func() {
			must(op.Cancel(bg, forced.ID, "", true))
			if n := len(h.cancels); n < many {
				t.Errorf("%d were cancelled", n)
			}
		}},
		{"fail", func() {
			_, _, err := w.e.recordEnd(s.(*session).m, false)
			must(err)
			if n := w.e.mu.flow.Requests[wide.ID].Lost; n != 1 {
				t.Errorf("%d attempts are counted as lost", n)
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := w.holds(c.do)
			if got.seen > flow.PerHold || got.n < 2*many/flow.PerHold {
				t.Errorf("%d holds of the mutex, one of which has looked at %d entries", got.n, got.seen)
			}
		})
	}
	w.crash()
	if n := entries(); n != many {
		t.Errorf("%d entries after a crash", n)
	}
}

// An operation that records much lets others have the mutex in between.
func TestHoldsCopyLittle(t *testing.T) {
	w := newTimed(t)
	const size = 10 << 10
	for i := range 30 {
		if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{
			Actor: engine.Actor{Type: "A", ID: "1"}, Name: fmt.Sprint(i), Method: "ring", Due: w.start.Add(time.Second), Payload: make([]byte, size),
		}}}}); err != nil {
			t.Fatal(err)
		}
	}
	got := w.holds(func() { w.at(time.Second) })
	if got.copied < size || got.copied > flow.CopiedPerHold {
		t.Errorf("one hold of the mutex has copied %d bytes", got.copied)
	}
	w.expect("map[ring:30]")
}
