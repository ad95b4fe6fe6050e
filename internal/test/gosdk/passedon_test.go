package gosdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var errNoFunds = errors.New("declined")

func init() { pawl.RegisterError("passedon.no_funds", errNoFunds) }

// cardShop declines the cards A and C until it is mended.
type cardShop struct {
	outside
	mended atomic.Bool
}

func (s *cardShop) charge(ctx context.Context, card string) error {
	_, err := pawl.ActOn(ctx, "charge", func(ctx context.Context, card string) (string, error) {
		if card != "B" && !s.mended.Load() {
			return "", errNoFunds
		}
		return s.pay(ctx, card)
	}, card, pawl.KeepStep)
	return err
}

type cardTill struct{}

func (*cardTill) Charge(context.Context, pawl.None) (string, error) { return "", errNoFunds }

// fail runs a workflow until it has failed, and mends the shop. The sleep makes the refusals final, and has them replayed.
func (s *cardShop) fail(w *pawltest.World, flow func(context.Context) error) (id string) {
	deploy(w, "v1", func(app *pawl.App) {
		pawl.Register[cardTill](app)
		pawl.RegisterWorkflow(app, aChild, func(context.Context, int) (string, error) { return "", errNoFunds })
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
			if err := flow(ctx); err != nil {
				return "", pawl.Final(errors.Join(err, pawl.Sleep(ctx, "grace", day)))
			}
			return "done", nil
		})
	})
	run := aFlow.Start(w.Context(), "a", 0)
	w.Advance(3 * day)
	s.mended.Store(true)
	return run.ID()
}

func TestARedoDoesNotReadTheMessageOfTheRun(t *testing.T) {
	t.Parallel()
	for _, word := range []string{"declined", "refused"} {
		pawltest.Run(t, func(w *pawltest.World) {
			s := &cardShop{}
			id := s.fail(w, func(ctx context.Context) error {
				if s.charge(ctx, "A") == nil || s.charge(ctx, "B") == nil && s.mended.Load() {
					return pawl.Sleep(ctx, "grace", day)
				}
				return fmt.Errorf("the review has %s it", word)
			})
			wantNoError(w, w.Admin().Redo(w.Context(), id, "", nil))
			wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "done")
			s.want(w, "B")
		})
	}
}

func TestARedoBeginsAtTheStepWhoseErrorIsPassedOn(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]func(*cardShop, context.Context, string) error{
		"charge": (*cardShop).charge,
		"cardTill/t.Charge": func(_ *cardShop, ctx context.Context, _ string) error {
			_, err := pawl.Call(ctx, pawl.Ref[*cardTill]{Type: "cardTill", ID: "t"}, (*cardTill).Charge, pawl.None{})
			return err
		},
		"pay": func(_ *cardShop, ctx context.Context, card string) error {
			_, err := pawl.Delegate(ctx, "pay", aChild.Ref(card), aChild.Run, 0).Wait(ctx)
			return err
		},
		"paid": func(_ *cardShop, ctx context.Context, _ string) error {
			_, err := pawl.Receive[string](ctx, "paid", pawl.Within(time.Hour))
			return err
		},
	} {
		for i, want := range []string{name, name + "#2"} {
			pawltest.Run(t, func(w *pawltest.World) {
				s := &cardShop{}
				id := s.fail(w, func(ctx context.Context) error {
					return fmt.Errorf("pay: %w", []error{step(s, ctx, "A"), step(s, ctx, "C")}[i])
				})
				if plan, err := w.Admin().PlanRedo(w.Context(), id, ""); err != nil || plan.From != want {
					w.Errorf("the plan is %+v, %v; want it from %q", plan, err, want)
				}
			})
		}
	}
}

func TestARedoAsksAboutASharedSentinel(t *testing.T) {
	t.Parallel()
	step := []string{"charge#1"}
	for card, choices := range map[string]pawl.RedoChoices{"A": {Repeat: step}, "B": {Keep: step}} {
		pawltest.Run(t, func(w *pawltest.World) {
			s := &cardShop{}
			id := s.fail(w, func(ctx context.Context) error {
				switch {
				case s.charge(ctx, "A") == nil:
					return nil
				case s.mended.Load():
					return errors.Join(pawl.Sleep(ctx, "grace", day), s.charge(ctx, "B"))
				}
				return errNoFunds
			})
			if plan, err := w.Admin().PlanRedo(w.Context(), id, ""); err != nil || !slices.Equal(plan.Undecided(), step) {
				w.Fatalf("the plan is %+v, %v; want it to ask about %q", plan, err, step)
			}
			plan, err := w.Admin().PlanRedoWith(w.Context(), id, "", choices)
			wantNoError(w, errors.Join(err, w.Admin().Redo(w.Context(), id, "", plan)))
			wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "done")
			s.want(w, card)
		})
	}
}

func TestARedoNamesTheRefusalThatTheCodeHasFlattened(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		s := &cardShop{}
		id := s.fail(w, func(ctx context.Context) error {
			if err := s.charge(ctx, "A"); err != nil {
				return errors.New("pay: " + err.Error())
			}
			return nil
		})
		plan, err := w.Admin().PlanRedo(w.Context(), id, "")
		if err != nil || plan.From != "" || plan.KeptRefusal != "charge#1" {
			w.Fatalf("the plan is %+v, %v", plan, err)
		}
		wantNoError(w, w.Admin().Redo(w.Context(), id, plan.KeptRefusal, nil))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		s.want(w, "A")
	})
}
