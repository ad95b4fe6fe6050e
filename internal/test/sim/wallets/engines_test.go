//go:build systems

package wallets

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"

	_ "github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

func TestMain(m *testing.M) {
	defer rig.Clean()
	m.Run()
}

// programsOnServers is lower than the default of the simulation, since these programs run in real time.
const programsOnServers = 4

func TestEngines(t *testing.T) {
	for name, urlOf := range map[string]func(*testing.T) string{
		"hosts":    func(t *testing.T) string { return rig.Hosts(t, "pawltest") },
		"postgres": func(t *testing.T) string { return rig.Fleet(t, "postgres").URL("pawltest") },
		"shards":   func(t *testing.T) string { return rig.Fleet(t, "postgres").URL("pawltest") + "&shards=4" },
		"kafka":    func(t *testing.T) string { return rig.Fleet(t, "kafka").URL("pawltest") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			liveAt(t, urlOf(t))
		})
	}
}

func liveAt(t *testing.T, url string) {
	client := &app{T: t, url: url, open: func(ctx context.Context, url string) (*pawl.App, error) {
		a, err := pawl.Open(ctx, url, pawl.Config{App: "pawltest", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		return a, a.Start(ctx)
	}}
	client.Restart()
	defer client.Kill()
	tally := map[string]int{}
	for seed := *from; seed < *from+uint64(max(*programs/10, programsOnServers)); seed++ {
		var host *app
		l := &life{
			TB: t, outside: newOutside(20 * time.Millisecond), program: randomProgram(seed), conditions: conditions{kills: true},
			random: rand.New(rand.NewPCG(seed, 2)), ctx: client.Context(t.Context()), admin: client.Admin(),
			launch: func(open opener) worker {
				host = &app{T: t, url: url, open: open}
				host.Restart()
				return host
			},
		}
		l.live()
		if err := l.explain(l.judge(tally)); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		host.Drain()
	}
	t.Logf("the payments: %v", tally)
}

// app is a worker in the process of the test.
type app struct {
	*pawl.App
	T    *testing.T
	url  string
	open opener
}

func (a *app) must(err error) {
	if a.T.Helper(); err != nil {
		a.T.Fatal(err)
	}
}

// Kill closes the worker without a drain, which cuts its attempts off.
func (a *app) Kill() { a.must(a.Close()) }

func (a *app) Drain() {
	ctx, stop := context.WithTimeout(a.T.Context(), time.Second) // a loop has no end
	defer stop()
	if err := a.App.Drain(ctx); !errors.Is(err, context.DeadlineExceeded) {
		a.must(err)
	}
	a.Kill()
}

func (a *app) Restart() {
	var err error
	a.App, err = a.open(context.Background(), a.url)
	a.must(err)
}
