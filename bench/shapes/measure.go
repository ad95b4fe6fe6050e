package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/bench/internal/memory"
	"github.com/pawl-go/pawl/bench/internal/shape"
	"github.com/pawl-go/pawl/bench/measure"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// figure is the result of one period. Measures that it does not have are zero.
type figure struct {
	PerS      float64 `json:"ops_per_s"`
	Lead      float64 `json:"ops_ratio,omitempty"`      // of DBOS: the rate of Pawl on PostgreSQL, divided by its own
	ToFirst   float64 `json:"ratio_to_first,omitempty"` // the rate, divided by that of the first period
	ToPlain   float64 `json:"ratio_to_plain,omitempty"` // with encryption: the rate, divided by that of the side pawl
	P99       float64 `json:"p99_us"`
	Slowest   float64 `json:"max_us"`
	CPU       float64 `json:"cpu_us_per_op,omitempty"` // of the worker and of PostgreSQL
	WorkerCPU float64 `json:"cpu_us_of_worker,omitempty"`
	WAL       float64 `json:"ratio_of_wal,omitempty"` // bytes for each byte of payload
	RunWAL    float64 `json:"wal_bytes,omitempty"`    // for each run
	Size      float64 `json:"size_mib,omitempty"`     // of the database or the directory
	Peak      float64 `json:"peak_mib,omitempty"`     // of a worker in Go, since its start
}

func (f figure) String() string {
	text := fmt.Sprintf("%8.1f runs/s  p99 %5.0f ms  slowest %5.0f ms  CPU %6.2f ms (worker %6.2f)  WAL/payload %5.2f  WAL/run %6.1f kB  size %5.0f MiB  peak %4.0f MiB",
		f.PerS, f.P99/1e3, f.Slowest/1e3, f.CPU/1e3, f.WorkerCPU/1e3, f.WAL, f.RunWAL/1e3, f.Size, f.Peak)
	if f.ToFirst > 0 {
		text += fmt.Sprintf("  %.2f of the first period", f.ToFirst)
	}
	if f.ToPlain > 0 {
		text += fmt.Sprintf("  %.2f of the plain rate", f.ToPlain)
	}
	if f.Lead > 0 {
		text += fmt.Sprintf("  Pawl's lead %.2f", f.Lead)
	}
	return text
}

// smallOrders is the load that is timed beside the documents.
var smallOrders = shape.Load{Shape: shape.Order, Clients: 16, PerS: 50}

// measure runs one shape on new data, and shows each period.
func (o *options) measure(ctx context.Context, s side, name string, show func(job string, f figure)) error {
	data, err := s.newStorage(ctx)
	if err != nil {
		return err
	}
	defer data.remove()
	setup, err := json.Marshal(shape.Setup{URL: data.url + s.parameters, Keep: o.keep.Seconds(), TextFile: s.textFile})
	if err != nil {
		return err
	}
	child, err := spawn.StartChild(s.worker(string(setup)))
	if err != nil {
		return err
	}
	defer child.Kill()
	w, load := worker{child, data, o.language == "go"}, loads[name]
	if _, err := w.period(o.warm, load); err != nil {
		return err
	}
	var first, last figure
	for range o.periods {
		if last, err = w.period(o.period, load); err != nil {
			return err
		}
		if first = cmp.Or(first, last); first != last {
			last.ToFirst = last.PerS / first.PerS
		}
		show(name, last)
	}
	if o.beside == 0 || load.Shape != shape.Document {
		return nil
	}
	load.PerS = last.PerS / 2
	both, err := w.period(o.beside, smallOrders, load)
	if err == nil {
		show("beside", figure{PerS: both.PerS, P99: both.P99, Slowest: both.Slowest})
	}
	return err
}

// worker is the process of a side, with its data.
type worker struct {
	*spawn.Child
	data      *storage
	hasEngine bool // no other process has a part of its memory
}

// counters returns the totals so far, in the fields of a figure that are later divided by the number of runs.
func (w worker) counters() (f figure, err error) {
	f.WorkerCPU = float64(measure.CPUWithChildren(w.PID()).Microseconds())
	if f.CPU = f.WorkerCPU; w.data.server != 0 {
		f.CPU += float64(measure.CPUWithChildren(w.data.server).Microseconds())
	}
	f.RunWAL, f.Size, err = w.data.usage()
	return f, err
}

// period runs some loads together, and returns the figure of the first load.
func (w worker) period(d time.Duration, loads ...shape.Load) (figure, error) {
	before, err := w.counters()
	if err != nil {
		return figure{}, err
	}
	begun := time.Now()
	if err := json.NewEncoder(w.In).Encode(shape.Task{Seconds: d.Seconds(), Loads: loads}); err != nil {
		return figure{}, fmt.Errorf("send a task to the worker: %w", err)
	}
	var durations [][]float64
	if line, _ := w.Next(); json.Unmarshal([]byte(line), &durations) != nil {
		return figure{}, fmt.Errorf("the worker has failed: %w", w.Wait())
	}
	took, seconds := slices.Sorted(slices.Values(durations[0])), time.Since(begun).Seconds()
	after, err := w.counters()
	runs := float64(len(took))
	f := figure{
		PerS: runs / seconds, P99: took[len(took)*99/100], Slowest: took[len(took)-1], Size: after.Size / (1 << 20),
		CPU: (after.CPU - before.CPU) / runs, WorkerCPU: (after.WorkerCPU - before.WorkerCPU) / runs, RunWAL: (after.RunWAL - before.RunWAL) / runs,
	}
	if loads[0].Shape != shape.Empty {
		f.WAL = f.RunWAL / float64(loads[0].Shape.Payload())
	}
	if w.hasEngine {
		f.Peak = memory.PeakMiBOf(w.PID())
	}
	return f, err
}
