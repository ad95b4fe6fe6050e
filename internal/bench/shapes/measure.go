package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/memory"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// smallOrders is the load that is timed beside the documents.
var smallOrders = shape.Load{Shape: shape.Order, Clients: 16, PerS: 50}

// measure runs one shape on new data, and shows each period. With several periods, the part of a figure names its period.
func (o *options) measure(ctx context.Context, s side, name string, show func(job, part string, f figure)) error {
	data, err := s.newStorage(ctx)
	if err != nil {
		return err
	}
	defer data.remove()
	setup, err := json.Marshal(shape.Setup{URL: s.scheme + data.url + s.parameters, Keep: o.keep.Seconds(), TextFile: s.textFile})
	if err != nil {
		return err
	}
	child, err := spawn.StartChild(s.worker(string(setup)))
	if err != nil {
		return err
	}
	defer child.Kill()
	w, load := worker{child, data}, loads[name]
	if _, err := w.period(o.warm, load...); err != nil {
		return err
	}
	var first, last figure
	for n := range o.periods {
		if last, err = w.period(o.period, load...); err != nil {
			return err
		}
		part := ""
		if first = cmp.Or(first, last); o.periods > 1 {
			part, last.ToFirst = fmt.Sprint(", period ", n+1), last.PerS/first.PerS
		}
		show(name, part, last)
	}
	documents := load[0]
	if o.beside == 0 || documents.Shape != shape.Document {
		return nil
	}
	documents.PerS = last.PerS / 2
	both, err := w.period(o.beside, smallOrders, documents)
	if err == nil {
		show("beside", "", both)
	}
	return err
}

// worker is the process of a side, with its data. Its children are Pawl's engine beside Python, or the server of another system.
type worker struct {
	*spawn.Child
	data *storage
}

// counters returns the totals so far, in the fields of a figure that are later divided by the number of runs.
func (w worker) counters() (f figure, err error) {
	f.WorkerCPU = float64(measure.CPUWithChildren(w.PID()).Microseconds())
	f.CPU = f.WorkerCPU
	for _, server := range w.data.servers {
		f.CPU += float64(measure.CPUWithChildren(server).Microseconds())
	}
	f.RunWAL, f.Size, err = w.data.usage()
	return f, err
}

// period runs some loads together.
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
	seconds := time.Since(begun).Seconds()
	after, err := w.counters()
	var runs, payload, slowest float64
	for i, took := range durations {
		slices.Sort(took)
		runs, payload, slowest = runs+float64(len(took)), payload+float64(len(took)*loads[i].Shape.Payload()), max(slowest, slices.Max(took))
	}
	wal := after.RunWAL - before.RunWAL
	f := figure{
		PerS: runs / seconds, P50: percentile(durations[0], 50), P99: percentile(durations[0], 99), Slowest: slowest,
		CPU: (after.CPU - before.CPU) / runs, WorkerCPU: (after.WorkerCPU - before.WorkerCPU) / runs,
		RunWAL: wal / runs, Size: after.Size / (1 << 20), Peak: memory.PeakMiBWithChildren(w.PID()),
	}
	if len(loads) > 1 {
		f.SecondP99 = percentile(durations[1], 99)
	}
	if loads[0].Shape.Payload() > shape.Empty.Payload() {
		f.WAL = wal / payload
	}
	return f, err
}

func percentile(sorted []float64, percent int) float64 { return sorted[len(sorted)*percent/100] }
