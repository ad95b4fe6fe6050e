package program

import (
	"context"
	"fmt"
	"math"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/membus"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// process is a process of a cluster: a candidate for the leader, or that of a worker. It
// is its own trace.Recorder, and has its own leader.System for each shard, so that its death ends all its effects.
type process struct {
	c       *cluster
	servers []*servers
	host    *memnet.Host
	bus     *membus.Host
	buses   []*membus.Bus   // of each shard
	life    context.Context // ends when the process is to close its engine
	end     context.CancelFunc
	dead    atomic.Bool
	engine  atomic.Pointer[leader.Shards] // nil with one log

	joined atomic.Pointer[engine.Engine] // of a candidate, once it has found the leader
	hosts  atomic.Bool                   // a worker has joined from this candidate: see RollLeader

	role    leader.Role
	reading atomic.Int32 // its open tapes
	opened  atomic.Bool  // its engine, since it last took the shelf

	mu    sync.Mutex
	tapes []*memtape.Tape
	cut   bool // from the log
}

func (c *cluster) newProcess(role leader.Role) *process {
	p := &process{c: c, servers: c.w.servers, host: c.net.Host(), bus: c.walls.bus.Host(), role: role}
	for shard := range p.servers {
		p.buses = append(p.buses, p.bus.Bus(fmt.Sprint("shard", shard)))
	}
	p.life, p.end = context.WithCancel(c.life)
	c.processes.Store(p, nil)
	context.AfterFunc(c.life, p.kill)
	return p
}

func (p place) config() leader.Config {
	cfg := leader.Config{Role: p.role, Network: p.host, Engine: url.Values{"checkpoint": {"4KiB"}, "in_memory": {"2"}}}
	if p.c.walls.kind != NoBus {
		cfg.Bus = p.buses[p.shard]
	}
	if p.c.w.p.Shards > 0 && len(p.servers) == 1 {
		cfg.Engine.Set("shards", "1")
	}
	if file := p.servers[p.shard].keys; file != nil {
		cfg.Keys = file.open()
	}
	if p.c.w.p.SlowShelf {
		cfg.Engine.Set("cache", "4KiB")
	}
	if p.c.w.p.Bank { // the check reads all outcomes
		cfg.Engine.Set("retain", mostTime.String())
	}
	return cfg
}

// start starts a process, and calls opened when it has found the leader.
func (c *cluster) start(role leader.Role, opened func(*process, engine.Engine) error) {
	p, o := c.newProcess(role), programOptions
	o.Trace, o.Logger = p, c.log.With("process", c.started.Add(1))
	c.owned.Go(func() {
		eng, err := p.open(p.life, o)
		if err == nil {
			defer eng.Close()
			err = opened(p, eng)
		}
		if err != nil && p.life.Err() == nil {
			c.w.fail("start a process: %w", err)
		}
		<-p.life.Done()
	})
}

func (p *process) kill() {
	p.dead.Store(true)
	p.cutOff(true)
	p.host.Kill()
	p.bus.Reset()
	p.end()
}

// cutOff separates the process from the log and the bus, or ends that unless it is dead.
func (p *process) cutOff(cut bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cut = cut || p.dead.Load()
	p.bus.Cut(p.cut)
	for _, t := range p.tapes {
		t.Cut(p.cut)
	}
}

func (place) String() string { return "the simulated log" }

// Tape implements leader.System.
func (p place) Tape(context.Context) (tape.Tape, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.servers[p.shard].tape.Open()
	t.Cut(p.cut)
	p.tapes = append(p.tapes, t)
	p.reading.Add(1)
	return &slowTape{Tape: t, p: p.process, leave: p.buses[p.shard].Attend(), closed: make(chan struct{})}, nil
}

// slowTape takes time before a frame is stored, and before it is acknowledged.
type slowTape struct {
	tape.Tape
	p      *process
	leave  func() // ends the listening for the bell
	closed chan struct{}
	handed chan struct{} // closed when the newest frame is with the tape below
}

func (t *slowTape) Append(frame []byte, done func(int64, error)) {
	before, handed := t.handed, make(chan struct{})
	t.handed = handed
	go func() {
		defer close(handed)
		if t.wait(); before != nil {
			<-before
		}
		t.Tape.Append(frame, func(at int64, err error) {
			t.wait()
			done(at, err)
		})
	}()
}

func (t *slowTape) wait() {
	select {
	case <-time.After(t.p.c.latency()):
	case <-t.closed:
	}
}

func (t *slowTape) Close() error {
	t.p.reading.Add(-1)
	t.leave()
	close(t.closed)
	return t.Tape.Close()
}

// Seen implements trace.Recorder. An engine calls it when it opens, and so takes the trace
// from the last leader, as it does with a file.
func (p *process) Seen() uint64 {
	c := p.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if !p.dead.Load() {
		c.leader = p
	}
	if c.untraced { // the engine need not trace the past, and its new events only count as steps
		return math.MaxUint64
	}
	return c.w.trace.Seen()
}

// Record implements trace.Recorder. The events are the steps by which failures are due.
func (p *process) Record(events ...trace.Event) {
	c := p.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.leader != p && len(p.servers) == 1 || p.dead.Load() {
		return
	}
	if !c.untraced {
		c.w.trace.Record(events...)
	}
	if events[0].Kind == trace.Open {
		c.w.res.Lives++
		p.opened.Store(true)
	}
	if e := &events[0]; c.due != nil && e.Kind != trace.Commit && e.Kind != trace.Release && e.Actor != probed.Traced() && !strings.HasPrefix(e.Actor, audit.Type) {
		c.step()
	}
}
