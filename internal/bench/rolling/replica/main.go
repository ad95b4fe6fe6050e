// Command replica is the service that internal/bench/rolling replaces. It takes requests over HTTP, drains after SIGTERM, and writes its log to
// the standard output as JSON. It is also built with earlier commits, so it imports only public packages, and uses no new names.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

var (
	engine = flag.String("engine", "", "URL of the engine")
	name   = flag.String("name", "", "name of the component")
	ledger = flag.String("ledger", "", "URL of the ledger, which gets a request for each try of an action")
	slow   = flag.Duration("slow", 0, "duration of a slow action")
	grace  = flag.Duration("grace", 0, "time for the drain")
)

func main() {
	flag.Parse()
	slog.SetDefault(slog.New(slog.NewJSONHandler(os.Stdout, nil)))
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "replica:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	terminated, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	app, err := pawl.Open(ctx, *engine, pawl.Config{App: "main", Component: *name})
	if err != nil {
		return err
	}
	register(app)
	if err := app.Start(ctx); err != nil {
		return errors.Join(err, app.Close())
	}
	server := &http.Server{Handler: routes(app), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }() // ends with Close; its clients report a failure
	slog.Info("ready", "address", l.Addr().String())

	<-terminated.Done()
	draining, cancel := context.WithTimeout(ctx, *grace)
	defer cancel()
	if err := app.Drain(draining); err != nil {
		slog.Warn("the drain's time is over", "error", err)
	}
	slog.Info("closes")
	return errors.Join(app.Close(), server.Close())
}

// routes returns the handler of the requests. Each of them is answered when its call or run has ended, except for a start.
func routes(app *pawl.App) http.Handler {
	mux := http.NewServeMux()
	handle := func(route string, do func(context.Context, order) error) {
		mux.HandleFunc("POST /"+route+"/{kind}/{meter}/{id}", func(w http.ResponseWriter, r *http.Request) {
			if err := do(app.Context(r.Context()), order{ID: r.PathValue("id"), Kind: r.PathValue("kind"), Meter: r.PathValue("meter")}); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
	handle("call", func(ctx context.Context, o order) error {
		_, err := pawl.Call(ctx, pawl.Actor[*Meter](o.Meter), (*Meter).Use, o)
		return err
	})
	handle("start", func(ctx context.Context, o order) error { return orders.Start(ctx, o.ID, o).Err() })
	handle("run", func(ctx context.Context, o order) error {
		_, err := orders.Start(ctx, o.ID, o).Wait(ctx)
		return err
	})
	return mux
}
