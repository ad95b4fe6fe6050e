package main

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

func TestStartOfANewRun(t *testing.T) {
	const plan pawl.Workflow[string, string] = "plan"
	dir := t.TempDir()
	app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "main", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, plan, func(_ context.Context, name string) (string, error) { return name, nil })
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PAWL_ENGINE", dir)
	prints(t, v1.ExitDone, "basic", "start", "plan/ann", `"basic"`, "--wait=1m")
	prints(t, v1.ExitDone, "no run has begun", "start", "plan/ann", `"pro"`)
	prints(t, v1.ExitDone, `"began":false`, "start", "plan/ann", `"pro"`, "-o", "jsonl")
	prints(t, v1.ExitDone, `"began":true`, "start", "plan/ann", `"pro"`, "--new-run=c1", "-o", "jsonl")
	for range 2 {
		prints(t, v1.ExitDone, "pro", "start", "plan/ann", `"max"`, "--new-run=c1", "--wait=1m")
	}
}
