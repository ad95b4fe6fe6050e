package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/bench/journals"
	"github.com/pawl-go/pawl/internal/bench/measure"
	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/bench/rounds"
)

// OverheadOptions are the options of Overhead, which are those of Mesh.
type OverheadOptions = MeshOptions

// Overhead measures the central jobs of Call, Queue, Replica and Mesh, each in turns with its bare probe.
func Overhead(ctx context.Context, o OverheadOptions) (*rounds.Report, error) {
	o.Rounds, o.Duration = cmp.Or(o.Rounds, 5), cmp.Or(o.Duration, 500*time.Millisecond)
	r, err := overhead(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("bench overhead: %w", err)
	}
	return r, nil
}

func overhead(ctx context.Context, o OverheadOptions) (*rounds.Report, error) {
	dir, err := os.MkdirTemp("", "pawl-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	calls := func(durability string, clients, keys int) rounds.Job {
		c := &CallOptions{Dir: dir, Durability: durability, Clients: clients, Keys: keys, Depth: 1, Duration: o.Duration, Progress: func(string, float64, int64) {}}
		return c.job()
	}
	queues := journals.Jobs([]journals.System{journals.Pawl(), journals.Bare()}, dir, o.Duration)
	replicas := &ReplicaOptions{Dir: dir, Duration: o.Duration, Bytes: 48 << 20}
	jobs := append(rounds.Only(queues, "append-128", "append-1024", "read"),
		replicas.acknowledged(128), replicas.windowed(128), replicas.catchUp(1024),
		calls(measure.Process, 1, 1), calls(measure.Process, 64, 1000), calls(measure.Disk, 64, 1000))
	r, err := messages.Run(ctx, []messages.System{messages.Pawl(), messages.TCP()}, messages.Options{
		Rounds: o.Rounds, Duration: o.Duration, Jobs: []string{"remote-ask"}, Progress: o.Progress,
	})
	if err != nil {
		return nil, err
	}
	rest, err := rounds.Run(ctx, "mesh, queue, replication and calls beside bare probes", jobs, o.Rounds, o.Progress)
	if err != nil {
		return nil, err
	}
	r.Add("", rest)
	return r, nil
}

// job is Call in rounds.
func (o *CallOptions) job() rounds.Job {
	return rounds.Job{Name: fmt.Sprintf("call-%s-%d", o.Durability, o.Clients), Sides: []rounds.Side{
		{Name: "pawl", Do: func(ctx context.Context) (rounds.Figure, error) {
			dir, err := os.MkdirTemp(o.Dir, "data-")
			if err != nil {
				return rounds.Figure{}, err
			}
			r, _, err := counters(ctx, o, dir)
			return figure(r, cmp.Or(err, os.RemoveAll(dir)))
		}},
		{Name: "bare probe", Do: func(ctx context.Context) (rounds.Figure, error) {
			return figure(measure.Probe(ctx, o.Dir, o.Durability, o.Depth, probeBytes/2, probeBytes/2, o.load("bare probe")))
		}},
	}}
}
