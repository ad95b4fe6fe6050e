package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// MeshOptions are the options of Mesh. Zero fields have the default.
type MeshOptions struct {
	Rounds   int           // each figure is the median of these; default 5
	Duration time.Duration // of a round of a job; default 500 ms
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

// Mesh measures messages between actors of package mesh, in this process and to a
// second one over loopback, compared with a Go channel and bare TCP: the jobs of
// package messages.
func Mesh(ctx context.Context, o MeshOptions) (*rounds.Report, error) {
	r, err := messages.Run(ctx, meshSystems(), messages.Options{
		Rounds: cmp.Or(o.Rounds, 5), Duration: cmp.Or(o.Duration, 500*time.Millisecond), Progress: o.Progress,
	})
	if err != nil {
		return nil, fmt.Errorf("bench mesh: %w", err)
	}
	return r, nil
}

func meshSystems() []messages.System {
	return []messages.System{messages.Pawl(), messages.PawlNotQuick(), messages.TCP(), messages.Channel()}
}
