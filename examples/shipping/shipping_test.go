package shipping

import (
	"context"
	"slices"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func host(w *pawltest.World) {
	w.Host(func(app *pawl.App) {
		for _, kind := range []string{"booking", "voyages", "depots"} {
			Register(app, kind, kind)
		}
	})
}

func must[A, In, Out any](w *pawltest.World, to pawl.Ref[A], m func(A, context.Context, In) (Out, error), in In) Out {
	w.Helper()
	out, err := pawl.Call(w.Context(), to, m, in)
	if err != nil {
		w.Fatal(err)
	}
	return out
}

// stocked returns a sailing whose depot has the containers 0 to 2.
func stocked(w *pawltest.World) Sailing {
	host(w)
	s := SailingOf(0, 0)
	must(w, DepotOf(s.From), (*Depot).Unload, Cargo{Sailing: Sailing{To: s.From}, Empty: []int{0, 1, 2}})
	return s
}

func TestTimetable(t *testing.T) {
	for ship := range Ships {
		last := SailingOf(ship, 0)
		for day := range 200 {
			s := SailingOf(ship, day)
			if day <= last.Arrives && s != last || day > last.Arrives && (s.From != last.To || s.Departs != last.Arrives+portDays) {
				t.Fatalf("day %d: %+v follows %+v", day, s, last)
			}
			last = s
		}
	}
}

// TestOneOrder follows an order to its end, with a failure at each step.
func TestOneOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("a deep exploration")
	}
	pawltest.Explore(t, func(w *pawltest.World) {
		s := stocked(w)
		b := must(w, Orders, (*OrderManager).Book, Booking{Sailing: s, Count: 2})
		must(w, VoyageOf(s), (*Voyage).Depart, Signal{s, s.Departs})
		must(w, VoyageOf(s), (*Voyage).Arrive, Signal{s, s.Arrives})
		history, stock := must(w, pawl.Actor[*Order](b.Order), (*Order).History, pawl.None{}), must(w, DepotOf(s.To), (*Depot).Stock, pawl.None{})
		if !slices.Equal(history, []Stage{Placed, Booked, Departed, Arrived, Delivered}) || !slices.Equal(stock.Free, []int{0, 1}) {
			w.Errorf("history %v, stock %+v", history, stock)
		}
	}, pawltest.Failures(1))
}

func TestRefusals(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := stocked(w)
		book := func(count int, want string) {
			if got := must(w, Orders, (*OrderManager).Book, Booking{Sailing: s, Count: count}); got.Refused != want {
				w.Errorf("%+v, want %q", got, want)
			}
		}
		book(Capacity, "the depot has too few containers")
		book(1, "")
		book(Capacity, "the ship is full")
		must(w, VoyageOf(s), (*Voyage).Depart, Signal{s, s.Departs})
		book(1, "the ship has departed")
	})
}

func TestAnomalies(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := stocked(w)
		fail := func(container int, want Effect) {
			if got := must(w, Anomalies, (*AnomalyManager).Fail, container); got != want {
				w.Errorf("container %d: %s, want %s", container, got, want)
			}
		}
		b := must(w, Orders, (*OrderManager).Book, Booking{Sailing: s, Count: 1})
		fail(0, Replaced)
		fail(0, Known)
		fail(2, Maintained)
		must(w, VoyageOf(s), (*Voyage).Depart, Signal{s, s.Departs})
		fail(1, Spoiling)
		must(w, VoyageOf(s), (*Voyage).Arrive, Signal{s, s.Arrives})
		if h := must(w, pawl.Actor[*Order](b.Order), (*Order).History, pawl.None{}); !slices.Equal(h[2:], []Stage{Departed, Spoilt, Arrived}) {
			w.Errorf("history %v", h)
		}
		for days, free := range []int{0, 0, 1} {
			must(w, DepotOf(s.To), (*Depot).Dawn, s.Arrives+days)
			if stock := must(w, DepotOf(s.To), (*Depot).Stock, pawl.None{}); len(stock.Free) != free {
				w.Errorf("%d days after the arrival: %+v", days, stock)
			}
		}
	})
}

func TestLateOrder(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { Register(app, "booking", "") })
		f := pawl.Go(w.Context(), Orders, (*OrderManager).Book, Booking{Sailing: SailingOf(0, 0), Count: Capacity + 1})
		w.Advance(2 * Timeout)
		w.Host(func(app *pawl.App) { Register(app, "voyages", "") })
		if b, err := f.Wait(w.Context()); err != nil || !b.Late || must(w, Orders, (*OrderManager).Totals, pawl.None{})[Late] != 1 {
			w.Errorf("%+v, %v", b, err)
		}
	})
}
