package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// worker runs a worker in a child until it gets a signal to end. A "candidate" hosts no actors.
func (j *job) worker(ctx context.Context) error {
	app, err := pawl.Open(ctx, j.Dir, counter.Config(fmt.Sprintf("%s-%d", j.Do, os.Getpid())))
	if err != nil {
		return err
	}
	defer app.Close()
	port := 0
	switch j.Do {
	case "holder":
		pawl.Register[Holder](app)
	case "host":
		pawl.Register[counter.Counter](app)
		pawl.Register[Probe](app, pawl.IdleAfter(24*time.Hour))
		pawl.Register[Sleeper](app, pawl.MaxLive(1))
		if port, err = serveEcho(ctx); err != nil {
			return err
		}
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	sayReady(port)
	<-ctx.Done()
	return nil
}

// sayReady prints the line for which site.child waits.
func sayReady(port int) {
	b, _ := json.Marshal(spawn.App{PID: os.Getpid(), Port: port}) //nolint:errchkjson // our own struct
	fmt.Fprintf(os.Stdout, "ready %s\n", b)
}

// Probe is an actor that stays in memory.
type Probe struct {
	touches pawl.Value[int]
	live    bool `pawl:"cache"`
}

// Echo returns its argument.
func (*Probe) Echo(_ context.Context, in uint64) (uint64, error) { return in, nil }

// Touch changes the state, and reports whether this instance was touched before.
func (p *Probe) Touch(ctx context.Context, _ pawl.None) (wasLive bool, err error) {
	p.touches.Update(ctx, func(n int) int { return n + 1 })
	wasLive, p.live = p.live, true
	return wasLive, nil
}

// Sleeper is an actor that leaves memory when the next one is called, so that each call places it and loads its state.
type Sleeper struct{ kept pawl.Value[uint64] }

// sleepers is the number of sleepers, which are called in turn.
const sleepers = 1000

func sleeper(i int) pawl.Ref[*Sleeper] { return pawl.Actor[*Sleeper](strconv.Itoa(i % sleepers)) }

// Keep sets the state.
func (s *Sleeper) Keep(ctx context.Context, in uint64) (pawl.None, error) {
	s.kept.Set(ctx, in)
	return pawl.None{}, nil
}

// Echo returns the state.
func (s *Sleeper) Echo(ctx context.Context, _ uint64) (uint64, error) { return s.kept.Get(ctx), nil }

// Holder is the actor of a worker that is killed.
type Holder struct{}

// holding is the line that a process prints when Hold blocks in it.
const holding = "holding"

// Hold blocks in the process with the given id, and returns in any other.
func (*Holder) Hold(ctx context.Context, pid int) (pawl.None, error) {
	if pid == os.Getpid() {
		fmt.Fprintln(os.Stdout, holding)
		<-ctx.Done()
	}
	return pawl.None{}, ctx.Err()
}
