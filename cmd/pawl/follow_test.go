package main

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"strings"

	"github.com/pawl-go/pawl"
)

// Tale is the actor of the program narrator.
type Tale struct{ lines pawl.Log[string] }

func (t *Tale) Add(ctx context.Context, line string) (int64, error) {
	return t.lines.Append(ctx, line), nil
}

func (t *Tale) Length(ctx context.Context, _ pawl.None) (int, error) { return t.lines.Len(ctx), nil }

// Dictate shows its attempt until there is something in the file, and appends that.
func (t *Tale) Dictate(ctx context.Context, file string) (int64, error) {
	attempt := fmt.Sprint("attempt ", pawl.Attempt(ctx))
	line, err := pawl.Act(ctx, "dictate", func(ctx context.Context) (string, error) {
		t.lines.Preview(ctx, attempt)
		return new(Account).Slow(ctx, file)
	})
	return t.lines.Append(ctx, strings.TrimSpace(line)), err
}

func narrator() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	app, err := pawl.Open(ctx, "local:./data", pawl.Config{App: "tales", Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		pawl.Register[Tale](app, pawl.ReadOnly((*Tale).Length))
		pawl.RegisterWorkflow(app, pawl.Workflow[string, pawl.None]("story"), story)
		err = app.Run(ctx)
	}
	if stop(); err != nil {
		log.Fatal(err)
	}
}

func story(ctx context.Context, title string) (pawl.None, error) {
	if err := pawl.Append(ctx, title); err != nil {
		return pawl.None{}, err
	}
	last, err := pawl.Receive[string](ctx, "last")
	if err != nil {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.Append(ctx, last)
}
