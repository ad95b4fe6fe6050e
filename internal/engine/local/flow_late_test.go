package local

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// manyTells returns two tells for each of many actors.
func manyTells(s engine.Session) *engine.Effects {
	ef := &engine.Effects{}
	for i := range 2 * many {
		ef.Requests = append(ef.Requests, tell(s, "A", fmt.Sprint("told", i%many)))
	}
	return ef
}

func keyedTell(s engine.Session, typ, id, key string) *engine.Request {
	r := keyed(s, typ, id, key)
	r.Kind = engine.KindTell
	return r
}

// finishLate is Finish up to the end of the record's hold: the tells have not entered the flow.
func (w *world) finishLate(s engine.Session, r *engine.Request, made *engine.Effects, o *engine.Outcome) {
	w.t.Helper()
	by, ef, own := attempt(r, 1), w.e.effectsOf(engine.Attempt{}, made), s.(*session)
	x, rec := endingOf(by, made, o, w.e.set.Now()), own.encoder(by)
	flow.WriteEffects(rec, by.ID, &ef)
	rec.Outcome(record.OpOutcome, &x)
	w.e.mu.lockAhead()
	defer w.e.mu.Mutex.Unlock()
	if _, err := own.finish(w.e.mu.flow.Requests[r.ID], by, &ef, &x, rec); err != nil {
		w.t.Fatal(err)
	}
}

// isShort checks that do takes only short holds, and leaves no late work.
func (w *world) isShort(what string, do func()) {
	w.t.Helper()
	got := w.holds(func() {
		if do(); w.hasLate() {
			w.t.Errorf("%s: work is left", what)
		}
	})
	if got.seen > flow.PerHold {
		w.t.Errorf("%s: one hold of the mutex has looked at %d entries", what, got.seen)
	}
}

func (w *world) hasLate() bool {
	w.e.mu.lockAhead()
	defer w.e.mu.Unlock()
	return w.e.mu.flow.IsLate()
}

// deliveredTo returns the deliveries to one actor, in order.
func (p *probe) deliveredTo(a engine.Actor) (ids []engine.ID) {
	p.note(func() {
		for _, d := range p.deliveries {
			if d.Request.Actor == a {
				ids = append(ids, d.Request.ID)
			}
		}
	})
	return ids
}

func TestManyTellsTakeShortHolds(t *testing.T) {
	future := time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, change := range map[string]func(engine.Session, *engine.Effects){
		"plain": func(engine.Session, *engine.Effects) {},
		"to one actor": func(_ engine.Session, ef *engine.Effects) {
			for _, r := range ef.Requests {
				r.Actor.ID = "one"
			}
		},
		"delayed": func(_ engine.Session, ef *engine.Effects) {
			for _, r := range ef.Requests {
				r.NotBefore = future
			}
		},
		"with a reminder": func(_ engine.Session, ef *engine.Effects) {
			ef.Reminders = []engine.ReminderChange{{Reminder: engine.Reminder{
				Actor: engine.Actor{Type: "A", ID: "1"}, Name: "r", Method: "ring", Due: future,
			}}}
		},
		"with keys": func(s engine.Session, ef *engine.Effects) {
			for i, r := range ef.Requests {
				ef.Requests[i] = keyedTell(s, "A", r.Actor.ID, fmt.Sprint(i))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "durability=process")
			s, _ := w.join("c", "A")
			sender, ef := call(s, "A", "sender"), manyTells(s)
			change(s, ef)
			w.send(s, engine.Attempt{}, sender)
			got := w.holds(func() { w.finish(s, attempt(sender, 1), ef, value("")) })
			if got.seen > flow.PerHold {
				t.Errorf("one hold of the mutex has looked at %d entries", got.seen)
			}
			if got.n > 5*many { // the look-ups of each key, but no new beginning after each
				t.Errorf("%d holds of the mutex", got.n)
			}
			if n := len(w.e.mu.flow.Requests); n != 2*many {
				t.Errorf("%d invocations, want %d", n, 2*many)
			}
			w.crash()
		})
	}
}

// Each case acts while the tells of a record are late. The crash compares the flow with that of a replay.
func TestLateTellsKeepTheirPlaces(t *testing.T) {
	told := engine.Actor{Type: "A", ID: fmt.Sprint("told", many-1)}
	type scene struct {
		*world
		s     engine.Session
		other *engine.Request // runs
		ef    *engine.Effects
	}
	for _, c := range []struct {
		name string
		do   func(x scene) (behind *engine.Request)
	}{
		{"a call to a told actor", func(x scene) *engine.Request {
			r := call(x.s, told.Type, told.ID)
			x.send(x.s, engine.Attempt{}, r)
			return r
		}},
		{"a tail call to a told actor", func(x scene) *engine.Request {
			x.finish(x.s, attempt(x.other, 1), nil, &engine.Outcome{Tail: x.other.Tail(told, "M", nil, false)})
			return x.other
		}},
		{"a duplicate of a key", func(x scene) *engine.Request {
			x.send(x.s, engine.Attempt{}, keyedTell(x.s, told.Type, told.ID, "key"))
			return nil
		}},
		{"more late tells", func(x scene) *engine.Request {
			ef := &engine.Effects{}
			for range many {
				ef.Requests = append(ef.Requests, tell(x.s, "A", "further"))
			}
			x.finish(x.s, attempt(x.other, 1), ef, value(""))
			return nil
		}},
		{"a look at a tell", func(x scene) *engine.Request {
			if _, err := x.s.Operator().Invocation(bg, x.ef.Requests[2*many-1].ID); err != nil {
				x.t.Error(err)
			}
			return nil
		}},
		{"a checkpoint", func(x scene) *engine.Request {
			if err := x.e.checkpoint(); err != nil {
				x.t.Error(err)
			}
			return nil
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "durability=process")
			s, h := w.join("c", "A")
			sender, other, ef := call(s, "A", "sender"), call(s, "A", "other"), manyTells(s)
			ef.Requests[2*many-1] = keyedTell(s, told.Type, told.ID, "key")
			want := []engine.ID{ef.Requests[many-1].ID, ef.Requests[2*many-1].ID}
			w.send(s, engine.Attempt{}, sender, other)
			w.finishLate(s, sender, ef, value(""))
			if behind := c.do(scene{w, s, other, ef}); behind != nil {
				want = append(want, behind.ID)
			}
			w.holds(func() {})
			if got := h.deliveredTo(told); !slices.Equal(got, want) {
				t.Errorf("delivered %v, want %v", got, want)
			}
			w.crash()
		})
	}
}

func TestOtherActorsGoAheadOfLateTells(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	for actionAttempt := range 10 { // a goroutine of the engine may take the mutex, and enter the tells
		sender, quiet := call(s, "A", fmt.Sprint("sender", actionAttempt)), call(s, "A", fmt.Sprint("quiet", actionAttempt))
		w.send(s, engine.Attempt{}, sender)
		w.holds(func() {}) // enters those of the last attempt
		w.finishLate(s, sender, manyTells(s), value(""))
		w.send(s, engine.Attempt{}, quiet, keyedTell(s, "A", "keyed", fmt.Sprint(actionAttempt)))
		if _, err := s.Load(bg, quiet.Actor); err != nil {
			t.Fatal(err)
		}
		w.finish(s, attempt(quiet, 1), &engine.Effects{Writes: []engine.Write{put("c", "v")}}, value(""))
		if w.hasLate() {
			w.crash()
			return
		}
	}
	t.Error("the call has waited for the tells")
}

// longLine sends many tells to one actor.
func (w *world) longLine(s engine.Session, a engine.Actor) (ids []engine.ID) {
	for range many {
		r := tell(s, a.Type, a.ID)
		w.send(s, engine.Attempt{}, r)
		ids = append(ids, r.ID)
	}
	return ids
}

func TestLongLinesAreDeliveredInParts(t *testing.T) {
	w := newWorld(t, "durability=process")
	client, _ := w.join("client")
	a := engine.Actor{Type: "A", ID: "1"}
	want := w.longLine(client, a)
	var first, second engine.Session
	var h *probe
	check := func(what string, do func()) {
		t.Helper()
		w.isShort(what, do)
		if got := h.deliveredTo(a); !slices.Equal(got, want) {
			t.Errorf("%s: %d deliveries, want %d in order", what, len(got), len(want))
		}
	}
	check("join", func() { first, h = w.join("first", "A") })
	second, h = w.join("second", "A")
	check("failure", func() {
		if err := w.e.Fail(first); err != nil {
			t.Fatal(err)
		}
	})
	want = append(want, want...)
	check("give back", func() { second.GiveBack(a, h.deliveries[0].Token) })
}

// A long line waits behind one request, and is delivered when an operator deals with that.
func TestLinesAreReleasedInParts(t *testing.T) {
	a := engine.Actor{Type: "A", ID: "1"}
	parked := func(w *world, s engine.Session) *engine.Request {
		r := call(s, a.Type, a.ID)
		w.send(s, engine.Attempt{}, r)
		next := r.Tail(a, "M", nil, true)
		w.finish(s, attempt(r, 1), nil, &engine.Outcome{Tail: next})
		_, err := s.Park(attempt(next, 1), engine.Fail(engine.ErrBadState, "no"))
		w.succeeds(err)
		return r
	}
	unhosted := func(w *world, s engine.Session) *engine.Request {
		r := tell(s, a.Type, a.ID)
		r.Method = "Missing"
		w.send(s, engine.Attempt{}, r)
		return r
	}
	for name, c := range map[string]struct {
		first func(*world, engine.Session) *engine.Request
		act   func(engine.Operator, engine.ID) error
	}{
		"resume": {parked, func(o engine.Operator, id engine.ID) error { return o.Resume(bg, id) }},
		"skip":   {parked, func(o engine.Operator, id engine.ID) error { return o.Skip(bg, id) }},
		"cancel": {unhosted, func(o engine.Operator, id engine.ID) error { return o.Cancel(bg, id, "", false) }},
	} {
		t.Run(name, func(t *testing.T) {
			w, h := newWorld(t, "durability=process"), newProbe()
			s := w.joinWith("c", h, []string{"A"}, []string{"M"})
			first := c.first(w, s)
			want := w.longLine(s, a)
			w.isShort(name, func() { w.succeeds(c.act(s.Operator(), first.ID)) })
			got := slices.DeleteFunc(h.deliveredTo(a), func(id engine.ID) bool { return id == first.ID })
			if !slices.Equal(got, want) {
				t.Errorf("%d deliveries, want %d in order", len(got), len(want))
			}
			w.crash()
		})
	}
}

// Requests that were delivered end while the rest of their line is not delivered yet.
func TestLateLineWhileRequestsEnd(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, h := w.join("c", "A")
	a := engine.Actor{Type: "A", ID: "1"}
	want := w.longLine(s, a)
	w.vacateLate(a)
	for i := 0; w.hasLate(); {
		w.e.mu.lockAhead()
		for n := 0; n < 7 && w.e.mu.flow.IsLate(); n++ {
			w.e.mu.flow.DoLate()
		}
		w.e.mu.Mutex.Unlock()
		if len(h.deliveredTo(a)) > many+i {
			w.finish(s, engine.Attempt{ID: want[i], Step: 1, N: 1}, nil, value(""))
			i++
		}
	}
	if got := h.deliveredTo(a); !slices.Equal(got, slices.Concat(want, want)) {
		t.Errorf("%d deliveries, want %d in order", len(got), 2*many)
	}
}

// vacateLate is placeAnew up to the end of its first hold.
func (w *world) vacateLate(a engine.Actor) {
	w.e.mu.Lock()
	defer w.e.mu.Mutex.Unlock()
	f := w.e.mu.flow
	f.PutOffLine(f.Actors.Get(a)).Vacated = new(flow.Batches[*flow.Pending])
}

// A request that arrives while a line is delivered comes after it.
func TestLateLineKeepsItsOrder(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, h := w.join("c", "A")
	a := engine.Actor{Type: "A", ID: "1"}
	sender := call(s, "A", "sender")
	w.send(s, engine.Attempt{}, sender)
	for name, reach := range map[string]func() engine.ID{
		"a request that waits": func() engine.ID {
			r := tell(s, a.Type, a.ID)
			w.send(s, engine.Attempt{}, r)
			return r.ID
		},
		"a request that does not": func() engine.ID {
			r := tell(s, a.Type, a.ID)
			w.finishLate(s, sender, &engine.Effects{Requests: []*engine.Request{r}}, value(""))
			return r.ID
		},
	} {
		a.ID = name
		want := w.longLine(s, a)
		w.vacateLate(a)
		want = append(slices.Concat(want, want), reach())
		if got := h.deliveredTo(a); !slices.Equal(got, want) {
			t.Errorf("%s: %d deliveries, want %d in order", name, len(got), len(want))
		}
	}
}

func TestOwnTailCallIsBehindLateTells(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, h := w.join("c", "A")
	sender, ef := call(s, "A", "sender"), manyTells(s)
	told := ef.Requests[many-1].Actor
	w.send(s, engine.Attempt{}, sender)
	var want []engine.ID
	for _, r := range ef.Requests[:many] {
		r.Actor, want = told, append(want, r.ID)
	}
	want = append(want, ef.Requests[2*many-1].ID, sender.ID)
	w.isShort("the outcome", func() {
		w.finish(s, attempt(sender, 1), ef, &engine.Outcome{Tail: sender.Tail(told, "M", nil, false)})
	})
	if got := h.deliveredTo(told); !slices.Equal(got, want) {
		t.Errorf("%d deliveries, want %d in order", len(got), len(want))
	}
	w.crash()
}

// A key that is known, or is twice in the record, takes no place.
func TestLateTellsWithKnownKeys(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	sender, ef := call(s, "A", "sender"), manyTells(s)
	w.send(s, engine.Attempt{}, sender, keyedTell(s, "A", "told1", "known"))
	ef.Requests[1] = keyedTell(s, "A", "told1", "known")
	ef.Requests[2], ef.Requests[many+2] = keyedTell(s, "A", "told2", "twice"), keyedTell(s, "A", "told2", "twice")
	w.finish(s, attempt(sender, 1), ef, value(""))
	if n := len(w.e.mu.flow.Requests); n != 2*many-1 {
		t.Errorf("%d invocations, want %d", n, 2*many-1)
	}
	w.crash()
}

// Senders, checkpoints and lists run concurrently. Deliveries are in the order of the journal.
func TestLateTellsBesideOthers(t *testing.T) {
	w := newWorld(t, "durability=process&in_memory=20000")
	s, h := w.join("c", "A")
	var all sync.WaitGroup
	run := func(n int, do func(i int) error) {
		all.Go(func() {
			for i := range n {
				if err := do(i); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for range 2 {
		run(3, func(int) error {
			_, err := s.Send(engine.Attempt{}, manyTells(s))
			return err
		})
	}
	for _, name := range []string{"told", "quiet"} {
		run(many, func(i int) error {
			_, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(s, "A", fmt.Sprint(name, i))}})
			return err
		})
	}
	run(3, func(int) error { return w.e.checkpoint() })
	all.Wait()
	newest := map[engine.Actor]engine.Position{}
	for _, d := range h.deliveries {
		if d.At < newest[d.Request.Actor] {
			t.Fatalf("%v: record %v was delivered after %v", d.Request.Actor, d.At, newest[d.Request.Actor])
		}
		newest[d.Request.Actor] = d.At
	}
	if n := len(h.deliveries); n != 14*many {
		t.Errorf("%d deliveries, want %d", n, 14*many)
	}
	w.crash()
}
