package flightsrun

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/flights"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// speed returns the miles that a flight covers in a millisecond, so that about twenty
// flights are in the air at any time: at 800 departures a second, a flight across the
// country takes a tenth of a second.
func speed(rate int) int {
	if rate == 0 {
		return 100
	}
	return max(rate/30, 1)
}

// withoutKeys is a variant of a job with a mistake, for a test that must detect it:
// flights are submitted again without idempotency keys.
const withoutKeys = "without keys"

// The id of a flight is its line in the file, from 1.
func flightNumber(unit int) pawl.Ref[*flights.Flight] {
	return pawl.Actor[*flights.Flight](strconv.Itoa(unit + 1))
}

func unitOf(flight pawl.Ref[*flights.Flight]) int {
	n, err := strconv.Atoi(flight.ID)
	if err != nil {
		return -1
	}
	return n - 1
}

// open opens the airline on an engine, and starts it.
func open(ctx context.Context, engine string, tower *flights.Tower, logger *slog.Logger, opts ...pawl.TypeOption) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "airline", Logger: logger})
	if err != nil {
		return nil, fmt.Errorf("open airline: %w", err)
	}
	register(app, tower, opts...)
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start airline: %w", err), app.Close())
	}
	return app, nil
}

// register gives the options to the flights only, so that they meet a type without them.
func register(app *pawl.App, tower *flights.Tower, opts ...pawl.TypeOption) {
	// A flight that runs when the program dies 16 times would be parked, since it could
	// be the cause. Here the cause is known.
	pawl.RegisterFunc(app, func(string) *flights.Flight { return &flights.Flight{Tower: tower} },
		append([]pawl.TypeOption{pawl.ReadOnly((*flights.Flight).Log), pawl.MaxAttempts(10_000)}, opts...)...)
	pawl.Register[flights.Airport](app, pawl.ReadOnly((*flights.Airport).Board))
}

// Workload is the airline for callers that survive.
var Workload = crash.Workload{
	Unit: "flights", Units: flights.Count,
	Register: func(app *pawl.App, opts ...pawl.TypeOption) {
		register(app, &flights.Tower{MilesPerMillisecond: 10}, opts...)
	},
	Do: func(ctx context.Context, unit int) error {
		plans, err := flights.Schedule()
		if err == nil {
			_, err = pawl.Call(ctx, flightNumber(unit), (*flights.Flight).Depart, plans[unit])
		}
		return err
	},
	Audit: func(ctx context.Context, flights int) ([]string, error) {
		v, err := audit(ctx, flights)
		if err != nil {
			return nil, err
		}
		return v.Differences, nil
	},
}

// Child is the airline as a child of a crash run. A unit is a flight.
func Child(ctx context.Context, job crash.Job, report *crash.Reporter) error {
	plans, err := flights.Schedule()
	if err != nil {
		return err
	}
	tower := &flights.Tower{MilesPerMillisecond: speed(job.Rate), Attempt: func(ctx context.Context, flight pawl.Ref[*flights.Flight]) {
		if pawl.Attempt(ctx) > 1 {
			report.Again(unitOf(flight))
		}
	}}
	app, err := open(ctx, job.Engine(), tower, slog.Default(), job.Options()...)
	if err != nil {
		return err
	}
	defer serveConsole(ctx, app, job.Console)()
	report.Ready()
	err = job.Dispatch(app.Context(ctx), report, func(ctx context.Context, unit int) error {
		flight := flightNumber(unit)
		// With the key, a flight can be submitted again after a crash.
		key := []pawl.CallOption{pawl.Key("flight-" + flight.ID)}
		if job.Variant == withoutKeys {
			key = nil
		}
		_, err := pawl.Call(ctx, flight, (*flights.Flight).Depart, plans[unit], key...)
		return err
	})
	return errors.Join(err, app.Close())
}

// Run flies the first flights of the file in a child process that is killed as r
// defines. It sets the job's App, Units and Window.
func Run(ctx context.Context, r crash.Run, flights int) (*crash.Result, error) {
	r.Job.App, r.Job.Units, r.Job.Window = "airline", flights, 256
	return r.Do(ctx)
}
