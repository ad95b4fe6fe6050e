package gosdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// downCarrier gives no answer while its log has a bug.
type downCarrier struct{ log *outsideLog }

func (c *downCarrier) Ship(ctx context.Context, what string) (string, error) {
	return pawl.ActOn(ctx, "ship", func(ctx context.Context, what string) (string, error) {
		var isDown bool
		if c.log.change(func() { isDown = c.log.bug }); isDown {
			return "", errors.New("no answer")
		}
		return c.log.request(ctx, what)
	}, what)
}

// startOrder returns when the outage has parked a part of the run.
func (c *downCarrier) startOrder(w *pawltest.World, code func(context.Context, string) (string, error)) *pawl.Future[string] {
	w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Attempts: 2})
		pawl.RegisterFunc(app, func(string) *downCarrier { return &downCarrier{c.log} })
		pawl.RegisterWorkflow(app, scripted, code)
	})
	run := scripted.Start(w.Context(), "a", "order", pawl.Within(24*time.Hour))
	w.Advance(time.Hour)
	return run
}

func withDownCarrier(t *testing.T, name string, test func(*pawltest.World, *downCarrier)) {
	t.Run(name, func(t *testing.T) {
		pawltest.Run(t, func(w *pawltest.World) { test(w, &downCarrier{&outsideLog{bug: true}}) })
	})
}

// shipThree logs the error of each call, and passes on all errors but the first.
func (c *downCarrier) shipThree(ctx context.Context, _ string) (string, error) {
	var errs []error
	for _, parcel := range []string{"gift", "book", "lamp"} {
		_, err := pawl.Call(ctx, pawl.Actor[*downCarrier](parcel), (*downCarrier).Ship, parcel)
		if err == nil || pawl.OutcomeUnknown(err) {
			_, _ = pawl.ActOn(ctx, "log", c.log.request, parcel)
		}
		errs = append(errs, err)
	}
	return "", errors.Join(errs[1:]...)
}

func TestAGivenUpRunEndsTheCalleesWhoseErrorsItPassedOn(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(w *pawltest.World, id string) error{
		"an operator's cancel": func(w *pawltest.World, id string) error { return w.Admin().Cancel(w.Context(), id, "") },
		"a client's cancel":    func(w *pawltest.World, _ string) error { return cancelAsClient(w, "a") },
		"a skip":               func(w *pawltest.World, id string) error { return w.Admin().Skip(w.Context(), id) },
		"the deadline":         func(w *pawltest.World, _ string) error { w.Advance(24 * time.Hour); return nil },
	} {
		withDownCarrier(t, name, func(w *pawltest.World, c *downCarrier) {
			run := c.startOrder(w, c.shipThree)
			w.Crash()
			wantNoError(w, end(w, run.ID()))
			w.Advance(time.Hour)
			var left []string
			for _, x := range parkedNow(w) {
				left = append(left, x.Actor)
			}
			if !slices.Equal(left, []string{"gift"}) {
				w.Errorf("these are parked: %q; want only the callee whose error the code has caught", left)
			}
		})
	}
}

// shipInChild is the code of an order and of its child, which reacts to a cancel.
func (c *downCarrier) shipInChild(ctx context.Context, role string) (string, error) {
	if role == "order" {
		return pawl.Delegate(ctx, "parcel", scripted.Ref("child"), scripted.Run, "child").Wait(ctx)
	}
	_, err := c.Ship(ctx, "book")
	if errors.Is(err, pawl.ErrCanceled) {
		_ = pawl.CleanUp(ctx, func(ctx context.Context) error {
			_, err := pawl.ActOn(ctx, "recall", c.log.request, "recall")
			return err
		})
	}
	return "done", err
}

func TestARedoAfterTheCancelOfAChild(t *testing.T) {
	t.Parallel()
	for name, cancel := range map[string]func(*pawltest.World) error{
		"by an operator": func(w *pawltest.World) error { return w.Admin().Cancel(w.Context(), parkedNow(w)[0].ID, "") },
		"by a client":    func(w *pawltest.World) error { return cancelAsClient(w, "child") },
	} {
		for _, triesPlainRedo := range []bool{true, false} {
			withDownCarrier(t, fmt.Sprintf("%s, plain redo %v", name, triesPlainRedo), func(w *pawltest.World, c *downCarrier) {
				run := c.startOrder(w, c.shipInChild)
				wantNoError(w, cancel(w))
				w.Advance(time.Hour)
				c.log.change(func() { c.log.bug = false })
				redoCanceledChild(w, c, run, triesPlainRedo)
			})
		}
	}
}

// redoCanceledChild follows the advice of the plan of a plain redo, which the operator may carry out first.
func redoCanceledChild(w *pawltest.World, c *downCarrier, run *pawl.Future[string], triesPlainRedo bool) {
	plan, err := w.Admin().PlanRedo(w.Context(), run.ID(), "")
	wantNoError(w, err)
	if len(plan.Steps) != 1 || plan.Steps[0].Fate != "keeps_result" || plan.KeptRefusal != "parcel#1" {
		w.Errorf("the plan does not say that the child keeps its error: %+v", plan)
	}
	if triesPlainRedo {
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", plan))
		w.Advance(time.Hour)
	}
	c.log.want(w, "recall", 2) // the parent, and the report of the action in doubt

	plan, err = w.Admin().PlanRedo(w.Context(), run.ID(), "parcel#1")
	if wantNoError(w, err); plan.Steps[0].Fate != "asks" {
		w.Errorf("the plan does not ask before the child begins anew: %+v", plan)
	}
	redoRepeating(w, run, "parcel#1", "parcel")
	c.log.want(w, "recall book", 1)
	wantScriptDone(w)
}

func cancelAsClient(w *pawltest.World, id string) error {
	_, err := scripted.Cancel(w.Context(), id, "")
	return err
}
