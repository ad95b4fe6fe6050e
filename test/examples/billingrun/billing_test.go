package billingrun

import (
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/examples/billing"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/service"
)

func TestMain(m *testing.M) {
	spawn.Main(Roles)
	os.Exit(m.Run())
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

func TestOrdeal(t *testing.T) {
	o := Ordeal{Dir: t.TempDir(), Orders: 3000, Kills: 5, Seed: rand.Uint64(), Out: io.Discard, Log: quiet()}
	t.Logf("seed %d", o.Seed)
	r, err := o.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if r.Orders != 3000 || r.Refused == 0 || r.Reserved == 0 {
		t.Fatalf("%+v", r)
	}
}

// TestCheckFindsMistakes: Check detects wrong results.
func TestCheckFindsMistakes(t *testing.T) {
	dir := t.TempDir()
	if err := Publish(dir, 2, 1, quiet()); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"reservations", "invoices"} {
		q, err := queue.Open(filepath.Join(dir, name), queue.Config{Logger: quiet()})
		if err != nil {
			t.Fatal(err)
		}
		defer q.Close()
		// Only the services may write these queues: the messages here have no history.
		if name == "reservations" {
			for range 3 {
				if _, err := service.NewPublisher(q, service.PublisherConfig{}).Publish(billing.Reserved{}); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if _, err := Check(dir); err == nil || !strings.Contains(err.Error(), "2 orders have 3 decisions") {
		t.Fatal(err)
	}
}
