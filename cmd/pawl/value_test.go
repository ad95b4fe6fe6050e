package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// hostMinutes hosts a workflow that transcribes its input, and returns the approved text.
func hostMinutes(t *testing.T, url string) {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "main", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterWorkflow(app, "minutes", func(ctx context.Context, speech string) (string, error) {
		text, err := pawl.ActOn(ctx, "transcribe", func(_ context.Context, s string) (string, error) { return strings.ToUpper(s), nil }, speech)
		if err != nil {
			return "", err
		}
		return pawl.Ask[string](ctx, "approved", text[:large.From]).Wait(ctx)
	})
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// speech returns a JSON string above large.Inspected, and the argument for a file with it.
func speech(t *testing.T, word string) (text, arg string) {
	text, file := `"`+word+strings.Repeat(".", large.Inspected)+`"`, filepath.Join(t.TempDir(), "speech.json")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return text, "@" + file
}

func printsOnly(t *testing.T, want string, args ...string) {
	t.Helper()
	if out, exit := command(t, args...); exit != v1.ExitDone || out != want+"\n" {
		t.Errorf("pawl %s: exit %d with %d bytes, %.200s; want %d bytes, %.20s", args, exit, len(out), out, len(want), want)
	}
}

func TestLargeValuesOnTheCommandLine(t *testing.T) {
	dir := t.TempDir()
	hostMinutes(t, "local:"+dir+"?durability=process")
	t.Setenv("PAWL_ENGINE", dir)
	spoken, spokenFile := speech(t, "hello")
	final, finalFile := speech(t, "final")
	written := strings.ToUpper(spoken)
	abbreviates := func(value string, args ...string) {
		t.Helper()
		if out, _ := command(t, args...); len(out) > large.From || !strings.Contains(out, fmt.Sprintf("(%d bytes) %s", len(value), value[:10])) {
			t.Errorf("pawl %s: %.2000s", args, out)
		}
	}

	prints(t, v1.ExitDone, "the run of", "start", "minutes/may", spokenFile)
	eventually(t, func() error {
		if out, _ := command(t, "questions"); !strings.Contains(out, "approved") {
			return fmt.Errorf("the run does not wait: %s", out)
		}
		return nil
	})
	abbreviates(spoken, "runs", "show", "minutes/may")
	abbreviates(written, "runs", "show", "minutes/may")
	subject := written[:1+large.From] + `"`
	abbreviates(subject, "questions")
	prints(t, v1.ExitDone, "pawl runs value minutes/may --input", "runs", "show", "minutes/may")
	prints(t, v1.ExitDone, "pawl runs value minutes/may --step transcribe", "runs", "show", "minutes/may")
	printsOnly(t, spoken, "runs", "value", "minutes/may", "--input")
	printsOnly(t, written, "runs", "value", "minutes/may", "--step", "transcribe")
	printsOnly(t, subject, "questions", "--subjects")
	prints(t, v1.ExitNotFound, "no result yet", "runs", "value", "minutes/may")

	file := filepath.Join(t.TempDir(), "run.json")
	prints(t, v1.ExitDone, "saved", "invocations", "save", "minutes/may", file)
	b, _ := os.ReadFile(file)
	if saved, err := engine.ParseSavedRun(b); err != nil || string(saved.Payload) != spoken || len(b) < 2*len(spoken)/3*4 {
		t.Errorf("the saved run has %d bytes: %v", len(b), err)
	}

	prints(t, v1.ExitDone, "offered", "offer", "minutes/may", "other", finalFile)
	abbreviates(final, "offers")
	printsOnly(t, final, "offers", "--values")
	prints(t, v1.ExitDone, "set", "schedules", "set", "minutes/june", "monthly", engine.WorkflowMethod, spokenFile, "--every", "720h")
	abbreviates(spoken, "schedules", "ls")
	printsOnly(t, spoken, "schedules", "input", "minutes/june", "monthly")

	var out bytes.Buffer
	if exit := run(t.Context(), []string{"answer", "minutes/may", "approved", "-"}, strings.NewReader(final), &out, &out); exit != v1.ExitDone {
		t.Fatal(&out)
	}
	printsOnly(t, final, "invocations", "wait", "minutes/may")
	printsOnly(t, final, "runs", "value", "minutes/may")
	abbreviates(final, "runs", "ls")
	export, _ := command(t, "runs", "ls", "--status", "done", "-o", "csv", "--values")
	if rows, err := csv.NewReader(strings.NewReader(export)).ReadAll(); err != nil || len(rows) != 2 || rows[1][9] != spoken || rows[1][10] != final {
		t.Errorf("the export: %v, %.500s", err, export)
	}
}

type endlessDigits struct{}

func (endlessDigits) Read(p []byte) (int, error) {
	return copy(p, bytes.Repeat([]byte{'1'}, min(len(p), 1<<20))), nil
}

func TestAnInputBeyondTheLimitIsRefused(t *testing.T) {
	if testing.Short() {
		t.Skip("it reads 256 MiB")
	}
	var out bytes.Buffer
	if exit := run(t.Context(), []string{"start", "minutes/may", "-"}, endlessDigits{}, &out, &out); exit != v1.ExitRefused || !strings.Contains(out.String(), "object store") {
		t.Errorf("exit %d: %s", exit, &out)
	}
}
