package leadertest

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// Counter is the actor of all tests.
type Counter struct {
	n pawl.Value[int] `pawl:",index"`
}

// Add returns the new value.
func (c *Counter) Add(ctx context.Context, by int) (int, error) {
	return c.n.Update(ctx, func(n int) int { return n + by }), nil
}

// Stamp identifies a step to the outside.
type Stamp struct {
	Step  string
	Token uint64
}

// Stamp returns that of this call.
func (c *Counter) Stamp(ctx context.Context, _ pawl.None) (Stamp, error) {
	return Stamp{pawl.StepID(ctx), pawl.FenceToken(ctx)}, nil
}

// Main is the TestMain of a package that uses a Site.
func Main(m *testing.M) {
	spawn.Main(spawn.Roles{"candidate": candidate})
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// Faults with which a process can be started.
const (
	diesOpening = "dies-opening" // it exits after its first write to the shelf
	clockAhead  = "5m"
	clockBehind = "-5m"
)

// candidate hosts counters until it is terminated. Its arguments are URL, directory, name and fault.
func candidate(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	f := &faulty{url: args[0], dir: args[1], name: args[2], fault: args[3]}
	engine.Register("faulty", f.open)
	app, err := pawl.Open(ctx, "faulty:", pawl.Config{App: App, Component: f.name})
	if err != nil {
		return err
	}
	pawl.Register[Counter](app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("started")
	<-ctx.Done()
	return app.Close()
}

// faulty is the system of a candidate. The test and the process communicate by files in dir: "keeper" has the
// name of the newest leader, and while NAME.cut exists the process cannot use the log.
type faulty struct {
	leader.System
	url, dir, name, fault string
}

func (f *faulty) open(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
	u, err := engine.ParseURL(f.url)
	if err != nil {
		return nil, err
	}
	if skew, err := time.ParseDuration(f.fault); err == nil {
		o.Now = func() time.Time { return time.Now().Add(skew) }
	}
	var cfg leader.Config
	if f.System, cfg, err = leader.Resolve(ctx, u, o); err != nil {
		return nil, err
	}
	return leader.Open(ctx, f, cfg, o)
}

func (f *faulty) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := f.System.Tape(ctx)
	return faultyTape{t, f}, err
}

func (f *faulty) Shelf(ctx context.Context) (shelf.Shelf, error) {
	s, err := f.System.Shelf(ctx)
	return faultyShelf{s, f}, err
}

// connected waits while the process is cut off.
func (f *faulty) connected() {
	for {
		if _, err := os.Stat(filepath.Join(f.dir, f.name+".cut")); err != nil {
			return
		}
		time.Sleep(poll)
	}
}

type faultyTape struct {
	tape.Tape
	f *faulty
}

func (t faultyTape) Append(frame []byte, done func(int64, error)) {
	t.f.connected()
	t.Tape.Append(frame, done)
}

func (t faultyTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	defer t.f.connected()
	return t.Tape.Read(ctx, from)
}

type faultyShelf struct {
	shelf.Shelf
	f *faulty
}

func (s faultyShelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	files, err := s.Shelf.Take(ctx, tenure)
	if err != nil {
		return nil, err
	}
	return files, os.WriteFile(filepath.Join(s.f.dir, "keeper"), []byte(s.f.name), 0o600)
}

func (s faultyShelf) Write(ctx context.Context, changes []shelf.Change) error {
	err := s.Shelf.Write(ctx, changes)
	if s.f.fault == diesOpening {
		os.Exit(1)
	}
	return err
}
