package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

func TestRedoOfManyRunsCanBeRepeated(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	for _, id := range []string{"ann", "bob", "cy"} {
		s.start(id, id)
	}
	const all, waiting = "invocations redo --type subscription --status waiting --from charge", `waiting +3\n`
	s.reaches(waiting, "invocations count --type subscription")
	s.says(`--keep mail or --repeat mail`, all+" --dry-run")
	s.reaches("is redone", "invocations redo subscription/ann --from charge --keep mail --yes") // a command that was interrupted
	s.reaches(`charge#2(.|\n)*month#2`, "invocations steps subscription/ann")
	s.reaches(waiting, "invocations count --type subscription")
	s.says(`^1 run\(s\), such as subscription/ann, were redone from this step already.*\nsubscription/bob and 1 more: from charge\n.*\n  the action mail keeps its result\n`,
		all+" --keep mail --yes")
	s.reaches(`^3 run\(s\)`, all+" --keep mail --yes")
	s.reaches(`^subscription/ann and 2 more: from charge#2\n`, all+" --again --dry-run")
	s.says(`redo +subscription/ann +done +from=charge keep=mail`, "audit subscription/ann")
}

// TestClearProgress: the provider has lost the first job of each run. The run's input says how the action takes that answer.
func TestClearProgress(t *testing.T) {
	const render pawl.Workflow[string, string] = "render"
	t.Setenv("PAWL_APP", "orders")
	url, lost := freshEngine(t), errors.New("no such job")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	var submitted sync.Map
	pawl.RegisterWorkflow(app, render, func(ctx context.Context, id string) (string, error) {
		policy := pawl.Backoff{Attempts: map[string]int{"parks": 1}[id]}
		return pawl.Act(ctx, "render", func(ctx context.Context) (string, error) {
			job, _ := pawl.SavedProgress[string](ctx)
			if _, again := submitted.Swap(id, true); again && job == "" {
				return "job 2", nil
			}
			_ = pawl.CommitProgress(ctx, "job 1")
			if id == "parks" {
				return "", lost
			}
			return "", pawl.RetryAfter(lost, time.Hour)
		}, policy)
	})
	succeeds(t, app.Start(t.Context()))
	s := &subscriptions{T: t, app: app, url: url, console: httptest.NewServer(app.Console(login.Anyone))}
	t.Cleanup(func() { s.console.Close(); app.Close() })
	for _, id := range []string{"a", "b", "c", "parks"} {
		succeeds(t, render.Start(app.Context(t.Context()), id, id).Err())
	}
	s.reaches(`retrying +3\n`, "invocations count --type render")
	s.reaches(`parked +1\n`, "invocations count --type render")
	s.says("tried now", "invocations retry render/a --clear-progress render")
	s.says("resumed", "runs resume render/parks --clear-progress render")
	s.says("the action render loses its saved progress", "runs redo render/b --clear-progress render --yes")
	s.reaches("tried now", "invocations retry render/b")
	s.reaches(`done +3\n`, "invocations count --type render")
	s.says("tried now", "invocations retry --type render --clear-progress render --yes")
	s.reaches(`done +4\n`, "invocations count --type render")
}
