package dispatch_test

import (
	"context"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// outage is a worker whose method "m" has an action that fails while down is set. Three of them may wait in memory.
type outage struct {
	*dispatch.Worker
	t          *testing.T
	down       atomic.Bool
	runs, done atomic.Int32
	slow       atomic.Bool // the code begins a second late, as behind the slots of another language
}

func newOutage(t *testing.T, typ dispatch.Type, wait time.Duration, limits ...dispatch.Use) *outage {
	o, quiet := &outage{t: t}, slog.New(slog.DiscardHandler)
	o.down.Store(true)
	eng, err := memdisk.New(1).Open(queue.Process, engine.Options{App: "test", Logger: quiet})
	if err != nil {
		t.Fatal(err)
	}
	typ.Name, typ.Methods = "A", map[string]*dispatch.Method{"m": {Name: "m", MaxWaiting: 3}, "other": {Name: "other"}}
	typ.New = func(string) dispatch.Instance {
		return stateless(func(attempt *dispatch.Attempt) {
			if attempt.Method() != "m" {
				return
			}
			if o.slow.Load() {
				time.Sleep(time.Second) //nolint:forbidigo // virtual time
				if !attempt.HasRoom() && attempt.AwaitRoom() != nil {
					return
				}
			}
			o.runs.Add(1)
			a, err := attempt.BeginAction(attempt, "a", nil, limits...)
			if err != nil {
				return
			}
			defer a.Close()
			for err == nil && o.down.Load() {
				err = a.Again(attempt, &engine.Failure{Message: "503"}, wait)
			}
			if err == nil && a.End(&engine.Outcome{}) == nil {
				o.done.Add(1)
			}
		})
	}
	o.Worker, _ = dispatch.New(dispatch.Config{Name: "n", Logger: quiet, Sleepers: 1, Types: []*dispatch.Type{&typ}})
	if err := o.Join(t.Context(), eng); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		o.Close(context.Background())
		eng.Close()
	})
	return o
}

func (o *outage) tell(n int, tenant string) (last engine.ID) {
	for i := range n {
		ctx := dispatch.WithLabels(o.t.Context(), engine.Labels("").With("tenant", tenant))
		last, _ = o.Tell(ctx, dispatch.Call{To: engine.Actor{Type: "A", ID: tenant + strconv.Itoa(i)}, Method: "m"})
		o.pass(20 * time.Millisecond)
	}
	return last
}

func (*outage) pass(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
}

func (o *outage) want(runs, done int32) {
	o.t.Helper()
	if o.runs.Load() != runs || o.done.Load() != done {
		o.t.Errorf("the method has run %d times, and %d are done; want %d and %d", o.runs.Load(), o.done.Load(), runs, done)
	}
}

func TestOutageHoldsUpOnlyItsMethod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOutage(t, dispatch.Type{}, time.Second)
		last := o.tell(10, "a")
		o.pass(time.Minute)
		o.want(3, 0)
		op := o.Session().Operator()
		if in, err := op.Invocation(t.Context(), last); in.Status != engine.StatusQueued || !strings.Contains(in.Why, "waits of A.m in n: 3 of 3 wait in memory, 7 queued") {
			t.Errorf("%s: %q, %v", in.Status, in.Why, err)
		}
		if _, err := o.Call(t.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: "b"}, Method: "other"}); err != nil {
			t.Error(err)
		}
		if err := o.Stop(t.Context(), []engine.ID{last}, ""); err != nil {
			t.Error(err)
		}
		o.down.Store(false)
		o.pass(2 * time.Second)
		o.want(9, 9) // nothing has run twice
	})
}

func TestFullMethodServesEveryShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOutage(t, dispatch.Type{}, 0, dispatch.Use{Limit: engine.Limit{Name: "mail", Share: "tenant", RateEach: 1, Per: time.Minute}})
		o.down.Store(false)
		o.tell(10, "a")
		o.want(4, 1)
		o.tell(3, "b")
		o.want(6, 2)
		o.pass(10 * time.Minute)
		o.want(13, 13)
	})
}

// These methods rest, and so do not fill their room.
func TestDeclaredAndLongWaitsHoldUpNothing(t *testing.T) {
	for wait, typ := range map[time.Duration]dispatch.Type{time.Minute: {ActionsOnly: true}, 24 * time.Hour: {}} {
		synctest.Test(t, func(t *testing.T) {
			o := newOutage(t, typ, wait)
			o.tell(10, "a")
			o.want(10, 0)
			o.down.Store(false)
			o.pass(wait)
			o.want(19, 10)
		})
	}
}

func TestDrainDoesNotWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOutage(t, dispatch.Type{}, time.Second)
		o.slow.Store(true)
		o.tell(10, "a")
		o.pass(time.Minute)
		o.want(3, 0)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := o.Drain(ctx); err != nil {
			t.Errorf("the drain has waited for attempts whose code has not begun: %v", err)
		}
	})
}
