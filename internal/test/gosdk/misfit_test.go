package gosdk

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// Three releases of one type. The second has renamed a durable field and a JSON field, and the third declares the durable field's old name.
type (
	tillV1 struct {
		sum    pawl.Value[price]
		prices pawl.Map[string, price]
	}
	tillV2 struct{ total pawl.Value[price] }
	tillV3 struct {
		total  pawl.Value[struct{ Amount, Tax int }] `pawl:"total,was=sum"`
		prices pawl.Map[string, struct{ Amount, Tax int }]
	}
)

func (*tillV1) ActorType() string { return "Till" }
func (*tillV2) ActorType() string { return "Till" }
func (*tillV3) ActorType() string { return "Till" }

func (t *tillV1) Set(ctx context.Context, p price) (int, error) {
	t.sum.Set(ctx, p)
	t.prices.Set(ctx, "tea", p)
	return 0, nil
}

func (t *tillV2) Set(ctx context.Context, p price) (int, error) {
	t.total.Set(ctx, p)
	return 0, nil
}

func (t *tillV3) Take(ctx context.Context, _ pawl.None) (int, error) {
	defer t.total.Delete(ctx)
	_, _, err := t.prices.Get(ctx, "tea")
	return t.total.Get(ctx).Tax, err
}

// logLines passes on each line of a log.
type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestMisfitsAreLogged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[tillV1](app); pawl.Register[itemV1](app) })
	_, err := pawl.Call(ctx, pawl.Actor[*tillV1]("a"), (*tillV1).Set, price{Cents: 1, Tax: 1})
	must(t, err)
	_, err = pawl.Call(ctx, pawl.Actor[*itemV1]("a"), (*itemV1).Fill, "tea")
	must(t, err)
	must(t, app.Close())
	app, ctx = openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[tillV2](app, pawl.Removed("sum", "prices")) })
	_, err = pawl.Call(ctx, pawl.Actor[*tillV2]("a"), (*tillV2).Set, price{Cents: 2, Tax: 2})
	must(t, err)
	must(t, app.Close())

	log := make(logLines, 100)
	cfg := pawl.Config{Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))}
	third := func(app *pawl.App) { pawl.Register[tillV3](app, pawl.Removed("total.cents", "prices.cents")) }
	app, ctx = openIn(t, dir, cfg, func(app *pawl.App) { pawl.Register[tillV3](app) })
	expect := func(texts ...string) {
		t.Helper()
		for _, text := range texts {
			for line := ""; !strings.Contains(line, text); {
				select {
				case line = <-log:
				case <-ctx.Done():
					t.Fatalf("the log lacks %q", text)
				}
			}
		}
	}
	running, stop := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- app.Run(running) }()
	expect("Till.total does not fit", "no worker hosts these recorded types now: Item")
	stop()
	must(t, <-ended)

	app, ctx = openIn(t, dir, cfg, third)
	take := func(want int) {
		t.Helper()
		if got, err := pawl.Call(ctx, pawl.Actor[*tillV3]("a"), (*tillV3).Take, pawl.None{}); got != want || err != nil {
			t.Errorf("the tax is %d, %v; want %d", got, err, want)
		}
	}
	take(2)
	expect("a conflict of was")
	must(t, app.Close())

	_, ctx = openIn(t, dir, pawl.Config{}, third)
	take(0) // the hidden value has not returned
}
