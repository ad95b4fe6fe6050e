package pawltest_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// patientOrder is a scenario without checks of its own, whose charge always ends with an error.
func patientOrder(answer error) func(*pawltest.World) {
	const order pawl.Workflow[int, bool] = "order"
	return func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, order, func(ctx context.Context, cents int) (bool, error) {
				_, err := pawl.ActOn(ctx, "charge", func(context.Context, int) (string, error) { return "", answer }, cents)
				return err == nil, nil
			})
		})
		_, _ = order.Start(w.Context(), "ann", 100).Wait(w.Context())
	}
}

func TestExploreNamesASkippedHandler(t *testing.T) {
	if text, failed := pawltest.Summary(t, patientOrder(pawl.Final(errDeclined))); failed || !strings.Contains(text, "order/ann did not receive the declared error") {
		t.Errorf("with a plain refusal: %s", text)
	}
	if text, failed := pawltest.Summary(t, patientOrder(pawl.HoldsForKey(errDeclined))); failed || strings.Contains(text, "warning") {
		t.Errorf("with a refusal that holds for its key: %s", text)
	}
}

func TestExploreFailsOnAnActionInTrouble(t *testing.T) {
	if text, failed := pawltest.Summary(t, patientOrder(errors.New("a bug"))); !failed || !strings.Contains(text, "failed 10 times in a row") || strings.Contains(text, "23h") {
		t.Error(text)
	}
}
