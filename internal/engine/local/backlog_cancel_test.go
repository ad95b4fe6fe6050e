package local

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func (w *world) cancel(s engine.Session, id engine.ID) {
	w.t.Helper()
	if _, err := s.Send(engine.Attempt{}, &engine.Effects{Stops: []engine.Stop{{ID: id, Reason: "enough"}}}); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) wantCanceled(s engine.Session, ids ...engine.ID) {
	w.t.Helper()
	for _, id := range ids {
		if in, err := s.Operator().Invocation(bg, id); in.Status != engine.StatusCanceled {
			w.t.Errorf("%v is %s, %v", id, in.Status, err)
		}
	}
}

func TestCancelsReachTheBacklog(t *testing.T) {
	t.Parallel()
	d := newDrainer(t, "in_memory=2")
	for i := range 60 {
		d.put(tell(d.client, "A", fmt.Sprint(i%10)))
	}
	if n := d.inMemory(); n > 10 {
		t.Fatalf("%d tells are in memory", n)
	}
	d.put(call(d.client, "A", "9")) // it stays in memory, behind the tells
	var canceled []engine.ID
	for actor, line := range d.lines {
		holders, err := d.client.Operator().Holders(bg, engine.Actor{Type: "A", ID: actor})
		if d.must(err); !slices.Equal(holders, line[:1]) {
			t.Errorf("the holders of %s are %v, want the first of %v", actor, holders, line)
		}
		for _, i := range []int{4, 0} {
			canceled = append(canceled, line[i])
			d.cancel(d.client, line[i])
			d.end(actor, i)
		}
	}
	d.crash()
	d.rejoin()
	d.wantCanceled(d.client, canceled...)
	for d.left > 0 {
		d.run()
	}
}

func TestDeadlinesAndCancelsReachTellsOnDisk(t *testing.T) {
	t.Parallel()
	w := newPaged(t)
	var ids []engine.ID
	for i := range 20 {
		r := tell(w.s, "Unhosted", "1")
		if r.Created, r.Within = w.start, time.Hour; i%2 == 1 {
			r.NotBefore, r.Within = w.start.Add(100*time.Hour), 0
		}
		w.send(w.s, engine.Attempt{}, r)
		ids = append(ids, r.ID)
	}
	w.settle()
	w.crash()
	w.s, w.p = w.join("c", "A")
	for i := 1; i < len(ids); i += 2 {
		w.cancel(w.s, ids[i])
	}
	w.set(2 * time.Hour)
	w.e.sweepNow()
	w.wantCanceled(w.s, ids...)
	if queued, _, _ := w.e.backlogNow(); queued != 0 || w.settle() != 0 {
		t.Errorf("%d tells are left on disk, and %d timers in memory", queued, w.settle())
	}
}
