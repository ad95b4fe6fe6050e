package local

import (
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/goroutine"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// decline leaves a failed run, whose row the ledger keeps.
func (w *runShop) decline(input string) *engine.Request {
	r := tell(w.s, "A", "declined")
	r.ID, r.Keyed, r.Kind, r.Method = w.s.Origin().RunID(r.Actor), true, engine.KindCall, engine.WorkflowMethod
	r.Labels, r.Created, r.Payload = "customer=ann", w.e.set.Now(), []byte(input)
	w.send(w.s, engine.Attempt{}, r)
	w.finish(w.s, attempt(r, 1), nil, &engine.Outcome{Failure: &engine.Failure{Code: "declined"}})
	return r
}

func (w *runShop) firstOf(q engine.Query) (engine.Info, error) {
	for in, err := range w.s.Operator().Invocations(bg, q) {
		return in, err
	}
	return engine.Info{}, engine.ErrNotFound
}

func TestAnEndedRunHasItsInputWithoutAHistory(t *testing.T) {
	w := newRunShop(t, "cycle=64KiB&history=0&retain=0s&keys=1ms").host()
	r := w.decline("17")
	w.set(time.Hour)
	w.forget(w.s)
	one, err := w.s.Operator().Invocation(bg, r.ID)
	w.succeeds(err)
	for _, q := range listsOfRuns {
		in, err := w.firstOf(q)
		if w.succeeds(err); string(in.Request.Payload) != "17" || string(one.Request.Payload) != "17" {
			t.Errorf("the input is %q in %+v, and %q by the id", in.Request.Payload, q, one.Request.Payload)
		}
	}
}

// A checkpoint describes the ended runs for their index, with the code of the views.
func TestAPanicInTheIndexOfRunsStopsNoCheckpoint(t *testing.T) {
	w := newRunShop(t, "").host()
	w.decline("17")
	own := goroutine.Current()
	disarm := tripwire.Arm(func(tripwire.Place, string) {
		if goroutine.Current() == own && strings.Contains(string(debug.Stack()), "describeKept") {
			panic("planted")
		}
	})
	defer disarm()
	w.succeeds(w.e.Checkpoint())
	if _, err := w.firstOf(listsOfRuns[0]); err == nil || !strings.Contains(err.Error(), "planted") {
		t.Errorf("the list returns %v", err)
	}
	disarm()
	_, err := w.firstOf(listsOfRuns[0])
	w.succeeds(err)
}
