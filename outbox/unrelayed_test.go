package outbox_test

import (
	"context"
	"database/sql"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/outbox"
	"github.com/pawl-go/pawl/pawltest"
)

// acceptingTx accepts each statement.
type acceptingTx struct{}

func (acceptingTx) ExecContext(context.Context, string, ...any) (sql.Result, error) {
	return nil, nil
}

func TestAScenarioLearnsThatNothingSendsItsRow(t *testing.T) {
	const checkout pawl.Workflow[string, string] = "checkout"
	var log strings.Builder
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	pawltest.Run(t, func(w *pawltest.World) {
		if err := outbox.Tell(w.Context(), acceptingTx{}, checkout.Ref("1"), checkout.Run, "book"); err != nil {
			w.Fatal(err)
		}
	})
	if !strings.Contains(log.String(), "call w.Outbox(db)") {
		t.Errorf("the log has %q", &log)
	}
}
