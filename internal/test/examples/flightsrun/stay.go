package flightsrun

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/flights"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
)

// serveConsole serves the console at an address, unless that is empty, until stop is called. The
// airline flies without it if the port is taken.
func serveConsole(ctx context.Context, app *pawl.App, address string) (stop func()) {
	if address == "" {
		return func() {}
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		slog.Error("no console", "error", err)
		return func() {}
	}
	server := web.Serve(l, admitOwner(app, address), web.Config{})
	return func() { _ = server.Abort() } // its viewers ask again
}

// Stay serves the console and flies 20 flights a second until ctx ends. So that there is something
// to see, the airports ORD and DFW are closed in turn for 40 seconds each, and one flight has no
// plan, and is parked.
func Stay(ctx context.Context, engine, console string) (err error) {
	plans, err := flights.Schedule()
	if err != nil {
		return err
	}
	app, err := open(ctx, engine, &flights.Tower{MilesPerMillisecond: 5}, slog.Default())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	defer serveConsole(ctx, app, console)()

	calls := app.Context(context.WithoutCancel(ctx))
	if err := pawl.Tell(calls, pawl.Actor[*flights.Flight]("without-a-plan"), (*flights.Flight).Depart, flights.Plan{}); err != nil {
		return err
	}
	closed, opened := "DFW", "ORD"
	for n, tick := 0, time.Tick(50*time.Millisecond); ctx.Err() == nil; n++ {
		if <-tick; n%800 == 0 {
			closed, opened = opened, closed
			err = errors.Join(app.Admin().Pause(calls, "Airport", closed), app.Admin().Unpause(calls, "Airport", opened))
		}
		if err = errors.Join(err, pawl.Tell(calls, flightNumber(len(plans)+n), (*flights.Flight).Depart, plans[n%len(plans)])); err != nil {
			return fmt.Errorf("fly on: %w", err)
		}
	}
	return nil
}
