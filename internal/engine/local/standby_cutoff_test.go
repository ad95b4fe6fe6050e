package local

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/queue/replica"
)

// A source that is cut off begins nothing: nothing is delivered, nothing counts any more,
// requests from outside are refused. Running attempts are recorded, and when the other
// hosts are heard again everything continues, in order.
func TestCutOffSourceBeginsNothing(t *testing.T) {
	h := newThreeHosts(t, 300*time.Millisecond)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	one, two, three := h.open(ctx, 1), h.open(ctx, 2), h.open(ctx, 3)
	e := <-one
	p := newProbe()
	s, err := e.Join(ctx, engine.Worker{Name: "c", Types: []engine.Type{{Name: "A"}, {Name: "B"}}}, p)
	if err != nil {
		t.Fatal(err)
	}
	lease := func(held bool) {
		t.Helper()
		q := e.copied.q
		if err := q.WaitStats(ctx, func(replica.Stats) bool { return q.Leased() == held }); err != nil {
			t.Fatal(err)
		}
	}
	send := func(by engine.Attempt, r *engine.Request) (engine.Position, error) {
		return s.Send(by, &engine.Effects{Requests: []*engine.Request{r}})
	}
	outer := call(s, "A", "1")
	at, err := send(engine.Attempt{}, outer)
	for errors.As(err, new(*replica.LeaseError)) { // so short a lease is also lost on a busy machine
		lease(true)
		at, err = send(engine.Attempt{}, outer)
	}
	if err == nil {
		err = s.Wait(ctx, at)
	}
	if err != nil {
		t.Fatal(err)
	}
	p.delivery(t, outer.ID, 1)
	h.cut(1, true)
	lease(false)
	if s.Committed(at) {
		t.Error("what has counted is acted on at a source that is cut off")
	}
	if _, err := send(engine.Attempt{}, call(s, "A", "2")); !errors.Is(err, engine.ErrUnavailable) || !errors.As(err, new(*replica.LeaseError)) {
		t.Errorf("a request from outside: %v", err)
	}
	first, second := nested(s, outer, "B", "1"), nested(s, outer, "B", "1")
	for _, r := range []*engine.Request{first, second} {
		if _, err := send(attempt(outer, 1), r); err != nil {
			t.Fatal(err)
		}
	}
	p.note(func() {
		if n := len(p.deliveries); n != 1 {
			t.Errorf("%d deliveries, want only that from before", n)
		}
	})
	other, err := e.Join(short(t), engine.Worker{Name: "d"}, newProbe())
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("join a source that is cut off: %v %v", other, err)
	}
	h.cut(1, false)
	p.delivery(t, second.ID, 1)
	p.note(func() {
		if n := len(p.deliveries); n != 3 || p.deliveries[1].Request.ID != first.ID {
			t.Errorf("delivered: %+v, want the two calls once, in order", p.deliveries)
		}
	})
	// A tail call that keeps the lock is delivered at once: else the worker would begin the second call.
	h.cut(1, true)
	lease(false)
	next := first.Tail(first.Actor, "next", nil, true)
	if _, err := s.Finish(attempt(first, 1), &engine.Effects{}, &engine.Outcome{Tail: next}); err != nil {
		t.Fatal(err)
	}
	p.note(func() {
		if last := p.deliveries[len(p.deliveries)-1]; !last.Request.InPlace {
			t.Errorf("the tail call is held back; the last delivery is %+v", last.Request)
		}
	})
	h.cut(1, false)
	p.delivery(t, first.ID, 2)
	end, err := s.Finish(attempt(next, 1), &engine.Effects{}, value("done"))
	if err == nil {
		err = s.Wait(ctx, end)
	}
	if err != nil {
		t.Errorf("finish after the cut: %v", err)
	}
	// Leaving is bounded, and what it leads to comes when the cut is over.
	h.cut(1, true)
	lease(false)
	if err := s.Leave(short(t)); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("leave a source that is cut off: %v", err)
	}
	<-s.Fenced()
	h.cut(1, false)
	after := newProbe()
	if _, err := e.Join(ctx, engine.Worker{Name: "c", Types: []engine.Type{{Name: "A"}, {Name: "B"}}}, after); err != nil {
		t.Fatal(err)
	}
	after.delivery(t, second.ID, 1)
	cancel()
	for _, opened := range []<-chan *Engine{one, two, three} {
		for range opened { // it is open until it is closed
		}
	}
}

// short is a context for what cannot end otherwise.
func short(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

func TestHeldRequestsAreDeliveredInParts(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, p := w.join("c", "A")
	leased := true
	w.e.mu.Lock()
	w.e.mu.flow.MayDeliver = func() bool { return leased }
	w.e.mu.Unlock()
	var line []engine.ID
	toBusy := func() {
		r := tell(s, "A", "busy")
		w.send(s, engine.Attempt{}, r)
		line = append(line, r.ID)
	}
	toBusy()
	leased = false
	for i := range many {
		toBusy()
		w.send(s, engine.Attempt{}, tell(s, "A", fmt.Sprint(i)))
	}
	leased = true
	toBusy() // it must not overtake those that are held back
	w.isShort("delivery", func() {
		w.e.mu.Lock()
		defer w.e.mu.Unlock()
		w.e.deliverHeld()
	})
	toBusy()
	if got := p.deliveredTo(engine.Actor{Type: "A", ID: "busy"}); !slices.Equal(got, line) {
		t.Errorf("%d deliveries to the busy actor, want %d in the order of sending", len(got), len(line))
	}
	p.note(func() {
		if n := len(p.deliveries); n != len(line)+many {
			t.Errorf("%d deliveries, want %d", n, len(line)+many)
		}
	})
}

// The lease is lost again in the middle of a line, while held requests are delivered.
func TestLeaseIsLostWhileHeldRequestsAreDelivered(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, p := w.join("c", "A")
	lasts := 0 // checks of the lease until it is lost
	w.e.mu.Lock()
	w.e.mu.flow.MayDeliver = func() bool { lasts--; return lasts >= 0 }
	w.e.mu.Unlock()
	lines := map[engine.Actor][]engine.ID{}
	const sent = 3 * flow.PerHold
	for i := range sent {
		r := tell(s, "A", fmt.Sprint(i%3))
		w.send(s, engine.Attempt{}, r)
		lines[r.Actor] = append(lines[r.Actor], r.ID)
	}
	deliverFor := func(checks int) (delivered int) {
		w.e.mu.Lock()
		lasts = checks
		w.e.deliverHeld()
		w.e.mu.Unlock()
		p.note(func() { delivered = len(p.deliveries) })
		return delivered
	}
	if n := deliverFor(sent / 2); n == 0 || n > sent/2 {
		t.Errorf("%d deliveries during a lease for %d", n, sent/2)
	}
	deliverFor(2 * sent)
	for a, line := range lines {
		if got := p.deliveredTo(a); !slices.Equal(got, line) {
			t.Errorf("%d deliveries to %s, want %d in the order of sending", len(got), a, len(line))
		}
	}
}
