package pawltest_test

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// quietFor is the maximum real time for a long virtual time without events: if a
// worker, its engine or their disk polled, it would take longer.
const quietFor = time.Second

// A week of virtual time without events takes less than quietFor, although actors are
// in memory and a reminder is due later.
func TestQuietWeek(t *testing.T) {
	began := time.Now() //nolint:forbidigo // the test measures real time
	pawltest.Run(t, func(w *pawltest.World) {
		shop(w, nil, nil)
		alice := pawl.Actor[*Account]("alice")
		if _, err := pawl.Call(w.Context(), alice, (*Account).Add, 1); err != nil {
			w.Fatal(err)
		}
		if err := pawl.Schedule(w.Context(), alice, "later", (*Account).Add, 1, pawl.After(8*24*time.Hour)); err != nil {
			w.Fatal(err)
		}
		w.Advance(7 * 24 * time.Hour)
	}, pawltest.KeepInstances())
	if took := time.Since(began); took > quietFor { //nolint:forbidigo // the test measures real time
		t.Errorf("a week in which nothing happens took %v", took)
	}
}

// Offer is held until it is taken, or for three hours.
type Offer struct {
	Status pawl.Value[string]
}

func (o *Offer) Make(ctx context.Context, _ pawl.None) (pawl.None, error) {
	o.Status.Set(ctx, "open")
	return pawl.None{}, pawl.Schedule(ctx, pawl.Self(ctx, o), "expiry", (*Offer).Expire, pawl.None{}, pawl.After(3*time.Hour))
}

func (o *Offer) Expire(ctx context.Context, _ pawl.None) (pawl.None, error) {
	o.Status.Set(ctx, "expired")
	return pawl.None{}, nil
}

func (o *Offer) Read(ctx context.Context, _ pawl.None) (string, error) {
	return o.Status.Get(ctx), nil
}

// expire lets an offer expire.
func expire(w *pawltest.World) {
	w.Host(func(app *pawl.App) { pawl.Register[Offer](app) })
	offer := pawl.Actor[*Offer]("desk")
	if _, err := pawl.Call(w.Context(), offer, (*Offer).Make, pawl.None{}); err != nil {
		w.Fatal(err)
	}
	w.Advance(3*time.Hour + time.Minute)
	w.Settle()
	if got, err := pawl.Call(w.Context(), offer, (*Offer).Read, pawl.None{}); got != "expired" || err != nil {
		w.Errorf("after three hours the offer is %q, %v", got, err)
	}
}

// Explore tries every single failure around a time-out, however long that is.
func TestExploreTimeout(t *testing.T) {
	singles := pawltest.SchedulesOf(t, "1", expire)
	limit := time.Duration(len(singles)) * quietFor
	report, _, tried := pawltest.Find(t, expire, pawltest.Failures(1), pawltest.Within(limit))
	if report != "" || tried < 1+len(singles) {
		t.Errorf("%d of %d schedules were tried in %v\n%s", tried, 1+len(singles), limit, report)
	}
}
