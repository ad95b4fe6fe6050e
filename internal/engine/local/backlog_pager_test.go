package local

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// drainer sends numbered requests, ends them as they are delivered, and checks their order.
type drainer struct {
	*world
	client, worker engine.Session
	p              *probe
	taken          int                    // of the deliveries
	lines          map[string][]engine.ID // the requests that have not ended, by actor
	ended          map[engine.ID]bool
	left           int
}

func newDrainer(t *testing.T, parameters string) *drainer {
	d := &drainer{world: newWorld(t, "durability=process&"+parameters), lines: map[string][]engine.ID{}, ended: map[engine.ID]bool{}}
	d.client, _ = d.join("client")
	return d
}

func (d *drainer) host() {
	if d.worker == nil {
		d.worker, d.p = d.join("worker", "A")
		d.taken = 0
	}
}

func (d *drainer) rejoin() {
	d.worker = nil
	d.client, _ = d.join("client")
}

func (d *drainer) put(r *engine.Request) {
	d.send(d.client, engine.Attempt{}, r)
	d.lines[r.Actor.ID] = append(d.lines[r.Actor.ID], r.ID)
	d.left++
}

// run ends the request that was delivered next, which must be the oldest of its actor.
func (d *drainer) run() {
	d.t.Helper()
	d.host()
	var next engine.Delivery
	d.p.until(d.t, "a delivery", func() bool {
		for ; d.taken < len(d.p.deliveries); d.taken++ {
			if next = d.p.deliveries[d.taken]; !d.ended[next.Request.ID] {
				return true
			}
		}
		return false
	})
	r := next.Request
	if want := d.lines[r.Actor.ID][0]; r.ID != want {
		d.t.Fatalf("%v got %v before %v", r.Actor, r.ID, want)
	}
	d.finish(d.worker, attempt(r, next.Attempts+1), nil, value(""))
	d.end(r.Actor.ID, 0)
}

func (d *drainer) end(actor string, i int) {
	d.ended[d.lines[actor][i]] = true
	d.lines[actor] = slices.Delete(d.lines[actor], i, i+1)
	d.left--
}

func (d *drainer) inMemory() int {
	d.e.mu.Lock()
	defer d.e.mu.Unlock()
	if err := d.e.storeLeaving(0); err != nil {
		d.t.Fatal(err)
	}
	n := 0
	for _, p := range d.e.mu.flow.Requests {
		if !p.Request.IsReport() { // a cancel after a crash leaves the report of a method that may be partly done
			n++
		}
	}
	return n
}

func (d *drainer) must(err error) {
	if d.t.Helper(); err != nil {
		d.t.Fatal(err)
	}
}

func TestBacklogKeepsTheOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 0))
			d := newDrainer(t, fmt.Sprintf("cycle=64KiB&checkpoint=16KiB&in_memory=%d", 1+seed%4*5))
			most := 0
			for range 600 {
				d.step(rnd)
				queued, _, _ := d.e.backlogNow()
				most = max(most, queued)
			}
			if s, _ := d.client.Operator().Stats(bg); s.InFlow != d.left || most == 0 {
				t.Errorf("%d are counted, want %d; %d were on disk at most", s.InFlow, d.left, most)
			}
			for d.left > 0 {
				d.run()
			}
			d.crash()
			if queued, _, _ := d.e.backlogNow(); queued != 0 || d.inMemory() != 0 {
				t.Errorf("%d are left on disk, and %d in memory", queued, d.inMemory())
			}
		})
	}
}

func (d *drainer) step(rnd *rand.Rand) {
	actor := fmt.Sprint(rnd.IntN(1 + rnd.IntN(12)))
	switch n := rnd.IntN(200); {
	case n < 105:
		d.put(tell(d.client, "A", actor))
	case n < 115:
		d.put(call(d.client, "A", actor))
	case n < 185 && d.left > 0 && (d.worker != nil || n < 118):
		d.run()
	case n < 185:
	case n < 190 && len(d.lines[actor]) > 0:
		i := rnd.IntN(len(d.lines[actor]))
		d.must(d.client.Operator().Cancel(bg, d.lines[actor][i], "", true))
		if d.end(actor, i); d.worker != nil { // its tomb stays until the worker has gone
			d.must(d.e.Fail(d.worker))
			d.worker = nil
		}
	case n < 194 && d.worker != nil:
		d.must(d.e.Fail(d.worker))
		d.worker = nil
	case n == 194:
		d.must(d.client.Operator().Purge(bg, engine.Actor{Type: "A", ID: actor}))
		for len(d.lines[actor]) > 0 {
			d.end(actor, 0)
		}
	case n == 195 || n == 196:
		d.crash()
		d.rejoin()
	case n == 197:
		d.reopen()
		d.rejoin()
	}
}

func TestBacklogLeavesMemory(t *testing.T) {
	t.Parallel()
	for _, actors := range []int{3, 3000} {
		d := newDrainer(t, "in_memory=100")
		for i := range 3000 {
			d.put(tell(d.client, "A", fmt.Sprint(i%actors)))
		}
		d.reopen()
		d.rejoin()
		if n := d.inMemory(); n > 250 {
			t.Errorf("%d actors: %d tells are in memory", actors, n)
		}
		d.host()
		quiet := call(d.client, "A", "quiet")
		d.put(quiet)
		d.p.delivery(t, quiet.ID, 1) // although no tell has ended
		if n := len(d.p.delivered()); n > 1000 {
			t.Errorf("%d actors: a worker that joins gets %d requests", actors, n)
		}
		for d.left > 0 {
			d.run()
		}
	}
}

// A tell on disk is one like any other: for lists, keys, limits and copies.
func TestBacklogIsSeen(t *testing.T) {
	t.Parallel()
	d := newDrainer(t, "in_memory=2")
	d.opts.Mailbox, d.opts.Pending = 40, 50
	d.reopen()
	d.rejoin()
	for range 40 {
		d.put(tell(d.client, "A", "long"))
	}
	keyed := tell(d.client, "A", "only on disk")
	keyed.ID, keyed.Keyed = engine.Derive("key", "k"), true
	d.put(keyed)
	d.inMemory()
	again := *keyed
	d.send(d.client, engine.Attempt{}, &again)
	refused := func(actor string) bool {
		_, err := d.client.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(d.client, "A", actor)}})
		return engine.CodeOf(err) == engine.ErrOverloaded
	}
	if !refused("long") {
		t.Error("the limit of a mailbox does not count the backlog")
	}
	op, listed := d.client.Operator(), 0
	for in, err := range op.Invocations(bg, engine.Query{Status: engine.StatusQueued}) {
		if listed++; err != nil || in.Status != engine.StatusQueued {
			t.Fatal(in, err)
		}
	}
	in, err := op.Invocation(bg, keyed.ID)
	actors, _ := op.Actors(bg, "A", "", 10)
	if listed != 41 || err != nil || in.Status != engine.StatusQueued || len(actors) != 2 {
		t.Errorf("%d are listed, of the actors %v; the last is %+v, %v", listed, actors, in, err)
	}
	for i := range 9 {
		d.put(tell(d.client, "A", fmt.Sprint(i)))
	}
	if d.inMemory(); !refused("other") {
		t.Error("the limit of the application does not count the backlog")
	}
	d.moveTo(filepath.Join(t.TempDir(), "moved"))
	d.rejoin()
	d.run()
	d.put(call(d.client, "A", "8"))
	for d.left > 0 {
		d.run()
	}
	if in, err = d.client.Operator().Invocation(bg, keyed.ID); err != nil || in.Request.Actor != keyed.Actor || in.Status != engine.StatusDone {
		t.Errorf("after its end: %+v, %v", in, err)
	}
}

// A request that is first in memory, behind tells on disk, has not begun.
func TestCrashCountsNoAttemptBehindTheBacklog(t *testing.T) {
	t.Parallel()
	d := newDrainer(t, "in_memory=1")
	d.host()
	for range 5 {
		d.put(tell(d.client, "A", "1"))
	}
	last := call(d.client, "A", "1")
	d.put(last)
	d.inMemory()
	d.e.pager.busy <- struct{}{} // nothing is loaded from here on
	for d.inMemory() > 1 {
		d.run()
	}
	d.e.mu.Lock()
	d.e.mu.closing = true
	d.e.mu.Unlock()
	<-d.e.pager.busy
	d.crash()
	d.rejoin()
	if in, err := d.client.Operator().Invocation(bg, last.ID); err != nil || in.Attempts != 0 || in.Lost != 0 {
		t.Errorf("%d attempts, %d of them lost; %v", in.Attempts, in.Lost, err)
	}
}

// A call back into an actor waits for none of the actor's tells, so it may have begun although older tells are on disk.
func TestCrashCountsTheAttemptOfACallBackAheadOfTheBacklog(t *testing.T) {
	t.Parallel()
	d := newDrainer(t, "in_memory=1")
	d.host()
	root := call(d.client, "A", "1")
	d.put(root)
	for range 5 {
		d.put(tell(d.client, "A", "1"))
	}
	d.p.delivery(t, root.ID, 1)
	back := nested(d.worker, root, "A", "1")
	d.send(d.worker, attempt(root, 1), back)
	d.p.delivery(t, back.ID, 1)
	if n := d.inMemory(); n > 3 {
		t.Fatalf("%d requests are in memory", n)
	}
	d.crash()
	d.rejoin()
	if in, err := d.client.Operator().Invocation(bg, back.ID); err != nil || in.Attempts != 1 || in.Outcome != nil {
		t.Errorf("%d attempts, and the outcome %+v; %v", in.Attempts, in.Outcome, err)
	}
}

// A worker must get the callers of a call back before that call, also while the engine looks for the actor's tells on disk.
func TestATailCallInACallBackIsDeliveredBehindItsCaller(t *testing.T) {
	t.Parallel()
	d := newDrainer(t, "in_memory=1")
	d.host()
	root := call(d.client, "A", "1")
	d.put(root)
	back := nested(d.worker, root, "A", "1")
	d.send(d.worker, attempt(root, 1), back)
	d.finish(d.worker, attempt(back, 1), nil, &engine.Outcome{Tail: back.Tail(back.Actor, "next", nil, true)})
	for range 5 {
		d.put(tell(d.client, "A", "1"))
	}
	d.inMemory()
	d.crash()
	d.rejoin()
	d.host()
	d.p.delivery(t, root.ID, 1)
	d.p.delivery(t, back.ID, 1)
	if got := d.p.delivered(); got[0] != root.ID {
		t.Errorf("the deliveries are %v, want %v first", got, root.ID)
	}
}
