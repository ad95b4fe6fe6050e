// Package journals measures systems that write messages to disk in order: other systems
// ([System]), package queue ([Pawl]) and the limit of the machine ([Bare]).
//
// The jobs are:
//
//	append-SIZE    one appender, not flushed, to existing pages
//	flush-each     one appender, each message flushed before the next
//	flush-64-SIZE  64 appenders, each of which waits until its message is flushed
//	read           one reader, from the first message to the last
//
// A system runs the jobs for which it has functions. Each round of a job has a new
// directory.
package journals

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// System opens a journal in an empty directory. Flushed is true for jobs that flush.
type System struct {
	Name string
	Open func(dir string, flushed bool) (*Journal, error)
}

// Journal is an open journal. A function is nil if the system does not have it, or
// would not do the same job.
type Journal struct {
	// Append is called by one goroutine, and returns when a reader can see the message.
	Append func(m []byte) error
	// Durable is called concurrently, and returns when the message is on disk.
	Durable func(m []byte) error
	// Read reads all messages, including their last byte, and returns their number.
	Read  func() (int, error)
	Close func() error
}

// Appends come in bursts with a pause after each, in which the system can allocate
// pages ahead: so the cost of an append is measured, not the speed at which the kernel
// provides pages. A round fits into half a cycle of 64 MiB.
const (
	burstBytes = 400 << 10
	bursts     = 40
	restTime   = time.Millisecond
	waiters    = 64
	readBytes  = 24 << 20
)

// Jobs returns all jobs of the systems, and compares the first system with the others.
// A round of a job that waits for the disk takes d.
func Jobs(systems []System, dir string, d time.Duration) []rounds.Job {
	w := &work{dir: dir, d: d}
	return []rounds.Job{
		w.job("append-128", systems, false, w.append(128)),
		w.job("append-1024", systems, false, w.append(1024)),
		w.job("flush-each", systems, true, w.flush(128, 1)),
		w.job("flush-64-128", systems, true, w.flush(128, waiters)),
		w.job("flush-64-1024", systems, true, w.flush(1024, waiters)),
		w.job("read", systems, false, w.read(128)),
	}
}

type work struct {
	dir string
	d   time.Duration
}

// deed does a job; can reports whether a journal supports it.
type deed struct {
	can func(*Journal) bool
	do  func(ctx context.Context, j *Journal) (rounds.Figure, error)
}

// job returns a job without the systems that do not support it, which are known only
// after opening a journal.
func (w *work) job(name string, systems []System, flushed bool, d deed) rounds.Job {
	job := rounds.Job{Name: name}
	for _, s := range systems {
		if !w.takesPart(s, flushed, d) {
			continue
		}
		job.Sides = append(job.Sides, rounds.Side{Name: s.Name, Do: func(ctx context.Context) (f rounds.Figure, err error) {
			err = w.with(s, flushed, func(j *Journal) error {
				f, err = d.do(ctx, j)
				return err
			})
			return f, err
		}})
	}
	return job
}

func (w *work) takesPart(s System, flushed bool, d deed) bool {
	can := true // a system that cannot be opened returns the error when it runs
	_ = w.with(s, flushed, func(j *Journal) error {
		can = d.can(j)
		return nil
	})
	return can
}

// with opens a journal in a new directory, and calls do.
func (w *work) with(s System, flushed bool, do func(*Journal) error) error {
	dir, err := os.MkdirTemp(w.dir, "journal-")
	if err != nil {
		return fmt.Errorf("make directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	j, err := s.Open(dir, flushed)
	if err != nil {
		return fmt.Errorf("open %s: %w", s.Name, err)
	}
	if err := do(j); err != nil {
		_ = j.Close() // return the first error
		return err
	}
	if err := j.Close(); err != nil {
		return fmt.Errorf("close %s: %w", s.Name, err)
	}
	return nil
}

// append measures the rate and the processor time in bursts without reading the clock
// between two messages, and the latencies in further bursts with it.
func (w *work) append(size int) deed {
	return deed{
		can: func(j *Journal) bool { return j.Append != nil },
		do: func(ctx context.Context, j *Journal) (f rounds.Figure, err error) {
			m, n := make([]byte, size), burstBytes/size
			burst := func() (time.Duration, error) {
				time.Sleep(restTime)
				begun := time.Now()
				for range n {
					if err := j.Append(m); err != nil {
						return 0, err
					}
				}
				return time.Since(begun), nil
			}
			if _, err := burst(); err != nil { // warm-up
				return f, err
			}
			var took time.Duration
			cpu := system.CPU()
			for range bursts {
				if ctx.Err() != nil {
					return f, context.Cause(ctx)
				}
				d, err := burst()
				if err != nil {
					return f, err
				}
				took += d
				f.Ops += int64(n)
			}
			f.CPUPerOp = (system.CPU() - cpu).Seconds() * 1e6 / float64(f.Ops)
			f.OpsPerS = float64(f.Ops) / took.Seconds()
			h := measure.NewHistogram()
			for range bursts {
				time.Sleep(restTime)
				last := time.Now()
				for range n {
					if err := j.Append(m); err != nil {
						return f, err
					}
					now := time.Now()
					_ = h.RecordValue(int64(now.Sub(last))) // values over a minute are not recorded
					last = now
				}
			}
			f.P50, f.P99 = measure.Micros(h, 50), measure.Micros(h, 99)
			return f, nil
		},
	}
}

func (w *work) flush(size, clients int) deed {
	return deed{
		can: func(j *Journal) bool { return j.Durable != nil },
		do: func(ctx context.Context, j *Journal) (rounds.Figure, error) {
			m := make([]byte, size)
			r, err := measure.Load{Clients: clients, Duration: w.d}.Run(ctx, func(int, int) error { return j.Durable(m) })
			if err != nil {
				return rounds.Figure{}, err
			}
			return rounds.Of(r), nil
		},
	}
}

func (w *work) read(size int) deed {
	return deed{
		can: func(j *Journal) bool { return j.Append != nil && j.Read != nil },
		do: func(_ context.Context, j *Journal) (f rounds.Figure, err error) {
			m, n := make([]byte, size), readBytes/size
			for range n {
				if err := j.Append(m); err != nil {
					return f, err
				}
			}
			if _, err := j.Read(); err != nil { // warm-up
				return f, err
			}
			begun, cpu := time.Now(), system.CPU()
			for time.Since(begun) < w.d || f.Ops == 0 {
				got, err := j.Read()
				if err == nil && got != n {
					err = fmt.Errorf("%d messages read, want %d", got, n)
				}
				if err != nil {
					return f, err
				}
				f.Ops += int64(got)
			}
			f.OpsPerS = float64(f.Ops) / time.Since(begun).Seconds()
			f.CPUPerOp = (system.CPU() - cpu).Seconds() * 1e6 / float64(f.Ops)
			return f, nil
		},
	}
}
