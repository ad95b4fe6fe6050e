package gosdk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

type (
	taxed   struct{ Cents, Tax int }
	untaxed struct{ Cents int }

	newBasket struct {
		total  pawl.Value[taxed]
		lines  pawl.Value[[]taxed]
		prices pawl.Map[string, taxed]
	}
	oldBasket struct {
		total  pawl.Value[untaxed]
		lines  pawl.Value[[]untaxed]
		prices pawl.Map[string, untaxed]
	}
)

func (*newBasket) ActorType() string { return "Basket" }
func (*oldBasket) ActorType() string { return "Basket" }

// Swap returns the total, the price and the lines, and sets them.
func (b *newBasket) Swap(ctx context.Context, all []taxed) ([]taxed, error) {
	tea, _, err := b.prices.Get(ctx, "tea")
	before := append([]taxed{b.total.Get(ctx), tea}, b.lines.Get(ctx)...)
	b.total.Set(ctx, all[0])
	b.prices.Set(ctx, "tea", all[1])
	b.lines.Set(ctx, all[2:])
	return before, err
}

func (b *oldBasket) Raise(ctx context.Context, lines []untaxed) (pawl.None, error) {
	tea, _, err := b.prices.Get(ctx, "tea")
	b.prices.Set(ctx, "tea", untaxed{tea.Cents + 10})
	b.total.Edit(ctx, func(p *untaxed) { p.Cents += 10 })
	b.lines.Set(ctx, lines)
	return pawl.None{}, err
}

func TestARollbackKeepsTheFieldsThatItLacks(t *testing.T) {
	for _, c := range []struct {
		ignore string
		lines  []untaxed
		want   []taxed // nil if the invocation is parked
	}{
		{"", []untaxed{{13}, {14}, {5}}, nil},
		{"", []untaxed{{3}, {14}, {5}, {6}}, []taxed{{11, 1}, {12, 2}, {3, 3}, {14, 4}, {5, 5}, {6, 0}}},
		{"", []untaxed{{5}, {4}}, []taxed{{11, 1}, {12, 2}, {5, 5}, {4, 4}}},
		{"Basket.lines", []untaxed{{13}, {14}}, []taxed{{11, 1}, {12, 2}, {13, 0}, {14, 0}}},
	} {
		t.Setenv("PAWL_CHECK_IGNORE", c.ignore)
		dir, all := t.TempDir(), []taxed{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}}
		swap := func() []taxed {
			app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[newBasket](app) })
			got, err := pawl.Call(ctx, pawl.Actor[*newBasket]("b"), (*newBasket).Swap, all)
			must(t, errors.Join(err, app.Close()))
			return got
		}
		swap()
		app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[oldBasket](app) })
		_, err := pawl.Call(ctx, pawl.Actor[*oldBasket]("b"), (*oldBasket).Raise, c.lines)
		must(t, app.Close())
		if c.want == nil {
			if !errors.Is(err, pawl.ErrParked) || !strings.Contains(err.Error(), "PAWL_CHECK_IGNORE=Basket.lines") {
				t.Errorf("%v: %v", c.lines, err)
			}
		} else if got := swap(); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, %v; want %v", c.lines, got, err, c.want)
		}
	}
}
