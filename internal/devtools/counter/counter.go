package counter

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"strconv"
	"sync/atomic"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/measure"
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

// Config returns the configuration of the benchmarks' applications.
func Config(worker string) pawl.Config {
	return pawl.Config{App: "bench", Component: worker, Logger: slog.New(slog.DiscardHandler)}
}

// Open starts an application of counters in dir.
func Open(ctx context.Context, dir string, parameters url.Values, opts ...pawl.TypeOption) (*pawl.App, error) {
	return openURL(ctx, LocalURL(dir, parameters), opts...)
}

// LocalURL returns the URL of an embedded engine in dir.
func LocalURL(dir string, parameters url.Values) string {
	u := url.URL{Scheme: "local", Opaque: (&url.URL{Path: dir}).EscapedPath(), RawQuery: parameters.Encode()}
	return u.String()
}

func openURL(ctx context.Context, engine string, opts ...pawl.TypeOption) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, Config("bench"))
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

// Keys returns references to n counters.
func Keys(n int) []pawl.Ref[*Counter] {
	refs := make([]pawl.Ref[*Counter], n)
	for i := range refs {
		refs[i] = pawl.Actor[*Counter](strconv.Itoa(i))
	}
	return refs
}

// Chooser returns a function that selects the next key of a client, from a seeded
// sequence for each.
func Chooser(clients, keys int) func(client int) int {
	random := make([]*rand.Rand, clients)
	for i := range random {
		random[i] = rand.New(rand.NewPCG(1, uint64(i)))
	}
	if keys == 1 {
		return func(int) int { return 0 }
	}
	return func(client int) int { return random[client].IntN(keys) }
}

// Check compares a counter with the sum added to it.
func Check(ctx context.Context, ref pawl.Ref[*Counter], want int64) error {
	got, err := pawl.Call(ctx, ref, (*Counter).Add, Add{})
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("counter %s is %d, but %d was added: this is a bug of Pawl, please report it", ref, got, want)
	}
	return nil
}

// Join joins an engine as a client.
func Join(ctx context.Context, engine string) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, Config("client"))
	if err != nil {
		return nil, err
	}
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(err, app.Close())
	}
	return app, nil
}

// Each makes a call for every number below n, many at a time.
func Each(ctx context.Context, n int, call func(i int) error) error {
	return eachShown(ctx, n, nil, call)
}

// eachShown is Each with the Progress of a load.
func eachShown(ctx context.Context, n int, progress func(float64, int64), call func(i int) error) error {
	var next atomic.Int64
	_, err := measure.Load{Clients: min(n, 512), Ops: n, Warm: -1, Untimed: true, Progress: progress}.Run(ctx, func(int, int) error {
		return call(int(next.Add(1) - 1))
	})
	return err
}
