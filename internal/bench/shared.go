package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// SharedOptions are the options of the benchmarks of engines that any process can take over. Zero fields have the
// default.
type SharedOptions struct {
	Rounds   int           // each figure is the median of these, with one failure of each kind in each; default 5
	Calls    int           // calls of a single client on each side, in all rounds together; default 10,000
	Clients  []int         // of the jobs with many clients; default 64 and 1,024
	Keys     int           // actors of those jobs; default 1,000
	Duration time.Duration // of a round of those jobs; default 1 s
	Live     int           // actors in memory when the leader ends; default 100,000
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

func (o *SharedOptions) fillDefaults() {
	o.Rounds, o.Calls, o.Keys = cmp.Or(o.Rounds, 5), cmp.Or(o.Calls, 10_000), cmp.Or(o.Keys, 1000)
	o.Duration, o.Live = cmp.Or(o.Duration, time.Second), cmp.Or(o.Live, 100_000)
	if o.Clients == nil {
		o.Clients = []int{64, 1024}
	}
}

// message is the request and the response of a single client: 20 bytes in JSON.
const message = 1<<64 - 1

// run measures the empty engine at a URL, which may be of any scheme of package leader. A call is compared with the
// bare sides, which use the system below the engine directly.
func (o *SharedOptions) run(ctx context.Context, title, engine string, bare ...rounds.Side) (*rounds.Report, error) {
	f := &fleet{engine: engine}
	defer f.close()
	if err := f.open(ctx); err != nil {
		return nil, err
	}
	calls := func(clients int) func(context.Context) (rounds.Figure, error) {
		return func(ctx context.Context) (rounds.Figure, error) {
			return f.caller().Calls(ctx, o.Duration, clients, o.Keys)
		}
	}
	asleep := 0
	jobs := []rounds.Job{{Name: "1 client", Sides: append([]rounds.Side{
		o.alone("actor", func(ctx context.Context) error {
			return echoed(pawl.Call(f.app.Context(ctx), pawl.Actor[*Probe]("awake"), (*Probe).Echo, message))
		}),
		o.alone("direct HTTP", f.direct),
		o.alone("actor asleep", func(ctx context.Context) error {
			asleep++
			return echoed(pawl.Call(f.app.Context(ctx), sleeper(asleep), (*Sleeper).Echo, message))
		}),
	}, bare...)}}
	for _, n := range o.Clients {
		jobs = append(jobs, rounds.Job{Name: fmt.Sprintf("%d clients", n), Sides: []rounds.Side{{Name: "counters", Do: calls(n)}}})
	}
	return rounds.Run(ctx, title, append(jobs,
		visits(f.url("no"), calls(visitedClients)),
		rounds.Job{Name: "component", Sides: []rounds.Side{failure("killed", 1, f.killWorker)}},
		rounds.Job{Name: fmt.Sprintf("keeper of %d actors", o.Live), Sides: []rounds.Side{
			failure("killed", 1, func(ctx context.Context) (time.Duration, error) { return f.outage(ctx, o.Live, f.leader.Kill) }),
			failure("leaves", 1, func(ctx context.Context) (time.Duration, error) { return f.outage(ctx, o.Live, f.leader.Stop) }),
		}},
	), o.Rounds, o.Progress)
}

// alone returns a side on which a single client makes one call after the other.
func (o *SharedOptions) alone(name string, call func(context.Context) error) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) {
		res, err := measure.Load{Ops: max(1, o.Calls/o.Rounds)}.Run(ctx, func(int, int) error { return call(ctx) })
		if err != nil {
			return rounds.Figure{}, err
		}
		res.CPU = 0 // it would be that of the client alone
		return rounds.Of(res), nil
	}}
}

// echoed checks the response to message.
func echoed(got uint64, err error) error {
	if err == nil && got != message {
		return fmt.Errorf("%d came back as %d", uint64(message), got)
	}
	return err
}
