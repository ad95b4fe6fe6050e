package counter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// ServeOptions are the options of Serve. Zero fields have the default.
type ServeOptions struct {
	Pawl     string        // path of the command pawl; required
	Dir      string        // directory for the data; default: the system's temporary directory
	Rounds   int           // each figure is the median of these; default 5
	Duration time.Duration // of a round of one side; default 1 s
	Clients  []int         // default 1, 64 and 1,024
	Keys     []int         // numbers of counters; default 1 and 1,000
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

// Serve measures the durable counter in three processes: clients in this one, the
// counters in a second, and the engine in pawl serve. It compares this with the same
// job in one process. The processor time of a call is listed by process.
//
// In "tells", clients send tells to one counter in bursts, and wait until the counter
// has handled each burst: the rate is that of a single busy actor.
func Serve(ctx context.Context, o ServeOptions) (*rounds.Report, error) {
	if o.Pawl == "" {
		return nil, errors.New("bench serve: ServeOptions.Pawl is missing")
	}
	o.Rounds, o.Duration = cmp.Or(o.Rounds, 5), cmp.Or(o.Duration, time.Second)
	if o.Clients == nil {
		o.Clients = []int{1, 64, 1024}
	}
	if o.Keys == nil {
		o.Keys = []int{1, 1000}
	}
	r, err := o.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("bench serve: %w", err)
	}
	return r, nil
}

func (o *ServeOptions) run(ctx context.Context) (*rounds.Report, error) {
	dir, err := os.MkdirTemp(o.Dir, "pawl")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	var jobs []rounds.Job
	for _, durability := range []string{measure.Process, measure.Disk} {
		served, err := StartServed(ctx, o.Pawl, dir, durability)
		if err != nil {
			return nil, err
		}
		defer served.Close()
		app, err := Open(ctx, filepath.Join(dir, durability+"-embedded"), url.Values{"durability": {durability}})
		if err != nil {
			return nil, err
		}
		defer app.Close()
		embedded := &Caller{App: app}
		for _, keys := range o.Keys {
			for _, clients := range o.Clients {
				name := fmt.Sprintf("%s, clients %d, keys %d", durability, clients, keys)
				jobs = append(jobs, compare(name, &served.Caller, embedded, func(ctx context.Context, c *Caller) (rounds.Figure, error) {
					return c.Calls(ctx, o.Duration, clients, keys)
				}))
			}
		}
		jobs = append(jobs, compare(durability+", tells", &served.Caller, embedded, func(ctx context.Context, c *Caller) (rounds.Figure, error) {
			return c.tells(ctx, o.Duration)
		}))
	}
	return rounds.Run(ctx, "a Go component behind pawl serve", jobs, o.Rounds, o.Progress)
}

func compare(name string, served, embedded *Caller, do func(context.Context, *Caller) (rounds.Figure, error)) rounds.Job {
	return rounds.Job{Name: name, Sides: []rounds.Side{
		{Name: "pawl serve", Do: func(ctx context.Context) (rounds.Figure, error) { return do(ctx, served) }},
		{Name: "embedded", Do: func(ctx context.Context) (rounds.Figure, error) { return do(ctx, embedded) }},
	}}
}
