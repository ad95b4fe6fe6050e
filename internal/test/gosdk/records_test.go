package gosdk

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/queue"
)

// placeOrder runs three actions, one after the other.
func placeOrder(ctx context.Context) (receipt string, err error) {
	for _, step := range []string{"reserve", "charge", "ship"} {
		if receipt, err = pawl.Act(ctx, step, func(context.Context) (string, error) { return step, nil }); err != nil {
			break
		}
	}
	return receipt, err
}

// The order needs at least 4 records, one for each commit. It has its request, the three results, the announcements of
// the second and the third action, and its outcome. A feature that adds a record has to change this test.
func TestRecordsOfAnOrder(t *testing.T) {
	testRecordsOfAnOrder(t, func(*pawl.App) {})
	testRecordsOfAnOrder(t, func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Minute})
	})
}

func testRecordsOfAnOrder(t *testing.T, declare func(*pawl.App)) {
	dir := t.TempDir()
	_, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) {
		declare(app)
		pawl.RegisterFunc(app, func(string) *job { return &job{placeOrder} })
	})
	const orders = 100 // the division drops the few records of the engine itself
	for range orders {
		if _, err := pawl.Call(ctx, aJob, (*job).Run, pawl.None{}); err != nil {
			t.Fatal(err)
		}
	}
	journal, err := queue.OpenReadOnly(filepath.Join(dir, "journal"), queue.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	if n := journal.Stats().Entries / orders; n != 7 {
		t.Errorf("%d records an order, want 7", n)
	}
}
