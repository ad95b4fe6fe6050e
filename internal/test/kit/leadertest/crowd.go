package leadertest

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

const (
	crowdSize = 60
	// MostConnections is the number of connections to the servers with which Crowd must work.
	MostConnections = 29
)

// Crowd starts 60 workers at once on an empty engine, counts their connections to the servers at the given addresses and
// their reads of the log, and kills the leader with both standbys. Each worker has its own engine in this process.
func Crowd(t *testing.T, engineURL string, servers ...string) {
	c := &crowd{Site: newSite(t, engineURL), servers: servers, scheme: "crowd" + strings.ToLower(rand.Text())}
	if _, err := os.Stat(socketTable); err != nil {
		t.Skip("only Linux lists the connections")
	}
	c.url = engineURL + "&lease=3s" // 60 workers in one process may delay the leader
	engine.Register(c.scheme, c.open)
	c.during("the start", func() {
		var starting sync.WaitGroup
		for i := range crowdSize {
			starting.Go(func() { c.startWorker(fmt.Sprint("w", i)) })
		}
		starting.Wait()
		c.join()
	})
	c.during("calls", func() {
		written, read := c.written.Load(), c.read.Load()
		c.Works()
		c.Works()
		written, read = c.written.Load()-written, c.read.Load()-read
		if t.Logf("%d bytes of log were written, and %d read", written, read); read >= 3*written {
			t.Error("more than the two standbys read the log")
		}
	})
	for range 3 {
		c.Start("&keeper=prefer")
	}
	c.Await("new standbys", func() bool { return c.tapes.Load() == 1 })
	c.closeLeader()
	c.Await("a keeper in another process", func() bool { return c.Leader() != nil && c.tapes.Load() == 0 })
	c.Works()
	c.during("the death of all three", func() {
		for _, p := range c.processes {
			p.Kill()
		}
		c.Works()
	})
	c.Pause()
	for name, app := range c.apps.Range {
		_, err := pawl.Call(app.(*pawl.App).Context(t.Context()), pawl.Actor[*Counter](name.(string)), (*Counter).Add, 1)
		c.Must(err)
	}
}

type crowd struct {
	*Site
	servers []string
	scheme  string // of the workers' URLs

	apps, engines sync.Map     // by the worker's name
	tapes         atomic.Int64 // that the workers have open
	written, read atomic.Int64 // bytes of the log
}

func (c *crowd) startWorker(name string) {
	app, err := pawl.Open(c.t.Context(), c.scheme+"://"+name, pawl.Config{App: App, Component: name, Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		c.t.Cleanup(func() { _ = app.Close() }) // the engine may be gone
		c.apps.Store(name, app)
		pawl.Register[Counter](app)
		err = app.Start(c.t.Context())
	}
	if err != nil {
		c.t.Error(err)
	}
}

func (c *crowd) open(ctx context.Context, worker *url.URL, o engine.Options) (engine.Engine, error) {
	sys, cfg, err := leader.Resolve(ctx, parse(c.t, c.url), o)
	if err != nil {
		return nil, err
	}
	e, err := leader.Open(ctx, counted{sys, c}, cfg, o)
	c.engines.Store(worker.Host, e)
	return e, err
}

func (c *crowd) closeLeader() {
	for name, e := range c.engines.Range {
		if k := e.(*leader.Engine).Leaders(c.t.Context()); len(k) > 0 && k[0].Role == engine.RoleLeader {
			app, _ := c.apps.LoadAndDelete(name)
			c.Must(app.(*pawl.App).Close())
		}
	}
}

// during calls f, and waits until only three workers use the servers. It logs the most connections that it saw meanwhile.
func (c *crowd) during(what string, f func()) {
	ctx, stop := context.WithCancel(c.t.Context())
	defer stop()
	peak := make(chan int, 1)
	go func() {
		most := 0
		for ; ctx.Err() == nil; time.Sleep(40 * poll) {
			most = max(most, c.connections())
		}
		peak <- most
	}()
	f()
	c.Await("three readers and few connections after "+what, func() bool { return c.tapes.Load() == 3 && c.connections() <= MostConnections })
	stop()
	c.t.Logf("connections: up to %d during %s, and %d afterwards", <-peak, what, c.connections())
}

const socketTable = "/proc/net/tcp"

// connections counts the established connections to the servers.
func (c *crowd) connections() (n int) {
	table, _ := os.ReadFile(socketTable) // Crowd has found it
	for _, addr := range c.servers {
		n += strings.Count(string(table), fmt.Sprintf(":%04X 01 ", netip.MustParseAddrPort(addr).Port()))
	}
	return n
}

// counted is the system of a worker, with all abilities of the system below.
type counted struct {
	leader.System
	c *crowd
}

func (s counted) Turn(ctx context.Context, candidate bool, lasts time.Duration) (end func(), ok bool) {
	if sys, ok := s.System.(leader.Crowded); ok {
		return sys.Turn(ctx, candidate, lasts)
	}
	return func() {}, true
}

func (s counted) Attend() (leave func()) {
	if sys, ok := s.System.(leader.Attended); ok {
		return sys.Attend()
	}
	return func() {}
}

func (s counted) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := s.System.Tape(ctx)
	if err != nil {
		return nil, err
	}
	s.c.tapes.Add(1)
	return countedTape{t, s.c}, nil
}

type countedTape struct {
	tape.Tape
	c *crowd
}

func (t countedTape) Append(frame []byte, done func(int64, error)) {
	t.c.written.Add(int64(len(frame)))
	t.Tape.Append(frame, done)
}

func (t countedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	frames, err := t.Tape.Read(ctx, from)
	for _, f := range frames {
		t.c.read.Add(int64(len(f.Data)))
	}
	return frames, err
}

func (t countedTape) Close() error {
	t.c.tapes.Add(-1)
	return t.Tape.Close()
}
