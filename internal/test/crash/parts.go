package crash

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Server returns a member that runs pawl serve for an application, with the command
// pawl at a path. Workers reach it at the URL "pawl:" + data.
func Server(command, app, data string) *Member {
	return &Member{
		Name:    "pawl serve",
		Command: []string{command, "serve", "--app", app, "--data", data, "--listen", "", "--durability", "process"},
		Ready: func(ctx context.Context, p *spawn.Process) (spawn.App, error) {
			_, err := p.Line(ctx, "msg=serving")
			return spawn.App{}, err
		},
	}
}

// Self returns the command of a member that is this program in a [Role].
func Self(role string, args ...string) []string {
	return spawn.Command(context.Background(), role, args...).Args
}

// Role adapts the main function of a member for spawn.Roles. Its context ends when the
// process is asked to end, or when the parent has died.
func Role(run func(ctx context.Context, args []string) error) func([]string) error {
	return func(args []string) error {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		parent := os.Getppid()
		go func() {
			for os.Getppid() == parent && Pause(ctx, time.Second) {
			}
			stop()
		}()
		return run(ctx, args)
	}
}

// Join joins an application as a worker without actors, for one task of a workload
// or an audit. The task can make calls with its context.
func Join(ctx context.Context, engine, name string, task func(context.Context, *pawl.App) error) error {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: name, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	if err = app.Start(ctx); err == nil {
		err = task(app.Context(ctx), app)
	}
	return errors.Join(err, app.Close())
}

// Pause waits for a duration, and reports whether ctx has not ended.
func Pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// All runs tasks concurrently until all have returned. The first error cancels the
// others, and All returns it.
func All(ctx context.Context, tasks ...func(context.Context) error) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var running sync.WaitGroup
	for _, task := range tasks {
		running.Go(func() {
			if err := task(ctx); err != nil {
				fail(err)
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}
