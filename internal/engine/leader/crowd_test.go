package leader

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/membus"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// crowd is many processes on virtual time. It counts their use of log and shelf.
type crowd struct {
	*memory
	t       *testing.T
	net     *memnet.Network
	bus     *membus.Server // nil: there is no relay
	workers []*worker      // that have not failed

	opened, open  atomic.Int64 // tapes and shelves: ever, and now
	written, read atomic.Int64 // bytes of the log
}

// worker is a process of a crowd, and its System.
type worker struct {
	*Engine
	c    *crowd
	host *memnet.Host
	line *membus.Host // nil without a relay
	bus  *membus.Bus
	cut  atomic.Bool
	wire atomic.Pointer[memtape.Tape]
}

func inCrowd(t *testing.T, f func(*testing.T, *crowd)) {
	inMemory(t, func(t *testing.T, m *memory) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for the packets on their way
		f(t, &crowd{memory: m, t: t, net: memnet.New(func() time.Duration { return time.Millisecond })})
	})
}

// start starts n processes at once, and lets them find their ranks.
func (c *crowd) start(n int, cfg Config) {
	c.join(n, cfg)
	time.Sleep(time.Second)
}

func (c *crowd) join(n int, cfg Config) {
	var opening sync.WaitGroup
	for range n {
		w, cfg := &worker{c: c, host: c.net.Host()}, cfg
		cfg.Network, c.workers = w.host, append(c.workers, w)
		if c.bus != nil {
			w.line = c.bus.Host()
			w.bus = w.line.Bus("log")
			cfg.Bus = w.bus
		}
		opening.Go(func() {
			o := quiet
			o.Process = engine.Random() | 1
			var err error
			if w.Engine, err = Open(c.t.Context(), w, cfg, o); err != nil {
				c.t.Error(err)
				return
			}
			c.t.Cleanup(func() {
				w.kill()
				w.Close()
			})
		})
	}
	opening.Wait()
}

// readers returns the processes that have the log open.
func (c *crowd) readers() []*worker {
	return slices.DeleteFunc(slices.Clone(c.workers), func(w *worker) bool { return w.watched.Load() == nil })
}

func (c *crowd) fail(victims []*worker, how func(*worker)) {
	for _, w := range slices.Clone(victims) {
		how(w)
		c.workers = slices.DeleteFunc(c.workers, func(x *worker) bool { return x == w })
	}
}

// awaitLeader waits until all processes are directed to one of them. The last must know it in time to resume its session.
func (c *crowd) awaitLeader() (leader *worker, took time.Duration) {
	c.t.Helper()
	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(10 * time.Millisecond) {
		tokens := map[string]bool{}
		for _, w := range c.workers {
			w.mu.Lock()
			if tokens[w.home.Token] = true; w.kept != nil && leader == nil {
				leader, took = w, time.Since(began)
			}
			w.mu.Unlock()
		}
		if leader != nil && len(tokens) == 1 {
			if late := time.Since(began) - took; late > 700*time.Millisecond {
				c.t.Errorf("the last process finds the keeper after %v", late)
			}
			return leader, took
		}
	}
	c.t.Fatal("the processes find no keeper")
	return nil, 0
}

func (w *worker) cutOff() { w.setCut(true) }

func (w *worker) setCut(off bool) {
	if w.cut.Store(off); w.line != nil {
		w.line.Cut(off)
	}
	if t := w.wire.Load(); t != nil {
		t.Cut(off)
	}
}

func (w *worker) hang() {
	w.cutOff()
	w.host.Hold(true, true)
}

func (w *worker) kill() {
	w.cutOff()
	w.host.Kill()
	w.stop()
}

func (w *worker) Attend() (leave func()) {
	if w.bus == nil {
		return func() {}
	}
	return w.bus.Attend()
}

func (w *worker) String() string { return "memory" }

func (c *crowd) connect() (disconnect func()) {
	c.opened.Add(1)
	c.open.Add(1)
	return sync.OnceFunc(func() { c.open.Add(-1) })
}

func (w *worker) Shelf(context.Context) (shelf.Shelf, error) {
	return countedShelf{w.c.state.Open(), w.c.connect()}, nil
}

func (w *worker) Tape(context.Context) (tape.Tape, error) {
	t := w.c.log.Open()
	w.wire.Store(t)
	t.Cut(w.cut.Load())
	return countedTape{t, w.c, w.c.connect()}, nil
}

type countedShelf struct {
	shelf.Shelf
	disconnect func()
}

func (s countedShelf) Close() error {
	s.disconnect()
	return s.Shelf.Close()
}

type countedTape struct {
	tape.Tape
	c          *crowd
	disconnect func()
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
	t.disconnect()
	return t.Tape.Close()
}
