package measure

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/pawl-go/pawl/internal/sys/system"
)

// Load runs operations with a number of clients, each with one operation at a time.
type Load struct {
	Clients  int           // default 1
	Duration time.Duration // default 5 s
	Ops      int           // total number of operations, instead of Duration
	Warm     time.Duration // warm-up before the measurement; default a tenth of Duration, at most 1 s; negative: none
	// Untimed records no latencies.
	Untimed bool
	// CPU returns the processor time of other processes that serve the load, which is
	// added.
	CPU func() time.Duration
	// Parts holds the ids of processes that serve the load, by name: their processor
	// time is added, and listed in Result.Parts.
	Parts map[string]int
	// Progress is called ten times a second with the progress, from 0 to 1.
	Progress func(done float64, ops int64)
}

// Result is the result of a load.
type Result struct {
	Latencies *hdrhistogram.Histogram // nanoseconds; nil: untimed
	Ops       int64
	Took      time.Duration
	CPU       time.Duration
	Parts     map[string]time.Duration // parts of CPU: by the names in Load.Parts, and this process as "client"
	Mallocs   uint64
}

// NewHistogram returns a histogram for latencies from a nanosecond to a minute.
func NewHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, int64(time.Minute), 3)
}

// client is a client of a load; other goroutines read its counter.
type client struct {
	ops  atomic.Int64
	took []time.Duration // not in the histogram yet; nil: untimed
	err  error
	_    [64]byte
}

// latencies is the histogram of all clients. One for each would take 200 KiB, whose page faults would count
// as time of the operations.
type latencies struct {
	sync.Mutex
	hist *hdrhistogram.Histogram
}

// batch is the number of latencies that a client collects before it records them.
const batch = 128

func (l *latencies) take(c *client) {
	l.Lock()
	defer l.Unlock()
	for _, d := range c.took {
		_ = l.hist.RecordValue(int64(d)) // values over a minute are not recorded
	}
	c.took = c.took[:0]
}

// Run calls op with all clients, with the number of the client and of the operation.
// Each client makes at least one operation, even if the time is already over; the first
// error ends the load.
func (l Load) Run(ctx context.Context, op func(client, n int) error) (*Result, error) {
	if l.Clients <= 0 {
		l.Clients = 1
	}
	if l.Duration <= 0 {
		l.Duration = 5 * time.Second
	}
	if l.Warm == 0 {
		l.Warm = min(l.Duration/10, time.Second)
	}
	if l.Warm < 0 {
		return l.run(ctx, op, 0)
	}
	warm := l
	warm.Duration, warm.Progress, warm.Ops = l.Warm, nil, min(l.Ops, l.Ops/10+l.Clients)
	if _, err := warm.run(ctx, op, 0); err != nil {
		return nil, fmt.Errorf("warm up: %w", err)
	}
	runtime.GC()
	return l.run(ctx, op, 1<<30)
}

func (l *Load) run(ctx context.Context, op func(client, n int) error, from int) (*Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	clients := make([]client, l.Clients)
	var all latencies
	if !l.Untimed {
		all.hist = NewHistogram()
		for i := range clients {
			clients[i].took = make([]time.Duration, 0, batch)
		}
	}
	var stop atomic.Bool
	var work sync.WaitGroup
	before := l.usage()
	begun := time.Now()
	for i := range clients {
		work.Go(func() {
			c := &clients[i]
			share := 0
			if l.Ops > 0 {
				share = l.Ops / l.Clients
				if i < l.Ops%l.Clients {
					share++
				}
			}
			last := time.Now()
			for n := 0; (n == 0 || !stop.Load()) && (l.Ops == 0 || n < share); n++ {
				if c.err = op(i, from+n); c.err != nil {
					cancel()
					return
				}
				if c.took != nil {
					now := time.Now()
					if c.took = append(c.took, now.Sub(last)); len(c.took) == batch {
						all.take(c)
						now = time.Now()
					}
					last = now
				}
				c.ops.Store(int64(n + 1))
			}
		})
	}
	ended := make(chan struct{})
	go func() { work.Wait(); close(ended) }()
	l.watch(ctx, begun, clients, ended)
	stop.Store(true)
	<-ended
	r := &Result{Took: time.Since(begun), Latencies: all.hist}
	after := l.usage()
	r.CPU, r.Mallocs = after.cpu-before.cpu, after.mallocs-before.mallocs
	if l.Parts != nil {
		r.Parts = map[string]time.Duration{"client": r.CPU}
	}
	for name := range l.Parts {
		r.Parts[name] = after.parts[name] - before.parts[name]
		r.CPU += r.Parts[name]
	}
	for i := range clients {
		if err := clients[i].err; err != nil {
			return nil, err
		}
		r.Ops += clients[i].ops.Load()
		all.take(&clients[i])
	}
	return r, context.Cause(ctx)
}

// watch returns when the time is over or the work is complete.
func (l *Load) watch(ctx context.Context, begun time.Time, clients []client, ended chan struct{}) {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	var over <-chan time.Time
	if l.Ops == 0 {
		t := time.NewTimer(l.Duration)
		defer t.Stop()
		over = t.C
	}
	for {
		select {
		case <-ended:
			return
		case <-over:
			return
		case <-ctx.Done():
			return
		case <-tick.C:
			if l.Progress == nil {
				continue
			}
			var ops int64
			for i := range clients {
				ops += clients[i].ops.Load()
			}
			done := float64(time.Since(begun)) / float64(l.Duration)
			if l.Ops > 0 {
				done = float64(ops) / float64(l.Ops)
			}
			l.Progress(min(done, 1), ops)
		}
	}
}

type usage struct {
	cpu     time.Duration
	parts   map[string]time.Duration
	mallocs uint64
}

func (l *Load) usage() usage {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	u := usage{cpu: system.CPU(), parts: map[string]time.Duration{}, mallocs: m.Mallocs}
	if l.CPU != nil {
		u.cpu += l.CPU()
	}
	for name, pid := range l.Parts {
		u.parts[name] = CPUOf(pid)
	}
	return u
}
