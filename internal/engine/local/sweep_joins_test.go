package local

import (
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// delegating ends a new invocation of A/run with a wait for n delegates.
func (w *world) delegating(s engine.Session, all bool, n int) (run *engine.Request, delegates []*engine.Request) {
	run = tell(s, "A", "run")
	w.send(s, engine.Attempt{}, run)
	next := run.Tail(run.Actor, "Next", nil, false)
	next.After = &engine.After{Question: s.NewID(), Join: &engine.Join{All: all, Total: n}}
	for i := range n {
		d := tell(s, "A", strconv.Itoa(i))
		d.Delegation = &engine.Delegation{For: run.ID, Join: next.After.Question, Name: d.Actor.ID, Index: i}
		delegates, next.After.Join.Delegates = append(delegates, d), append(next.After.Join.Delegates, d.ID)
	}
	w.finish(s, attempt(run, 1), &engine.Effects{Requests: delegates}, &engine.Outcome{Tail: next})
	return run, delegates
}

// swept returns when the sweep has no chores.
func (w *world) swept() {
	for busy := true; busy; runtime.Gosched() {
		w.e.mu.Lock()
		busy = w.e.mu.flow.HasChores() || w.e.mu.flow.Sweeping
		w.e.mu.Unlock()
	}
}

func (w *world) described(id engine.ID) engine.Info {
	w.swept()
	in, err := operator{e: w.e}.Invocation(bg, id)
	w.succeeds(err)
	return in
}

func TestJoinsTakeShortHoldsAndLeaveNothing(t *testing.T) {
	for _, all := range []bool{true, false} {
		w := newWorld(t, "durability=process")
		s := w.joinAs("c", deaf{newProbe()}, "A")
		h := w.holds(func() {
			run, delegates := w.delegating(s, all, many)
			if w.swept(); w.e.mu.flow.Requests[run.ID] != nil {
				t.Error("the step waits in memory")
			}
			for _, d := range delegates {
				w.finish(s, attempt(d, 1), nil, value("1"))
			}
			if in := w.described(run.ID); in.Tally != nil || len(in.Request.Payload) == 0 {
				t.Errorf("the step is %s: %s", in.Status, in.Why)
			}
		})
		if left, _ := s.Operator().Maps(bg, ledger.Actor); h.seen > flow.PerHold || len(left) > 0 {
			t.Errorf("all=%v: holds %+v, maps of the ledger %q", all, h, left)
		}
	}
}

// The ended delegates are in a copy too, and must not be counted again there.
func TestJoinsAndOffersAreInCheckpointsAndCopies(t *testing.T) {
	w := newWorld(t, "durability=process")
	s := w.joinAs("c", deaf{newProbe()}, "A")
	run, delegates := w.delegating(s, true, 3)
	offer := func() {
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Offers: []engine.Offer{{Actor: run.Actor, Name: "q", Key: "k", Value: []byte("1")}}})
		w.succeeds(err)
	}
	offer()
	for i, move := range []func(){
		func() { w.succeeds(w.e.checkpoint()); w.reopen() },
		func() { w.moveTo(filepath.Join(t.TempDir(), "moved")) },
	} {
		w.finish(s, attempt(delegates[i], uint32(i+1)), nil, value(strconv.Itoa(i)))
		w.swept()
		move()
		s = w.joinAs("c", deaf{newProbe()}, "A")
		offer()
		unused, _, err := engine.Offers(bg, s.Operator(), engine.AskQuery{})
		if in := w.described(run.ID); in.Tally == nil || in.Tally.Answered != i+1 || len(unused) != 1 {
			t.Fatalf("after move %d: %q, offers %v, %v", i, in.Why, unused, err)
		}
	}
	w.finish(s, attempt(delegates[2], 3), nil, value("2"))
	const want = `[{"name":"0","value":0},{"name":"1","value":1},{"name":"2","value":2}]`
	if got := w.described(run.ID).Request.Payload; string(got) != want {
		t.Errorf("the step gets %s", got)
	}
}

func TestUnusedOffersAreBounded(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	w.e.set.Pending = 2
	for i, want := range []engine.Code{"", "", engine.ErrOverloaded} {
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Offers: []engine.Offer{{Actor: engine.Actor{Type: "A", ID: "1"}, Name: "q"}}})
		if engine.CodeOf(err) != want {
			t.Errorf("offer %d: %v", i, err)
		}
	}
}
