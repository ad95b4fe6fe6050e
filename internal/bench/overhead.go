package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/bench/journals"
	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// OverheadOptions are the options of Overhead, which are those of Mesh.
type OverheadOptions = MeshOptions

// Overhead measures the central jobs of counter.Call, Queue, Replica and Mesh, each in turns with its bare probe.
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
		return counter.InRounds(dir, durability, clients, keys, o.Duration)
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
