package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"    // for its URLs
	_ "github.com/pawl-go/pawl/engine/postgres" // likewise
	"github.com/pawl-go/pawl/examples/shipping"
	"github.com/pawl-go/pawl/examples/shipping/page"
	"github.com/pawl-go/pawl/examples/shipping/simulator"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/secret"
)

// ready is the line by which a process says that it has started.
const ready = "shipping is ready"

// role is the flags that the processes of the application share.
type role struct {
	*flag.FlagSet
	engine, app, listen *string
}

func newRole(name, listen string) role {
	f := flag.NewFlagSet(name, flag.ExitOnError)
	return role{f, f.String("engine", "pawl:./data", "URL of the engine"), f.String("app", "shipping", "name of the application"), f.String("listen", listen, "HOST:PORT on the loopback, for HTTP")}
}

// serve runs a started app until ctx ends, with a handler if there is an address.
func (r role) serve(ctx context.Context, app *pawl.App, h http.Handler) error {
	if *r.listen != "" {
		if host, _, _ := net.SplitHostPort(*r.listen); !secret.Local(host) {
			return fmt.Errorf("--listen %s: this example authenticates nobody, so use 127.0.0.1:PORT", *r.listen)
		}
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", *r.listen)
		if err != nil {
			return err
		}
		defer web.Serve(l, h, web.Config{}).Close()
	}
	fmt.Println(ready)
	return app.Run(ctx)
}

func component(ctx context.Context, args []string) error {
	r := newRole("worker", "")
	name := r.String("name", "", "booking-N, voyages-N or depots-N")
	_ = r.Parse(args) // it exits
	app, err := pawl.Open(ctx, *r.engine, pawl.Config{App: *r.app, Component: *name})
	if err != nil {
		return err
	}
	defer app.Close()
	kind, _, _ := strings.Cut(*name, "-")
	if err := shipping.Register(app, kind, *name); err != nil {
		return err
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	return r.serve(ctx, app, shipping.Web(app))
}

func simulate(ctx context.Context, args []string) error {
	r := newRole("simulate", "127.0.0.1:8095")
	var cfg simulator.Config
	r.Func("web", "URL of a replica of booking; once for each", func(u string) error { cfg.Web = append(cfg.Web, u); return nil })
	r.DurationVar(&cfg.Day, "day", 4*time.Second, "length of a day")
	r.DurationVar(&cfg.Audit, "audit", time.Second, "time between audits; 0: only after each day and failure")
	r.Float64Var(&cfg.Rate, "rate", 15, "orders per second")
	r.Float64Var(&cfg.Share, "share", 0.8, "share of a ship that orders fill")
	r.Uint64Var(&cfg.Seed, "seed", 1, "seed of orders and anomalies")
	r.BoolVar(&cfg.Provoke, "provoke", false, "begin work just before each failure")
	_ = r.Parse(args) // it exits
	if len(cfg.Web) == 0 || cfg.Day < time.Millisecond || cfg.Rate <= 0 || cfg.Rate > 10_000 {
		return errors.New("simulate needs --web, a --day of at least 1ms, and a --rate above 0 and up to 10000")
	}
	app, err := pawl.Open(ctx, *r.engine, pawl.Config{App: *r.app, Component: "simulator"})
	if err != nil {
		return err
	}
	defer app.Close()
	if err := app.Start(ctx); err != nil {
		return err
	}
	sim, err := simulator.Start(app.Context(ctx), cfg)
	if err != nil {
		return err
	}
	defer sim.Close()
	mux := sim.Handler()
	mux.Handle("GET /", page.Handler(sim.Result))
	return r.serve(ctx, app, mux)
}
