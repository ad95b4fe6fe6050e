package local

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// TestWaitsForAHostEndInTheirTime: one that waits anew, since its host is gone again, does
// not hold up those that have waited longer.
func TestWaitsForAHostEndInTheirTime(t *testing.T) {
	w := newTimed(t)
	begun, again, other := tell(w.s, "X", "1"), call(w.s, "X", "1"), call(w.s, "Y", "1")
	w.send(w.s, engine.Attempt{}, begun, again)
	w.at(0)
	w.at(30 * time.Second)
	w.send(w.s, engine.Attempt{}, other)
	w.at(30 * time.Second)
	x, p := w.join("x", "X")
	p.delivery(t, again.ID, 1)
	w.set(40 * time.Second)
	if err := x.Leave(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.at(40 * time.Second)
	for _, c := range []struct {
		r     *engine.Request
		after time.Duration
	}{{other, 90 * time.Second}, {again, 100 * time.Second}} {
		w.at(c.after - 1)
		w.p.mu.Lock()
		if len(w.p.responses[c.r.ID]) > 0 {
			t.Errorf("%v was answered early", c.r.Actor)
		}
		w.p.mu.Unlock()
		w.at(c.after)
		w.p.mu.Lock()
		if rs := w.p.responses[c.r.ID]; len(rs) != 1 || rs[0].Outcome.Failure.Code != string(engine.ErrNoHost) {
			t.Errorf("%v after %v: %+v", c.r.Actor, c.after, rs)
		}
		w.p.mu.Unlock()
	}
	in, err := w.s.Operator().Invocation(t.Context(), begun.ID)
	if err != nil || in.Status != engine.StatusRetrying {
		t.Errorf("what had begun: %+v %v", in, err)
	}
}

// TestMissingMethod: a call that a method makes, and whose method no worker has, gets
// ErrNoHost in its time. The log says once what is missing, however many wait for it.
func TestMissingMethod(t *testing.T) {
	w := newTimed(t)
	s := w.joinWith("x", newProbe(), []string{"X"}, []string{"Old"})
	caller := call(w.s, "A", "1")
	w.send(w.s, engine.Attempt{}, caller)
	var waiting []*engine.Request
	for _, id := range []string{"1", "2", "2"} {
		waiting = append(waiting, nested(w.s, caller, "X", id))
	}
	w.send(w.s, attempt(caller, 1), waiting...)
	w.at(0)
	w.at(flow.MissingPatience - 1)
	if logged := w.logs.String(); strings.Contains(logged, "X.M") {
		t.Errorf("too early: %s", logged)
	}
	w.at(flow.MissingPatience)
	w.at(time.Minute - 1)
	if logged := w.logs.String(); strings.Count(logged, "no worker has X.M") != 1 {
		t.Errorf("the log: %s", logged)
	}
	for i, r := range waiting {
		in, err := s.Operator().Invocation(t.Context(), r.ID)
		if want := []string{"X.M", "X.M", ""}[i]; err != nil || in.Missing != want {
			t.Errorf("%v lacks %q, %v; want %q", r.Actor, in.Missing, err, want)
		}
	}
	w.at(time.Minute)
	for _, r := range waiting {
		fail := w.p.response(t, r.ID).Outcome.Failure
		if fail == nil || fail.Code != string(engine.ErrNoHost) || !strings.Contains(fail.Message, "X.M") {
			t.Errorf("%v: %+v", r.Actor, fail)
		}
	}
}

// TestStrangersLeaveNothing: callers who give up while nobody hosts their type are
// forgotten, though it stays missing.
func TestStrangersLeaveNothing(t *testing.T) {
	w := newTimed(t)
	w.send(w.s, engine.Attempt{}, tell(w.s, "X", "stays"))
	for i := range 1000 {
		r := call(w.s, "X", strconv.Itoa(i))
		w.send(w.s, engine.Attempt{}, r)
		if err := w.s.Operator().Cancel(t.Context(), r.ID, "", false); err != nil {
			t.Fatal(err)
		}
	}
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	if n := len(w.e.mu.flow.Placement.Missing[flow.Need{Type: "X"}].Actors); n > 3 {
		t.Errorf("%d actors are kept, and one waits", n)
	}
}
