package saga

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// agency has no cars.
type agency struct {
	sync.Mutex
	booked  map[string]string // items by key
	refunds map[string]string // keys by the invocation that has cancelled them
	car     string            // the key that it has refused
}

func (a *agency) Book(_ context.Context, key, item string) (string, error) {
	a.Lock()
	defer a.Unlock()
	if item == "car" {
		a.car = key
		return "", ErrSoldOut
	}
	a.booked[key] = item
	return "ticket for the " + item, nil
}

func (a *agency) Cancel(ctx context.Context, key string) error {
	a.Lock()
	defer a.Unlock()
	a.refunds[pawl.InvocationID(ctx)] = key
	return nil
}

func TestRefundedOnceWhateverDies(t *testing.T) {
	if testing.Short() {
		t.Skip("a deep exploration")
	}
	pawltest.Explore(t, func(w *pawltest.World) {
		a := &agency{booked: map[string]string{}, refunds: map[string]string{}}
		w.Host(func(app *pawl.App) { Register(app, a) })
		_, err := Trip.Start(w.Context(), "rome", []string{"flight", "hotel", "car"}).Wait(w.Context())
		w.Settle()
		booked, refunded := slices.Sorted(maps.Keys(a.booked)), slices.Sorted(maps.Values(a.refunds))
		if pawl.OutcomeUnknown(err) { // a lost attempt may have booked the car
			booked = append(booked, a.car)
			slices.Sort(booked)
		}
		if err == nil || len(a.booked) != 2 || !slices.Equal(booked, refunded) {
			w.Errorf("%v: booked %v, refunded %v", err, a.booked, refunded)
		}
	}, pawltest.Failures(2))
}

func TestOnlyAPaidTripStays(t *testing.T) {
	for _, paid := range []bool{true, false} {
		pawltest.Explore(t, func(w *pawltest.World) {
			a, ctx := &agency{booked: map[string]string{}, refunds: map[string]string{}}, w.Context()
			w.Host(func(app *pawl.App) { Register(app, a) })
			trip := Trip.Start(ctx, "rome", []string{"flight", "hotel"})
			if paid {
				if err := pawl.Offer(ctx, Trip.Ref("rome"), "paid", true); err != nil {
					w.Errorf("the payment: %v", err)
				}
			}
			tickets, err := trip.Wait(ctx)
			w.Settle()
			if paid && (len(tickets) != 2 || len(a.refunds) != 0) || !paid && (!errors.Is(err, pawl.ErrExpired) || len(a.refunds) != 2) {
				w.Errorf("paid is %v: tickets %v, error %v, refunds %v", paid, tickets, err, a.refunds)
			}
		}, pawltest.Within(4*24*time.Hour))
	}
}
