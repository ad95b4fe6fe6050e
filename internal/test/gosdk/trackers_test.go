package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// records is the output of a slog.JSONHandler, which writes one record at a time.
type records chan map[string]any

func (r records) Write(line []byte) (int, error) {
	var record map[string]any
	err := json.Unmarshal(line, &record)
	r <- record
	return len(line), err
}

func (r records) next(message string) map[string]any {
	for {
		if record := <-r; record["msg"] == message {
			return record
		}
	}
}

func TestStructuredLogsNameTheRunAndTheStep(t *testing.T) {
	const ingest pawl.Workflow[int, int] = "ingest"
	log, attempts := make(records, 100), 0
	parse := func(context.Context) (int, error) {
		if attempts++; attempts == 1 {
			return 0, errors.New("503")
		}
		panic("no title")
	}
	_, ctx := openIn(t, t.TempDir(), pawl.Config{Logger: slog.New(slog.NewJSONHandler(log, nil))}, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, ingest, func(ctx context.Context, _ int) (int, error) {
			return pawl.Act(ctx, "parse", parse, pawl.Backoff{First: time.Millisecond, Attempts: 2})
		})
	})
	run := ingest.Start(ctx, "doc-17", 0)
	for _, message := range []string{"an action failed, and will be retried", "an action has panicked"} {
		r := log.next(message)
		if r["actor"] != "ingest/doc-17" || r["action"] != "parse" || r["invocation"] != run.ID() {
			t.Errorf("the record is %v", r)
		}
		if stack, has := r["stack"].(string); has && !strings.Contains(stack, "trackers_test.go") {
			t.Errorf("the stack lacks the line of the action:\n%s", stack)
		}
	}
}
