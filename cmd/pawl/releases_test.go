package main

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The release v2 renames the charge of an open run. The list of releases, a bar and the current release survive a backup and a restore.
func TestReleasesShowWhatRunsNeed(t *testing.T) {
	const invoice pawl.Workflow[int, string] = "invoice"
	charges, dir := make(chan int, 2), t.TempDir()
	deploy := func(version, step string) *pawl.App {
		app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "main", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = app.Close() })
		pawl.RegisterWorkflow(app, invoice, func(ctx context.Context, sum int) (string, error) {
			if _, err := pawl.ActOn(ctx, step, func(_ context.Context, sum int) (int, error) { charges <- sum; return sum, nil }, sum); err != nil {
				return "", err
			}
			return pawl.Receive[string](ctx, "ship")
		})
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PAWL_ENGINE", dir)
		return app
	}
	comesToPrint := func(text string, args ...string) {
		t.Helper()
		eventually(t, func() error {
			if out, _ := command(t, args...); !strings.Contains(strings.Join(strings.Fields(out), " "), text) {
				return fmt.Errorf("no %q in\n%s", text, out)
			}
			return nil
		})
	}
	app := deploy("v1", "charge")
	prints(t, v1.ExitDone, "", "start", "invoice/ann", "5")
	comesToPrint("ship", "questions")
	_ = app.Close()

	app = deploy("v2", "pay")
	prints(t, v1.ExitDone, "", "answer", "invoice/ann", "ship", `"shipped"`)
	comesToPrint(`v1 is still needed by 1 run, which does not match other releases at "charge"`, "releases")
	prints(t, v1.ExitNotFound, "v1", "releases", "bar", "v3")
	prints(t, v1.ExitDone, "barred", "releases", "bar", "v2")
	prints(t, v1.ExitDone, "", "start", "invoice/bo", "5")
	prints(t, v1.ExitDone, "purged", "purge", "invoice/bo", "--yes")
	prints(t, v1.ExitNotFound, "v1", "releases", "use", "v3")
	prints(t, v1.ExitDone, "using v1", "releases", "use", "v1")
	_ = app.Close()

	app = deploy("v2", "pay")
	comesToPrint("a release is up that takes its work v1 is current, and none of its workers is up", "releases")
	saved := t.TempDir()
	prints(t, v1.ExitDone, "main", "backup", saved)
	_ = app.Close()

	dir = t.TempDir()
	prints(t, v1.ExitDone, "restored", "restore", saved, "--to", "local:"+dir)
	ctx := deploy("v1", "charge").Context(t.Context())
	comesToPrint("v2 barred 0 0 v1 current 1 0", "releases")
	if got, err := invoice.Attach(ctx, "ann").Wait(ctx); got != "shipped" || len(charges) != 1 {
		t.Errorf("the run gives %q, %v, and has charged %d times; want shipped, and 1 charge", got, err, len(charges))
	}
	prints(t, v1.ExitDone, "unbarred", "releases", "unbar", "v2")
	comesToPrint("v2 down", "releases")
}

// The input of a run that has not begun, or of a schedule, may have a field that only its release knows.
func TestAReleaseStaysForTheInputsThatItHasWritten(t *testing.T) {
	const fee pawl.Workflow[int, int] = "fee"
	dir := t.TempDir()
	t.Setenv("PAWL_ENGINE", dir)
	deploy := func(version string) (*pawl.App, context.Context) {
		app, err := pawl.Open(t.Context(), "local:"+dir+"?in_memory=1", pawl.Config{App: "main", Version: version, Logger: slog.New(slog.DiscardHandler)})
		succeeds(t, err)
		t.Cleanup(func() { _ = app.Close() })
		pawl.RegisterWorkflow(app, fee, func(ctx context.Context, _ int) (int, error) { return pawl.Receive[int](ctx, "paid") },
			pawl.LimitRuns(pawl.Limit{Name: "fees", AtOnce: 1}))
		succeeds(t, app.Start(t.Context()))
		return app, app.Context(t.Context())
	}
	wantOfV2 := func(text string) {
		t.Helper()
		eventually(t, func() error {
			if out, _ := command(t, "releases", "-o", "json"); !strings.Contains(strings.Join(strings.Fields(out), ""), text) {
				return fmt.Errorf("no %s in\n%s", text, out)
			}
			return nil
		})
	}
	tenants := []string{"ann", "bo", "cher"}
	schedule := func(ctx context.Context) {
		for _, id := range tenants {
			succeeds(t, pawl.Schedule(ctx, fee.Ref(id), "monthly", fee.Run, 5, pawl.Months(1, "")))
		}
	}
	app, _ := deploy("v1")
	_ = app.Close()
	app, ctx := deploy("v2")
	schedule(ctx)
	for _, id := range tenants {
		fee.Start(ctx, id, 5)
		fee.Start(ctx, id+" later", 5, pawl.After(time.Hour))
	}
	wantOfV2(`"runs":6`)
	_ = app.Close()

	_, ctx = deploy("v1")
	prints(t, v1.ExitDone, "using v1", "releases", "use", "v1")
	for _, id := range tenants {
		for _, run := range []string{id, id + " later"} {
			_, err := fee.Cancel(ctx, run, "waived")
			succeeds(t, err)
		}
	}
	wantOfV2(`"schedules":3,"example_schedule":"fee/annmonthly","can_go":false`)
	schedule(ctx)
	wantOfV2(`"can_go":true`)
}
