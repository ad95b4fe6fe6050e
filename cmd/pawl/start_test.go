package main

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// hostPlan hosts a workflow that returns its input. For the input "long" it makes a tail call first.
func hostPlan(t *testing.T) {
	const plan pawl.Workflow[string, string] = "plan"
	dir := t.TempDir()
	app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "main", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, plan, func(ctx context.Context, name string) (string, error) {
		if name == "long" {
			return pawl.TailSelf(ctx, plan.Run, "longer")
		}
		return name, nil
	})
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PAWL_ENGINE", dir)
}

func TestAStartWaitsForItsOwnRun(t *testing.T) {
	hostPlan(t)
	first := []string{"start", "plan/ann", `"basic"`, "--new-run=first", "--wait=1m"}
	prints(t, v1.ExitDone, "basic", first...)
	for _, name := range []string{"pro", "long"} {
		prints(t, v1.ExitDone, name, "start", "plan/ann", `"`+name+`"`, "--new-run="+name, "--wait=1m")
		prints(t, v1.ExitDone, name, "start", "plan/ann", `"`+name+`"`, "--wait=1m")
		prints(t, v1.ExitUsage, "key_reused", "start", "plan/ann", `"dropped"`, "--wait=1m")
		prints(t, v1.ExitNotFound, "a later run", first...)
	}
	prints(t, v1.ExitUsage, "another input", "start", "plan/ann", `"max"`, "--new-run=first")
}

func TestStartOfANewRun(t *testing.T) {
	hostPlan(t)
	prints(t, v1.ExitDone, "basic", "start", "plan/ann", `"basic"`, "--wait=1m")
	prints(t, v1.ExitDone, "nothing was started", "start", "plan/ann", `"pro"`)
	prints(t, v1.ExitDone, `"began":false`, "start", "plan/ann", `"pro"`, "-o", "jsonl")
	prints(t, v1.ExitDone, `"began":true`, "start", "plan/ann", `"pro"`, "--new-run=c1", "-o", "jsonl")
	for range 2 {
		prints(t, v1.ExitDone, "pro", "start", "plan/ann", `"pro"`, "--new-run=c1", "--wait=1m")
	}
}
