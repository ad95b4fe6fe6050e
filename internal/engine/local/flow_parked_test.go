package local

import (
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestParkedWorkStays(t *testing.T) {
	t.Parallel()
	w := prepareWorld(t, "durability=process")
	var late atomic.Int64
	w.opts.Now = func() time.Time { return time.Unix(1.8e9, late.Load()) }
	w.open()
	t.Cleanup(func() { w.h.Close() })
	s, _ := w.join("c", "A")
	const many = 10_010
	var ids []engine.ID
	for i := range many {
		r := tell(s, "A", strconv.Itoa(i))
		w.send(s, engine.Attempt{}, r)
		w.finish(s, attempt(r, 1), nil, &engine.Outcome{Failure: &engine.Failure{Message: "the bank refuses"}})
		ids = append(ids, r.ID)
	}
	has := func(want int) {
		t.Helper()
		op, listed := operator{e: w.e}, 0
		for in, err := range op.Invocations(bg, engine.Query{Status: "parked,failed", Method: "M"}) {
			if listed++; err != nil || in.Status != engine.StatusParked {
				t.Fatalf("%+v, %v", in, err)
			}
		}
		if st, _ := op.Stats(bg); st.Parked != want || listed != want {
			t.Fatalf("%d are counted and %d listed, want %d", st.Parked, listed, want)
		}
	}
	late.Store(int64(8 * 24 * time.Hour))
	for w.e.tick() == firePause {
	}
	has(many)
	w.crash()
	w.reopen()
	s, p := w.join("c", "A")
	if n := len(w.e.mu.flow.Requests); n > 10_000 {
		t.Errorf("%d are in memory", n)
	}
	op := s.Operator()
	for _, err := range []error{op.Resume(bg, ids[0]), op.Skip(bg, ids[1]), op.Purge(bg, engine.Actor{Type: "A", ID: "2"}), op.Cancel(bg, ids[3], "", false)} {
		if err != nil {
			t.Error(err)
		}
	}
	w.finish(s, attempt(p.delivery(t, ids[0], 1).Request, 2), nil, value(""))
	w.crash()
	has(many - 4)
}

// A resumed run of edition 1 made its parked call anew, where this build lets that call continue. After a replay of such
// a journal, the parked call must not run beside its repetition.
func TestAParkedCallThatAnOldJournalRepeats(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, p := w.join("c", "A", "B")
	run, bug := tell(s, "A", "1"), &engine.Failure{Kind: engine.FailurePanic, Message: "a bug"}
	s.Origin().AsStart(run)
	w.send(s, engine.Attempt{}, run)
	pay := func(id engine.ID, n uint32) *engine.Request {
		p.delivery(t, run.ID, int(n))
		r := nested(s, run, "B", "1")
		r.ID, r.Once = id, true
		_, err := s.Send(attempt(run, n), &engine.Effects{Requests: []*engine.Request{r}, Announces: true})
		w.succeeds(err)
		return p.delivery(t, id, 1).Request
	}
	first := pay(engine.OnceID(run.Keys(), 1, "pay"), 1)
	for _, r := range []*engine.Request{first, run} {
		_, err := s.Park(attempt(r, 1), bug)
		w.succeeds(err)
	}
	w.succeeds(s.Operator().Resume(bg, run.ID))
	second := pay(first.ID.Again(), 2)
	w.finish(s, attempt(second, 1), nil, value("paid"))

	w.crash()
	s, p = w.join("c", "A", "B")
	if made := p.delivery(t, run.ID, 1).Made; len(made) != 1 || made[0].ID != second.ID {
		t.Errorf("the run finds %+v, and not only its second call %v", made, second.ID)
	}
	w.e.mu.read(func() {
		if parked := w.e.mu.flow.Requests[first.ID]; parked == nil || !parked.Repeated() {
			t.Error("the first call is not marked as repeated")
		}
	})
}
