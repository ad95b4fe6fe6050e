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
		return "", errors.New("no cars left")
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
	pawltest.Explore(t, func(w *pawltest.World) {
		a := &agency{booked: map[string]string{}, refunds: map[string]string{}}
		w.Host(func(app *pawl.App) {
			pawl.RegisterFunc(app, func(string) *Trip { return &Trip{a} }, pawl.ParkOnPanic())
		})
		_, err := pawl.Call(w.Context(), pawl.Actor[*Trip]("rome"), (*Trip).Book, []string{"flight", "hotel", "car"})
		w.Settle()
		booked, refunded := slices.Sorted(maps.Keys(a.booked)), slices.Sorted(maps.Values(a.refunds))
		if pawl.OutcomeUnknown(err) { // a lost attempt may have booked the car
			booked = append(booked, a.car)
			slices.Sort(booked)
		}
		if err == nil || len(a.booked) != 2 || !slices.Equal(booked, refunded) {
			w.Errorf("%v: booked %v, refunded %v", err, a.booked, refunded)
		}
	}, pawltest.Failures(2), pawltest.Within(time.Hour))
}
