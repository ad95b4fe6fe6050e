package bench

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"strconv"

	"github.com/pawl-go/pawl"
)

// Counter is the actor of the benchmarks.
type Counter struct{ n pawl.Value[int64] }

// Add is the input of Counter.Add.
type Add struct {
	Amount int64 `json:"amount"`
	Below  int   `json:"below,omitempty"` // number of other counters to add to before, by nested calls
}

// Add adds to the counter and returns its new value.
func (c *Counter) Add(ctx context.Context, in Add) (int64, error) {
	if in.Below > 0 {
		next := pawl.Actor[*Counter](pawl.Self(ctx, c).ID + "'")
		if _, err := pawl.Call(ctx, next, (*Counter).Add, Add{in.Amount, in.Below - 1}); err != nil {
			return 0, err
		}
	}
	return c.n.Update(ctx, func(n int64) int64 { return n + in.Amount }), nil
}

// config returns the configuration of the benchmarks' applications.
func config(worker string) pawl.Config {
	return pawl.Config{App: "bench", Component: worker, Logger: slog.New(slog.DiscardHandler)}
}

// open starts an application of counters in dir.
func open(ctx context.Context, dir string, parameters url.Values, opts ...pawl.TypeOption) (*pawl.App, error) {
	return openURL(ctx, localURL(dir, parameters), opts...)
}

func localURL(dir string, parameters url.Values) string {
	u := url.URL{Scheme: "local", Opaque: (&url.URL{Path: dir}).EscapedPath(), RawQuery: parameters.Encode()}
	return u.String()
}

func openURL(ctx context.Context, engine string, opts ...pawl.TypeOption) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, config("bench"))
	if err != nil {
		return nil, err
	}
	pawl.Register[Counter](app, opts...)
	pawl.RegisterWorkflow(app, orderWorkflow, runOrder, opts...)
	if err := app.Start(ctx); err != nil {
		_ = app.Close()
		return nil, err
	}
	return app, nil
}

// keys returns references to n counters.
func keys(n int) []pawl.Ref[*Counter] {
	refs := make([]pawl.Ref[*Counter], n)
	for i := range refs {
		refs[i] = pawl.Actor[*Counter](strconv.Itoa(i))
	}
	return refs
}

// chooser returns a function that selects the next key of a client, from a seeded
// sequence for each.
func chooser(clients, keys int) func(client int) int {
	random := make([]*rand.Rand, clients)
	for i := range random {
		random[i] = rand.New(rand.NewPCG(1, uint64(i)))
	}
	if keys == 1 {
		return func(int) int { return 0 }
	}
	return func(client int) int { return random[client].IntN(keys) }
}

// check compares a counter with the sum added to it.
func check(ctx context.Context, ref pawl.Ref[*Counter], want int64) error {
	got, err := pawl.Call(ctx, ref, (*Counter).Add, Add{})
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("counter %s is %d, but %d was added: this is a bug of Pawl, please report it", ref, got, want)
	}
	return nil
}
