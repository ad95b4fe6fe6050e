package leader_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

const mailing pawl.Workflow[pawl.None, pawl.None] = "mailing"

// deploy starts a patient release whose only action ends with an error, which may be nil.
func (s *estate) deploy(version string, bug error) *pawl.App {
	ctx := s.t.Context()
	open := func(o engine.Options) (engine.Engine, error) { return s.open(ctx, version, leader.Yes, 1, o) }
	app, err := pawl.Open(context.WithValue(ctx, openKey{}, open), "early:", pawl.Config{App: "test", Version: version, Logger: s.log})
	if err != nil {
		s.t.Fatal(err)
	}
	pawl.DefaultPolicy(app, pawl.Backoff{First: time.Minute})
	pawl.RegisterWorkflow(app, mailing, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
		return pawl.Act(ctx, "mail", func(context.Context) (pawl.None, error) { return pawl.None{}, bug })
	})
	if err := app.Start(ctx); err != nil {
		s.t.Fatal(err)
	}
	return app
}

// The leader is a process of the old release, so a deployment also replaces the leader.
func TestAWaitingActionIsTriedSoonAfterADeployment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 1)
		old := s.deploy("v1", errors.New("a bug"))
		mailing.Start(old.Context(t.Context()), "a", pawl.None{})
		time.Sleep(time.Second)
		corrected := s.deploy("v2", nil)
		defer corrected.Close()
		old.Close()
		ctx, stop := context.WithTimeout(corrected.Context(t.Context()), 15*time.Second)
		defer stop()
		if _, err := mailing.Start(ctx, "a", pawl.None{}).Wait(ctx); err != nil {
			t.Error(err)
		}
	})
}

// Lease is an actor whose hooks must not overlap on two processes.
type Lease struct{}

var leasesHeld atomic.Int32

func (*Lease) Activate(context.Context) error { leasesHeld.Add(1); return nil }
func (*Lease) Deactivate()                    { time.Sleep(50 * time.Millisecond); leasesHeld.Add(-1) }

func (*Lease) Holders(context.Context, pawl.None) (int32, error) { return leasesHeld.Load(), nil }

// The old process is the leader, and has an action of 25 s.
func TestADeploymentHoldsUpNoIdleActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, attempts := newEstate(t, 1), 0
		start := func(name string) *pawl.App {
			open := func(o engine.Options) (engine.Engine, error) { return s.open(t.Context(), name, leader.Yes, 1, o) }
			app, err := pawl.Open(context.WithValue(t.Context(), openKey{}, open), "early:", pawl.Config{App: "test", Component: name, Logger: s.log, DrainTimeout: 30 * time.Second})
			if err != nil {
				t.Fatal(err)
			}
			pawl.Register[Lease](app)
			pawl.RegisterWorkflow(app, mailing, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
				return pawl.Act(ctx, "mail", func(context.Context) (pawl.None, error) {
					attempts++
					time.Sleep(25 * time.Second)
					return pawl.None{}, nil
				})
			})
			if err := app.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			return app
		}
		call := func(from *pawl.App) {
			began := time.Now()
			holders, err := pawl.Call(from.Context(t.Context()), pawl.Actor[*Lease]("a"), (*Lease).Holders, pawl.None{})
			if took := time.Since(began); err != nil || holders != 1 || took > 500*time.Millisecond {
				t.Errorf("a call takes %v, and finds %d instances: %v", took, holders, err)
			}
		}
		old := start("old")
		call(old)
		mailing.Start(old.Context(t.Context()), "a", pawl.None{})
		time.Sleep(time.Second)
		next := start("next")
		defer next.Close()
		stopped, stop := context.WithCancel(t.Context())
		stop()
		var draining sync.WaitGroup
		draining.Go(func() { old.Run(stopped) })
		for range 300 {
			time.Sleep(100 * time.Millisecond)
			call(next)
		}
		draining.Wait()
		ctx := next.Context(t.Context())
		if _, err := mailing.Start(ctx, "a", pawl.None{}).Wait(ctx); err != nil || attempts != 1 {
			t.Errorf("the slow action has had %d tries: %v", attempts, err)
		}
	})
}
