package gosdk

import (
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// till returns the ids that the outside gets from it.
type till struct{}

func (*till) Charge(ctx context.Context, _ string) (string, error) {
	return pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) { return pawl.StepID(ctx), nil })
}

func (c *till) Order(ctx context.Context, _ pawl.None) ([3]string, error) {
	own, _ := c.Charge(ctx, "")
	nested, err := pawl.Call(ctx, pawl.Actor[*till]("other"), (*till).Charge, "", pawl.Once("charge"))
	return [...]string{own, nested, pawl.Ask[bool](ctx, "approval", nil).ID()}, err
}

func (*till) Fill(context.Context, string) (pawl.None, error) { return pawl.None{}, nil }

func TestKeyThatComesAgainAfterItsRetention(t *testing.T) {
	t.Parallel()
	app, err := pawl.Open(t.Context(), engineURL(t.TempDir())+"&cycle=64KiB&checkpoint=64KiB&retain=0s&keys=0s", pawl.Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[till](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, ref := app.Context(t.Context()), pawl.Actor[*till]("a")
	order := pawl.Go(ctx, ref, (*till).Order, pawl.None{}, pawl.Key("p1"))
	first, err := order.Wait(ctx)
	for kept := err; kept == nil; _, kept = pawl.Attach[[3]string](ctx, order.ID()).Wait(ctx) {
		_, _ = pawl.Call(ctx, ref, (*till).Fill, strings.Repeat("x", 16<<10))
	}
	second, err := pawl.Call(ctx, ref, (*till).Order, pawl.None{}, pawl.Key("p1"))
	for i, what := range []string{"action", "action of a call made once", "question"} {
		if first[i] == second[i] || err != nil {
			t.Errorf("the %s has the id %q in both runs; %v", what, first[i], err)
		}
	}
}
