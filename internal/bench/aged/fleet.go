package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/bench/internal/peer"
	"github.com/pawl-go/pawl/internal/bench/internal/worker"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// program returns the command of a worker on the database with a URL.
type program = peer.Program

// fleet is the workers of one system on one database. Each worker hosts the workflow, and has clients.
type fleet []*spawn.Child

// startFleet starts n workers. Each worker has completed one order before the next one starts.
func startFleet(p program, url string, n int) (f fleet, err error) {
	for range n {
		w, err := spawn.StartChild(p(url))
		if err == nil {
			f = append(f, w)
			_, err = fleet{w}.do(worker.Task{Clients: 1, Orders: 1})
		}
		if err != nil {
			f.stop()
			return nil, err
		}
	}
	return f, nil
}

// stop lets the workers leave. The first worker is the leader, and leaves last.
func (f fleet) stop() {
	for _, w := range slices.Backward(f) {
		_ = w.In.Close() // the worker may have ended
		_ = w.Wait()     // it has printed its error
	}
}

// do gives each worker the task, and returns the durations of all orders in microseconds.
func (f fleet) do(t worker.Task) (took []float64, err error) {
	for _, w := range f {
		if err := json.NewEncoder(w.In).Encode(t); err != nil {
			return nil, fmt.Errorf("send a task to a worker: %w", err)
		}
	}
	for _, w := range f {
		var own []float64
		line, _ := w.Next()
		if err := json.Unmarshal([]byte(line), &own); err != nil {
			return nil, fmt.Errorf("a worker has failed: %w", err)
		}
		took = append(took, own...)
	}
	return took, nil
}

// load divides the clients among the workers. A lone client spends an equal part of the time in each worker,
// since only one of Pawl's workers is the leader.
func (f fleet) load(clients int, d time.Duration) (took []float64, err error) {
	if clients > 1 {
		return f.do(worker.Task{Clients: clients / len(f), Seconds: d.Seconds()})
	}
	for _, w := range f {
		own, err := fleet{w}.do(worker.Task{Clients: 1, Seconds: d.Seconds() / float64(len(f))})
		if err != nil {
			return nil, err
		}
		took = append(took, own...)
	}
	return took, nil
}

// cpu returns the processor time of the workers with their children, and of the server.
func (f fleet) cpu(s *server) time.Duration {
	sum := measure.CPUWithChildren(s.pid)
	for _, w := range f {
		sum += measure.CPUWithChildren(w.PID())
	}
	return sum
}

// leaderCPU returns the processor time of the first worker, which is Pawl's leader. It includes a quarter of the runs and clients.
func (f fleet) leaderCPU() time.Duration { return measure.CPUWithChildren(f[0].PID()) }

// settle waits until the fleet and the server use less than a fifth of a processor, or the limit is over. So the
// compaction or the vacuum that one side has caused counts in its processor time, and does not slow the next side.
func (f fleet) settle(ctx context.Context, s *server, limit time.Duration) {
	const sample = 200 * time.Millisecond
	for end := time.Now().Add(limit); ctx.Err() == nil && time.Now().Before(end); {
		before := f.cpu(s)
		time.Sleep(sample)
		if f.cpu(s)-before < sample/5 {
			return
		}
	}
}

func (f fleet) side(name string, s *server, clients int, d time.Duration) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) {
		cpu, leader, begun := f.cpu(s), f.leaderCPU(), time.Now()
		took, err := f.load(clients, d)
		if err != nil {
			return rounds.Figure{}, err
		}
		placed := int64(len(took))
		rate := float64(placed) / time.Since(begun).Seconds()
		f.settle(ctx, s, 2*d)
		each := func(d time.Duration) float64 { return float64(d.Microseconds()) / float64(placed) }
		slices.Sort(took)
		figure := rounds.Figure{Ops: placed, OpsPerS: rate, P50: took[placed/2], P99: took[placed*99/100], CPUPerOp: each(f.cpu(s) - cpu)}
		if name != peerName {
			figure.CPUParts = map[string]float64{"keeper": each(f.leaderCPU() - leader)}
		}
		return figure, nil
	}}
}
