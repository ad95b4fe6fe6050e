package databasecmd

import (
	"context"
	"database/sql"
	"log/slog"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/release"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/outbox"
)

// RelayType is the actor type that a relay hosts.
const RelayType = "PawlOutbox"

// borrowed is an engine that another part of the process closes, and whose control socket that part serves.
type borrowed struct{ engine.Engine }

func (borrowed) Close() error { return nil }

// Relay sends the rows of the outbox in db to the application on eng, until stop is called. With a nil db it does
// nothing. It returns after its first attempt to join. If that fails, or if its worker is declared failed, it joins again.
func Relay(ctx context.Context, db *sql.DB, eng engine.Engine, app string, log *slog.Logger) (stop func()) {
	if db == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	tried := make(chan struct{})
	joined := sync.OnceFunc(func() { close(tried) })
	var relaying sync.WaitGroup
	relaying.Go(func() {
		for ctx.Err() == nil {
			err := relayOnce(ctx, db, eng, pawl.Config{App: app, Logger: log, Version: "pawl " + release.Version()}, joined)
			if joined(); err != nil && ctx.Err() == nil {
				log.Warn("the relay of the outbox cannot join the engine, and retries", "error", err)
			}
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		}
		joined()
	})
	<-tried
	return func() { cancel(); relaying.Wait() }
}

// relayOnce relays for the life of one worker.
func relayOnce(ctx context.Context, db *sql.DB, eng engine.Engine, cfg pawl.Config, joined func()) error {
	made, err := probe.NewApp(borrowed{eng}, cfg)
	if err != nil {
		return err
	}
	app := made.(*pawl.App)
	defer func() { _ = app.Close() }() // a worker that cannot leave counts as failed, which repeats no row
	relay := outbox.Register(app, db)
	relay.Logger = cfg.Logger
	if err := app.Start(ctx); err != nil {
		return err
	}
	joined()
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { relay.Run(ctx) })
	select {
	case <-ctx.Done():
	case <-app.Fenced():
	}
	cancel()
	running.Wait()
	return nil
}
