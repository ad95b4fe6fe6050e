package counter

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"runtime/pprof"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/queue"
)

// CallOptions are the options of Call. Zero fields have the default.
type CallOptions struct {
	Job         string        // JobCounter (the default) or JobOrder, which ignores Keys and Depth
	ActionsOnly bool          // the actors have the option pawl.ActionsOnly
	Clients     int           // default 1
	Keys        int           // default 1
	Depth       int           // nested calls in one operation; default 1
	Durability  string        // measure.Process (the default) or measure.Disk
	Duration    time.Duration // default 5 s
	Ops         int           // number of operations, instead of Duration
	Engine      string        // URL of an engine without data, in place of one in Dir
	Dir         string        // directory for the data; default a temporary directory
	// Cancellable makes calls with a context that can end, as a handler of HTTP
	// requests does. Then a method never runs on its caller's goroutine, since the
	// caller may return earlier.
	Cancellable bool
	// CPUProfile receives a profile of the calls alone, if it is not nil.
	CPUProfile io.Writer
	NoProbe    bool // do not measure the probe for comparison
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

func (o *CallOptions) validate() error {
	o.Clients, o.Keys, o.Depth = max(o.Clients, 1), max(o.Keys, 1), max(o.Depth, 1)
	if o.Engine != "" {
		o.Durability = measure.Disk
	}
	if o.Durability == "" {
		o.Durability = measure.Process
	}
	if o.Durability != measure.Process && o.Durability != measure.Disk {
		return fmt.Errorf("durability %q: must be process or disk", o.Durability)
	}
	if o.Job = cmp.Or(o.Job, JobCounter); o.Job != JobCounter && o.Job != JobOrder {
		return fmt.Errorf("job %q: must be counter or order", o.Job)
	}
	if o.Job == JobOrder { // the probe is that of a counter
		o.Keys, o.Depth, o.NoProbe = 1, 1, true
	}
	if o.Duration <= 0 {
		o.Duration = 5 * time.Second
	}
	if o.Progress == nil {
		o.Progress = func(string, float64, int64) {}
	}
	return nil
}

// ProbeBytes is the number of bytes that a call writes to the journal, for cases in
// which it cannot be measured.
const ProbeBytes = 142

// Call measures the durable counter, and in the same run and directory a bare probe of
// the same job and bare flushes.
func Call(ctx context.Context, o CallOptions) (*measure.Report, error) {
	if err := o.validate(); err != nil {
		return nil, fmt.Errorf("bench call: %w", err)
	}
	dir, err := os.MkdirTemp(o.Dir, "pawl-bench")
	if err != nil {
		return nil, fmt.Errorf("bench call: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	r, err := call(ctx, &o, dir)
	if err != nil {
		return nil, fmt.Errorf("bench call: %w", err)
	}
	return r, nil
}

func call(ctx context.Context, o *CallOptions, dir string) (*measure.Report, error) {
	r := &measure.Report{
		System: "pawl", Job: o.Job, Durability: o.Durability, Clients: o.Clients, Keys: o.Keys, Depth: o.Depth,
	}
	flushes, err := bareFlushes(ctx, o, dir)
	if err != nil {
		return nil, err
	}
	res, bytes, err := counters(ctx, o, filepath.Join(dir, "data"))
	if err != nil {
		return nil, err
	}
	r.Take(res)
	if o.NoProbe {
		return r, nil
	}
	load := o.load("bare probe")
	probe, err := measure.Probe(ctx, dir, o.Durability, o.Depth, bytes/(2*o.Depth), bytes/(2*o.Depth), load)
	if err != nil {
		return nil, err
	}
	r.TakeProbe(probe, bytes)
	more, err := bareFlushes(ctx, o, dir)
	if err != nil {
		return nil, err
	}
	flushes.Merge(more)
	r.TakeFlushes(flushes)
	return r, nil
}

func (o *CallOptions) load(what string) measure.Load {
	return measure.Load{
		Clients: o.Clients, Duration: o.Duration, Ops: o.Ops,
		Progress: func(done float64, ops int64) { o.Progress(what, done, ops) },
	}
}

// eachKey makes a call for every key, many at a time, and shows the progress.
func (o *CallOptions) eachKey(ctx context.Context, what string, call func(k int) error) error {
	return eachShown(ctx, o.Keys, o.load(what).Progress, call)
}

// bareFlushes measures flushes for a tenth of the time, before and after the load.
func bareFlushes(ctx context.Context, o *CallOptions, dir string) (*hdrhistogram.Histogram, error) {
	if o.NoProbe {
		return measure.NewHistogram(), nil
	}
	about := min(o.Duration/10, time.Second)
	if o.Ops > 0 {
		about = 100 * time.Millisecond
	}
	o.Progress("bare flushes", 0, 0)
	return measure.Flushes(ctx, dir, ProbeBytes, about)
}

// counters runs the load and checks the sums. It also returns the number of bytes that
// one operation wrote to the journal.
func counters(ctx context.Context, o *CallOptions, dir string) (*measure.Result, int, error) {
	var opts []pawl.TypeOption
	if o.ActionsOnly {
		opts = append(opts, pawl.ActionsOnly())
	}
	app, err := openURL(ctx, cmp.Or(o.Engine, LocalURL(dir, url.Values{"durability": {o.Durability}})), opts...)
	if err != nil {
		return nil, 0, err
	}
	defer app.Close()
	actx := app.Context(context.Background())
	if o.Cancellable {
		actx = app.Context(ctx)
	}
	refs, choose := Keys(o.Keys), Chooser(o.Clients, o.Keys)
	err = o.eachKey(ctx, "warm-up", func(k int) error { // so that all actors are live, and their methods known
		_, err := pawl.Call(actx, refs[k], (*Counter).Add, Add{Below: o.Depth - 1})
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	added := make([]atomic.Int64, o.Keys)
	in := Add{Amount: 1, Below: o.Depth - 1}
	before, entries := journal(dir)
	var calls atomic.Int64
	if o.CPUProfile != nil {
		if err := pprof.StartCPUProfile(o.CPUProfile); err != nil {
			return nil, 0, fmt.Errorf("profile: %w", err)
		}
		defer pprof.StopCPUProfile()
	}
	res, err := o.load("calls").Run(ctx, func(client, nth int) error {
		if o.Job == JobOrder {
			return place(actx, client, nth)
		}
		k := choose(client)
		n, err := pawl.Call(actx, refs[k], (*Counter).Add, in)
		if err == nil && n <= 0 {
			err = fmt.Errorf("counter %s answered %d", refs[k], n)
		}
		added[k].Add(1)
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	pprof.StopCPUProfile()
	after, more := journal(dir)
	err = o.eachKey(ctx, "check of the sums", func(k int) error {
		calls.Add(added[k].Load())
		return Check(actx, refs[k], added[k].Load())
	})
	if err != nil {
		return nil, 0, err
	}
	bytes := ProbeBytes * o.Depth
	if more > entries && after > before && calls.Load() > 0 {
		bytes = int((after - before) / calls.Load())
	}
	if err := app.Close(); err != nil {
		return nil, 0, err
	}
	return res, bytes, nil
}

// journal returns the number of bytes and entries in the journal of a data directory.
func journal(dir string) (bytes, entries int64) {
	q, err := queue.OpenReadOnly(filepath.Join(dir, "journal"), queue.Config{})
	if err != nil {
		return 0, 0
	}
	defer q.Close()
	s := q.Stats()
	return s.Bytes, s.Entries
}

// InRounds returns the calls of some clients as a job of package rounds, whose sides are Pawl and the bare probe. Its data are in dir.
func InRounds(dir, durability string, clients, keys int, round time.Duration) rounds.Job {
	o := &CallOptions{Durability: durability, Clients: clients, Keys: keys, Depth: 1, Duration: round, Progress: func(string, float64, int64) {}}
	return rounds.Job{Name: fmt.Sprintf("call-%s-%d", durability, clients), Sides: []rounds.Side{
		{Name: "pawl", Do: func(ctx context.Context) (rounds.Figure, error) {
			data, err := os.MkdirTemp(dir, "data-")
			if err != nil {
				return rounds.Figure{}, err
			}
			r, _, err := counters(ctx, o, data)
			if err := cmp.Or(err, os.RemoveAll(data)); err != nil {
				return rounds.Figure{}, err
			}
			return rounds.Of(r), nil
		}},
		{Name: "bare probe", Do: func(ctx context.Context) (rounds.Figure, error) {
			r, err := measure.Probe(ctx, dir, durability, o.Depth, ProbeBytes/2, ProbeBytes/2, o.load("bare probe"))
			if err != nil {
				return rounds.Figure{}, err
			}
			return rounds.Of(r), nil
		}},
	}}
}
