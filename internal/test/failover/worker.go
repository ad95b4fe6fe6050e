package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"strconv"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"    // for its URLs
	_ "github.com/pawl-go/pawl/engine/postgres" // likewise
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/crash"
)

var roles = spawn.Roles{"component": worker}

// startWorker starts a worker, and waits until it has joined.
func (r *round) startWorker(ctx context.Context, i int) (err error) {
	cmd := spawn.Command(ctx, "component", r.servers.URL, r.name, r.runs.Name(), strconv.FormatBool(r.plan.actionsOnly))
	cmd.Stderr = r.log
	if r.workers[i], err = spawn.StartChild(cmd); err != nil {
		return err
	}
	if _, ok := r.workers[i].Next(); !ok {
		return fmt.Errorf("start component: %w", r.workers[i].Wait())
	}
	return nil
}

// worker hosts the actors of all applications until it is killed, or its parent ends.
func worker(args []string) error {
	ctx, engineURL, name := context.Background(), args[0], args[1]
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	runs, err := openRuns(args[2])
	if err != nil {
		return err
	}
	engine.Register("counted", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		eng, err := engine.Open(ctx, engineURL, o)
		return counted{eng, runs}, err
	})
	app, err := pawl.Open(ctx, "counted:", pawl.Config{App: name, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil))})
	if err != nil {
		return err
	}
	for _, a := range applications {
		a.Register(app, crash.Job{ActionsOnly: args[3] == "true"}.Options()...)
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("joined")
	<-app.Fenced()
	return pawl.ErrFenced
}
