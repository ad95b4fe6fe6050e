package main

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// These tests follow docs/operate/engine-bug.md.

const greeting pawl.Workflow[string, string] = "greeting"

func plantBugs() (remove func()) {
	return tripwire.Arm(func(p tripwire.Place, id string) {
		if p == tripwire.Request && id == "cursed-start" || p == tripwire.Outcome && id == "cursed-end" {
			panic("planted")
		}
	})
}

func buggyPawl() {
	plantBugs()
	main()
}

func openGreeter(t *testing.T, url string) (*pawl.App, error) {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, greeting, func(_ context.Context, name string) (string, error) { return "hello " + name, nil })
	return app, app.Start(t.Context())
}

// greeter opens the application, and requires that some runs have ended with their own ids, or do so now.
func greeter(t *testing.T, url string, attached []string, started ...string) *pawl.App {
	t.Helper()
	app, err := openGreeter(t, url)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(app.Context(t.Context()), rig.Patience)
	defer stop()
	for _, id := range started {
		greeting.Start(ctx, id, id)
	}
	for _, id := range append(attached, started...) {
		if got, err := greeting.Attach(ctx, id).Wait(ctx); got != "hello "+id {
			t.Fatalf("the run %s has the result %q: %v", id, got, err)
		}
	}
	return app
}

// recordIn returns the name of the record in an error that has the subject of that record.
func recordIn(t *testing.T, err error, subject string) string {
	t.Helper()
	if err != nil {
		if m := regexp.MustCompile(`record (\S+) with ` + subject).FindStringSubmatch(err.Error()); m != nil {
			return m[1]
		}
	}
	t.Fatalf("the error names no record with %s: %v", subject, err)
	return ""
}

// stoppedDirectory returns a directory whose last record panics, and the name of that record.
func stoppedDirectory(t *testing.T, id, subject string) (dir, record string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "data")
	app := greeter(t, "local:"+dir, nil, "earlier")
	greeting.Start(app.Context(t.Context()), id, id)
	select {
	case <-app.Fenced():
	case <-time.After(rig.Patience):
		t.Fatal("the engine goes on")
	}
	_ = app.Close()
	_, err := openGreeter(t, "local:"+dir)
	return dir, recordIn(t, err, subject+", which is the last record")
}

func TestACorrectedReleaseAppliesTheRecordThatHasPanicked(t *testing.T) {
	remove := plantBugs()
	defer remove()
	dir, _ := stoppedDirectory(t, "cursed-start", "a new request for greeting/cursed-start")
	remove()
	greeter(t, "local:"+dir, []string{"earlier", "cursed-start"})
}

func TestAStartThatPanicsIsSkipped(t *testing.T) {
	defer plantBugs()()
	dir, record := stoppedDirectory(t, "cursed-start", "a new request for greeting/cursed-start")
	position, _, _ := strings.Cut(record, "-")
	for name, want := range map[string]string{position: "names no records", position + "-00000000": record} {
		if _, err := openGreeter(t, "local:"+dir+"?skip_records="+name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("skip_records=%s: %v", name, err)
		}
	}
	server := rig.Start(t, "server", nil, "buggypawl", "serve", "--app", "orders", "--engine", "local:"+dir+"?skip_records="+record)
	comesToPrint(t, "earlier", "runs", "ls", "--engine", "pawl:"+dir)
	prints(t, v1.ExitDone, "", "backup", t.TempDir(), "--engine", "pawl:"+dir)
	server.Kill()
	ctx := greeter(t, "local:"+dir, []string{"earlier"}, "later").Context(t.Context())
	if _, err := greeting.Attach(ctx, "cursed-start").Wait(ctx); !errors.Is(err, pawl.ErrNotFound) {
		t.Errorf("the skipped start: %v", err)
	}
}

func TestAStepThatPanicsIsSkippedAndItsRunPaused(t *testing.T) {
	remove := plantBugs()
	defer remove()
	dir, record := stoppedDirectory(t, "cursed-end", "a step of greeting/cursed-end")
	server := rig.Start(t, "server", nil, "buggypawl", "serve", "--app", "orders", "--engine", "local:"+dir+"?skip_records="+record)
	comesToPrint(t, "cursed-end", "runs", "ls", "--engine", "pawl:"+dir)
	prints(t, v1.ExitDone, "", "actors", "pause", "greeting/cursed-end", "--engine", "pawl:"+dir)
	server.Kill()
	greeter(t, "local:"+dir, []string{"earlier"}, "later")
	remove()
	prints(t, v1.ExitDone, "", "actors", "unpause", "greeting/cursed-end", "--engine", "pawl:"+dir)
	comesToPrint(t, "cursed-end", "runs", "ls", "--status", "done", "--engine", "pawl:"+dir)
}

func TestThreeHostsSkipAStartThatPanics(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	h.program = "buggypawl"
	h.start(0, 1, 2)
	leader := h.leader(2)
	app := greeter(t, h.url(), nil, "earlier")
	ctx, stop := context.WithTimeout(app.Context(t.Context()), rig.Patience)
	defer stop()
	record := recordIn(t, greeting.Start(ctx, "cursed-start", "").Err(), "a new request for greeting/cursed-start")
	if h.hosts[leader].Wait() == 0 {
		t.Error("the keeper has ended without an error")
	}
	for _, host := range h.hosts {
		host.Kill()
	}
	for i := range h.hosts {
		h.args = []string{"--engine", "local:" + h.data(i) + "?skip_records=" + record}
		h.start(i)
	}
	h.hosts[h.leader(2)].Kill()
	greeter(t, h.url(), []string{"earlier"}, "later")
}
