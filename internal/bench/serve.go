package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/measure"
	"github.com/pawl-go/pawl/internal/bench/rounds"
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
		s := &site{pawl: o.Pawl, dir: dir, durability: durability}
		defer s.close()
		served, err := s.client(ctx)
		if err != nil {
			return nil, err
		}
		defer served.app.Close()
		app, err := open(ctx, filepath.Join(dir, durability+"-embedded"), url.Values{"durability": {durability}})
		if err != nil {
			return nil, err
		}
		defer app.Close()
		sides := []*counting{served, {name: "embedded", app: app}}
		for _, keys := range o.Keys {
			for _, clients := range o.Clients {
				name := fmt.Sprintf("%s, clients %d, keys %d", durability, clients, keys)
				jobs = append(jobs, o.job(name, sides, func(ctx context.Context, c *counting) (rounds.Figure, error) {
					return c.calls(ctx, o.Duration, clients, keys)
				}))
			}
		}
		jobs = append(jobs, o.job(durability+", tells", sides, func(ctx context.Context, c *counting) (rounds.Figure, error) {
			return c.tells(ctx, o.Duration)
		}))
	}
	return rounds.Run(ctx, "a Go component behind pawl serve", jobs, o.Rounds, o.Progress)
}

func (o *ServeOptions) job(name string, all []*counting, do func(context.Context, *counting) (rounds.Figure, error)) rounds.Job {
	j := rounds.Job{Name: name}
	for _, c := range all {
		j.Sides = append(j.Sides, rounds.Side{Name: c.name, Do: func(ctx context.Context) (rounds.Figure, error) { return do(ctx, c) }})
	}
	return j
}

// client starts a server and a worker with the counters, and joins as a client.
func (s *site) client(ctx context.Context) (*counting, error) {
	data := filepath.Join(s.dir, s.durability+"-served")
	server, err := s.serve(ctx, data)
	if err != nil {
		return nil, err
	}
	engine := "pawl:" + escape(data)
	host, _, err := s.child(ctx, job{Do: "host", Dir: engine})
	if err != nil {
		return nil, err
	}
	app, err := join(ctx, engine)
	return &counting{name: "pawl serve", app: app, parts: map[string]int{"host": host.PID(), "server": server.PID()}}, err
}

// join joins an engine as a client.
func join(ctx context.Context, engine string) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, config("client"))
	if err != nil {
		return nil, err
	}
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(err, app.Close())
	}
	return app, nil
}

// counting is one way to call the counters.
type counting struct {
	name  string
	app   *pawl.App
	parts map[string]int // the processes that serve it
}

// calls measures the durable counter: each client has one call at a time. At the end it
// compares the sum of the counters with the sum added.
func (c *counting) calls(ctx context.Context, about time.Duration, clients, n int) (f rounds.Figure, err error) {
	actx := c.app.Context(context.WithoutCancel(ctx))
	refs, choose := keys(n), chooser(clients, n)
	before, err := c.sum(ctx, refs)
	if err != nil {
		return f, err
	}
	added := make([]int64, clients)
	res, err := measure.Load{Clients: clients, Duration: about, Parts: c.parts}.Run(ctx, func(client, _ int) error {
		added[client]++
		_, err := pawl.Call(actx, refs[choose(client)], (*Counter).Add, Add{Amount: 1})
		return err
	})
	if err != nil {
		return f, err
	}
	for _, n := range added {
		before += n
	}
	if after, err := c.sum(ctx, refs); err != nil || after != before {
		return f, cmp.Or(err, fmt.Errorf("the sum of the counters is %d, want %d: this is a bug of Pawl, please report it", after, before))
	}
	return rounds.Of(res), nil
}

// sum returns the sum of the counters, and activates all of them.
func (c *counting) sum(ctx context.Context, refs []pawl.Ref[*Counter]) (sum int64, err error) {
	var total atomic.Int64
	actx := c.app.Context(context.WithoutCancel(ctx))
	err = each(ctx, len(refs), func(i int) error {
		n, err := pawl.Call(actx, refs[i], (*Counter).Add, Add{})
		total.Add(n)
		return err
	})
	return total.Load(), err
}

// each makes a call for every number below n, many at a time.
func each(ctx context.Context, n int, call func(i int) error) error {
	return eachShown(ctx, n, nil, call)
}

// eachShown is each with the Progress of a load.
func eachShown(ctx context.Context, n int, progress func(float64, int64), call func(i int) error) error {
	var next atomic.Int64
	_, err := measure.Load{Clients: min(n, 512), Ops: n, Warm: -1, Untimed: true, Progress: progress}.Run(ctx, func(int, int) error {
		return call(int(next.Add(1) - 1))
	})
	return err
}

// The number of requests that may wait for an actor limits a burst of tells.
const (
	tellers       = 64
	tellsOfTeller = 64
)

// tells measures bursts of tells to one counter.
func (c *counting) tells(ctx context.Context, about time.Duration) (f rounds.Figure, err error) {
	actx := c.app.Context(context.WithoutCancel(ctx))
	ref := pawl.Actor[*Counter]("told")
	want, err := pawl.Call(actx, ref, (*Counter).Add, Add{})
	if err != nil {
		return f, err
	}
	res, err := measure.Load{Duration: about, Parts: c.parts}.Run(ctx, func(int, int) error {
		if err := burst(actx, ref); err != nil {
			return err
		}
		want += tellers * tellsOfTeller
		return check(actx, ref, want)
	})
	if err != nil {
		return f, err
	}
	res.Ops *= tellers * tellsOfTeller
	f = rounds.Of(res)
	f.P50, f.P99, f.P999, f.Max = 0, 0, 0, 0 // they would be those of bursts
	return f, nil
}

func burst(ctx context.Context, ref pawl.Ref[*Counter]) error {
	var work sync.WaitGroup
	errs := make([]error, tellers)
	for i := range errs {
		work.Go(func() {
			for n := 0; n < tellsOfTeller && errs[i] == nil; n++ {
				errs[i] = pawl.Tell(ctx, ref, (*Counter).Add, Add{Amount: 1})
			}
		})
	}
	work.Wait()
	return errors.Join(errs...)
}
