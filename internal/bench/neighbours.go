package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// NeighboursOptions are the options of Neighbours. Zero fields have the default.
type NeighboursOptions struct {
	Size       int           // number of waiting invocations, actors and entries of a map; default 100,000
	Loads      []string      // names of the loads to measure, from NeighbourLoads; default all
	Durability string        // default process
	Rounds     int           // each figure is the median of these; default 1
	Duration   time.Duration // of a round of each side; default 500 ms
	Dir        string        // directory for the data; default a temporary directory
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

// Neighbours measures calls to a quiet actor while other clients load the same engine,
// and compares them with calls without other load. The engine has Size waiting
// invocations, actors and entries of a map.
func Neighbours(ctx context.Context, o NeighboursOptions) (*rounds.Report, error) {
	o.Size, o.Durability = cmp.Or(o.Size, 100_000), cmp.Or(o.Durability, measure.Process)
	o.Rounds, o.Duration = cmp.Or(o.Rounds, 1), cmp.Or(o.Duration, 500*time.Millisecond)
	for _, name := range o.Loads {
		if !slices.Contains(NeighbourLoads(), name) {
			return nil, fmt.Errorf("bench neighbours: no load %q", name)
		}
	}
	r, err := o.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("bench neighbours: %w", err)
	}
	return r, nil
}

func (o *NeighboursOptions) run(ctx context.Context) (_ *rounds.Report, err error) {
	dir, err := os.MkdirTemp(o.Dir, "pawl-bench")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	n, err := openNeighbourhood(ctx, filepath.Join(dir, "data"), o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.close(context.WithoutCancel(ctx))) }()
	var jobs []rounds.Job
	for _, l := range n.loads() {
		if len(o.Loads) == 0 || slices.Contains(o.Loads, l.name) {
			jobs = append(jobs, rounds.Job{Name: l.name, Sides: []rounds.Side{
				{Name: "busy", Do: func(ctx context.Context) (rounds.Figure, error) { return n.beside(ctx, l, o.Duration) }},
				{Name: "idle", Do: func(ctx context.Context) (rounds.Figure, error) { return n.quiet(ctx, o.Duration) }},
			}})
		}
	}
	title := fmt.Sprintf("calls to a quiet actor, one a millisecond, beside %d of everything, %s durability", o.Size, o.Durability)
	return rounds.Run(ctx, title, jobs, o.Rounds, o.Progress)
}

// quietEvery is the time between two calls of the quiet actor.
const quietEvery = time.Millisecond

// quiet calls an actor at intervals. Calls that become due while one is delayed are
// counted too, with the time since they were due.
func (n *neighbourhood) quiet(ctx context.Context, d time.Duration) (rounds.Figure, error) {
	ctx = n.app.Context(context.WithoutCancel(ctx))
	runtime.GC() // removes the garbage of earlier rounds
	h, cpu, begun := measure.NewHistogram(), system.CPU(), time.Now()
	tick := time.NewTicker(quietEvery)
	defer tick.Stop()
	for time.Since(begun) < d {
		<-tick.C
		at := time.Now()
		if _, err := pawl.Call(ctx, pawl.Actor[*counter.Counter]("quiet"), (*counter.Counter).Add, counter.Add{Amount: 1}); err != nil {
			return rounds.Figure{}, err
		}
		_ = h.RecordCorrectedValue(int64(time.Since(at)), int64(quietEvery)) // values over a minute are not recorded
	}
	return rounds.Of(&measure.Result{Latencies: h, Ops: h.TotalCount(), Took: time.Since(begun), CPU: system.CPU() - cpu}), nil
}

// beside measures like quiet while a load runs.
func (n *neighbourhood) beside(ctx context.Context, l neighbourLoad, d time.Duration) (rounds.Figure, error) {
	round, end := context.WithCancel(ctx)
	n.round = round
	ended := make(chan error, 1)
	go func() {
		for {
			select {
			case <-round.Done():
				ended <- nil
				return
			default:
			}
			if err := l.do(ctx); err != nil {
				ended <- err
				return
			}
		}
	}()
	f, err := n.quiet(ctx, d)
	end()
	return f, errors.Join(err, <-ended)
}
