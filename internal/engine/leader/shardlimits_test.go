package leader_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// Teller is under a limit of one at once.
type Teller struct{}

func (*Teller) Serve(context.Context, pawl.None) (pawl.None, error) {
	time.Sleep(time.Minute)
	return pawl.None{}, nil
}

// A limit holds for all shards, and each shard shows its invocations as waiting for exactly as long as they do.
func TestLimitOverShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const shards = 3
		s := newEstate(t, shards)
		open := func(o engine.Options) (engine.Engine, error) { return s.open(t.Context(), "a", leader.Yes, shards, o) }
		app, err := pawl.Open(context.WithValue(t.Context(), openKey{}, open), "early:", pawl.Config{App: "test", Logger: s.log})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		pawl.Register[Teller](app, pawl.Limited((*Teller).Serve, pawl.Limit{Name: "desk", AtOnce: 1}))
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		ctx := app.Context(t.Context())
		for i := range 2 * shards {
			if err := pawl.Tell(ctx, pawl.Actor[*Teller](groupIn(i%shards, shards, i/shards)), (*Teller).Serve, pawl.None{}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(30 * time.Second)
		for want := 2*shards - 1; want >= 0; want-- {
			waiting, running := 0, 0
			for in, err := range app.Admin().Invocations(ctx, pawl.Query{Type: "Teller"}) {
				if err != nil {
					t.Fatal(err)
				}
				if strings.Contains(in.Why, "waits for the limit desk: 1 of 1 run") {
					waiting++
				} else if in.Status == pawl.StatusRunning {
					running++
				}
			}
			if waiting != want || running != 1 {
				t.Errorf("%d wait for the limit and %d run, want %d and 1", waiting, running, want)
			}
			time.Sleep(time.Minute)
		}
	})
}

// Each shard has its own places. An operator sees those of all shards, and changes the limit in all of them.
func TestPlacesOverShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const shards = 3
		const claims pawl.Workflow[int, int] = "claim"
		s := newEstate(t, shards)
		open := func(o engine.Options) (engine.Engine, error) { return s.open(t.Context(), "a", leader.Yes, shards, o) }
		app, err := pawl.Open(context.WithValue(t.Context(), openKey{}, open), "early:", pawl.Config{App: "test", Logger: s.log})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		var begun atomic.Int64
		pawl.RegisterWorkflow(app, claims, func(ctx context.Context, _ int) (int, error) {
			if _, err := pawl.Act(ctx, "open", func(context.Context) (int64, error) { return begun.Add(1), nil }); err != nil {
				return 0, err
			}
			return pawl.Receive[int](ctx, "verdict")
		}, pawl.LimitRuns(pawl.Limit{Name: "claims", AtOnce: 1}))
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		ctx := app.Context(t.Context())
		for i := range 3 * shards {
			claims.Start(ctx, groupIn(i%shards, shards, i/shards), 0)
		}
		for places := 1; places <= 3; places++ {
			time.Sleep(5 * time.Second)
			all, err := app.Admin().Limits(ctx)
			if want := places * shards; err != nil || begun.Load() != int64(want) || len(all) != 1 || !all[0].OpenRuns || all[0].Running != want || all[0].Waiting != 3*shards-want {
				t.Fatalf("with %d places %d runs have begun, and the limits are %+v, %v", places, begun.Load(), all, err)
			}
			if err := app.Admin().SetLimit(ctx, "claims", pawl.Override{AtOnce: places + 1}); err != nil {
				t.Fatal(err)
			}
		}
	})
}
