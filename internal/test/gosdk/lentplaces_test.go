package gosdk

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// splitCase delegates some cases, and waits for all of them. It tolerates rejections. The first letter of an id is its tenant.
func splitCase(ctx context.Context, ids []string) error {
	var waits []func(context.Context) (string, error)
	for _, id := range ids {
		waits = append(waits, aCase.Delegate(pawl.WithLabel(ctx, "tenant", id[:1]), id, id).Wait)
	}
	for _, wait := range waits {
		if _, err := wait(ctx); err != nil && !errors.Is(err, errCaseRejected) {
			return err
		}
	}
	return nil
}

// leadsTo gives a case its verdict, and checks the open cases before and after a crash.
func (d *desk) leadsTo(id, verdict, open string) {
	d.Helper()
	d.decide(id, verdict)
	d.has(open)
	d.Crash()
	d.has(open)
}

var storiesOfLoans = map[string]func(d *desk){
	"children and grandchildren take turns in one place": func(d *desk) {
		d.host(places(0, 1))
		d.start("a1 a2")
		d.leadsTo("a1", "split a11 a12", "a1 a11")
		d.leadsTo("a11", "split a111 a112", "a1 a11 a111")
		d.leadsTo("a111", "accept", "a1 a11 a112")
		d.leadsTo("a112", "accept", "a1 a12")
		d.leadsTo("a12", "accept", "a2")
	},
	"further children take free places": func(d *desk) {
		d.host(places(2, 0))
		d.start("a1")
		d.leadsTo("a1", "split a11 a12 a13", "a1 a11 a12")
		d.start("a2")
		d.leadsTo("a11", "accept", "a1 a12 a13")
		d.leadsTo("a12", "accept", "a1 a13 a2")
	},
	"a child of another tenant needs room there": func(d *desk) {
		d.host(places(2, 1))
		d.start("a1 b1 a2")
		d.leadsTo("a1", "split b2", "a1 b1")
		d.start("c1")
		d.leadsTo("b1", "accept", "a1 b2 c1")
		d.leadsTo("b2", "split a3", "a1 a3 b2 c1")
	},
	"the undo of a child keeps the loan": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1")
		d.leadsTo("a1", "split a11 a12", "a1 a11")
		d.leadsTo("a11", "reject", "a1 a11")
		d.Advance(time.Hour)
		d.has("a1 a12")
	},
	"a canceled tree keeps one place until it is undone": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2")
		d.leadsTo("a1", "split a11 a12", "a1 a11")
		d.must(pawl.Cancel(d.Context(), aCase.Ref("a1"), "not needed"))
		d.has("a1 a11")
		d.Advance(3 * time.Hour)
		if d.has("a2"); d.most != 2 {
			d.Errorf("%d cases were open at once", d.most)
		}
	},
	"a pause stops loans, and a lower limit does not": func(d *desk) {
		d.host(places(2, 0))
		d.start("a1 a2")
		d.has("a1 a2")
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{Paused: true}))
		d.leadsTo("a1", "split a11 a12", "a1 a2")
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{AtOnce: 1}))
		d.has("a1 a11 a2")
	},
	"a loan outlasts a new name of the limit": func(d *desk) {
		old := d.host(pawl.LimitRuns(pawl.Limit{Name: "all", AtOnce: 1}))
		d.start("a1 a2")
		d.leadsTo("a1", "split a11 a12", "a1 a11")
		old.Drain()
		d.host(places(0, 1))
		d.has("a1 a11")
		d.leadsTo("a11", "accept", "a1 a12")
	},
}

func TestAPlaceIsLentToOneDescendant(t *testing.T) {
	for name, story := range storiesOfLoans {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) { story(&desk{World: w}) })
		})
	}
}
