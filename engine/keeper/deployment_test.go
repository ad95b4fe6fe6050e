package keeper_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/keeper"
)

const mailing pawl.Workflow[pawl.None, pawl.None] = "mailing"

// deploy starts a patient release whose only action ends with an error, which may be nil.
func (s *estate) deploy(version string, bug error) *pawl.App {
	ctx := s.t.Context()
	open := func(o engine.Options) (engine.Engine, error) { return s.open(ctx, version, keeper.Yes, 1, o) }
	app, err := pawl.Open(context.WithValue(ctx, openKey{}, open), "early:", pawl.Config{App: "test", Version: version, Logger: s.log})
	if err != nil {
		s.t.Fatal(err)
	}
	pawl.Edition(app, 2)
	pawl.DefaultPolicy(app, pawl.Backoff{Patient: true, First: time.Minute})
	pawl.RegisterWorkflow(app, mailing, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
		return pawl.Act(ctx, "mail", func(context.Context) (pawl.None, error) { return pawl.None{}, bug })
	})
	if err := app.Start(ctx); err != nil {
		s.t.Fatal(err)
	}
	return app
}

// The keeper is a process of the old release, so a deployment also replaces the keeper.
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
