package queue

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestSpinningLearns(t *testing.T) {
	var s spinning
	for range 20 {
		s.learn(spinMost)
	}
	if s != spinning(spinMost) {
		t.Errorf("hot for long: %s", time.Duration(s))
	}
	for range 20 {
		s.learn(spinMost + 1)
	}
	if s != spinning(spinLeast) {
		t.Errorf("cold for long: %s", time.Duration(s))
	}
}

// tailCold waits for entries in a process of its own, says when it is about to,
// and at the end how much processor time it took.
func tailCold(t *Tailer, n int) error {
	for range n {
		fmt.Fprintln(os.Stdout, "waiting")
		_, p, err := t.Next(context.Background())
		if err != nil {
			return err
		}
		fmt.Fprintln(os.Stdout, string(p))
	}
	fmt.Fprintln(os.Stdout, system.CPU().Milliseconds())
	return nil
}

// TestATailerOfAnotherProcessIsWoken from its cold sleep by the appender, in the
// middle of a cycle, behind a roll, and each time the appender has paused.
func TestATailerOfAnotherProcessIsWoken(t *testing.T) {
	dir := t.TempDir()
	q := mustOpen(t, dir, small())
	const n = 3
	reader := rig.Again(t, "cold", dir, strconv.Itoa(n))
	for k := range n {
		reader.Says("waiting")
		if k == 1 {
			if err := q.Roll(); err != nil {
				t.Fatal(err)
			}
		}
		q.watches() // whether the child is cold by then or not: it must hear of the entry
		mustAppend(t, q, fmt.Sprint("entry ", k))
		reader.Says(fmt.Sprint("entry ", k))
	}
	if ms, err := strconv.Atoi(reader.Line()); err != nil || ms > 1000 {
		t.Errorf("the child took %d ms of processor time, %v", ms, err)
	}
}

// watches spins until the appender, which has paused, watches for the next entry.
func (q *Queue) watches() {
	for q.waiting.n.Load() == 0 {
		runtime.Gosched()
	}
}

// now is the clock that all processes of this machine share.
func now() int64 {
	return time.Now().UnixNano() //nolint:forbidigo // it is what is measured
}

// latencyTail measures the way of entries to a tailer in another process: it reads the
// sender's clock from each and prints the median and the 99th percentile.
func latencyTail(t *Tailer, n int) error {
	fmt.Fprintln(os.Stdout, "ready")
	took := make([]int64, 0, n)
	for range n {
		_, p, err := t.Next(context.Background())
		if err != nil {
			return err
		}
		took = append(took, now()-int64(binary.LittleEndian.Uint64(p)))
	}
	slices.Sort(took)
	fmt.Fprintln(os.Stdout, took[n/2], took[n*99/100])
	return nil
}

// BenchmarkAcrossProcesses sends an entry every 20 microseconds to a tailer in
// another process. It needs two quiet cores.
func BenchmarkAcrossProcesses(b *testing.B) {
	dir := b.TempDir()
	q := mustOpen(b, dir, Config{Logger: quiet(), Durability: Process})
	reader := rig.Again(b, "latency", dir, strconv.Itoa(b.N))
	reader.Says("ready")
	p := make([]byte, 128)
	for range b.N {
		for until := now() + 20_000; now() < until; {
		}
		binary.LittleEndian.PutUint64(p, uint64(now()))
		if _, err := q.Append(p); err != nil {
			b.Fatal(err)
		}
	}
	var p50, p99 float64
	if _, err := fmt.Sscan(reader.Line(), &p50, &p99); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(p50, "p50-ns")
	b.ReportMetric(p99, "p99-ns")
}
