package service

import (
	"math/rand/v2"
	"testing"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/memfs"
)

// onDisk returns a desk whose queues are on a simulated disk.
func onDisk(t *testing.T, disk *memfs.FS, out queue.Config) *desk {
	d := &desk{t: t, fs: disk, qs: map[string]*queue.Queue{}}
	out.FS, out.CycleBytes, out.Logger = disk, 256<<10, quiet()
	q, err := queue.Open("/out", out)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Close() })
	d.qs["out"] = q
	d.cfg = Config{Name: "pass", Inputs: []Input{{ID: 1, Queue: d.queue("in")}}, Output: Output{Queue: q}, Logger: quiet()}
	return d
}

func TestNamedLosesNoOutputInAPowerCut(t *testing.T) {
	for name, out := range map[string]queue.Config{"default": {}, "disk": {Durability: queue.Disk}, "process": {Durability: queue.Process}} {
		t.Run(name, func(t *testing.T) {
			disk := memfs.New()
			d := onDisk(t, disk, out)
			d.cfg.Start, d.cfg.Stateless = Named, true
			d.feed("in", 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)
			if err := d.queue("in").WaitDurable(t.Context(), d.queue("in").Last()); err != nil {
				t.Fatal(err)
			}
			d.mustRun(pass{})
			for cut := range uint64(20) {
				after := onDisk(t, disk.Crash(rand.New(rand.NewPCG(cut, 0))), out)
				after.cfg.Start, after.cfg.Stateless = Named, true
				after.mustRun(pass{})
				passed := map[Hop]bool{}
				for m, err := range Messages(after.queue("out"), 0) {
					if err != nil {
						t.Fatal(err)
					}
					passed[m.History[0]] = true
				}
				if len(passed) != 10 {
					t.Errorf("power cut %d: %d of 10 inputs have an output", cut, len(passed))
				}
			}
		})
	}
}

func TestTheOutputsOfAStepShareAFlush(t *testing.T) {
	disk := memfs.New()
	d := onDisk(t, disk, queue.Config{})
	d.feed("in", make([]int, 10*burst)...)
	before := disk.Syncs()
	if s := d.mustRun(pass{}); s.Stats().Sent != 10*burst {
		t.Fatalf("%+v", s.Stats())
	}
	if flushes := disk.Syncs() - before; flushes > burst {
		t.Errorf("%d flushes for %d messages", flushes, 10*burst)
	}
}

func TestNoOutputOutlastsAnInputOfAnotherProcess(t *testing.T) {
	for name, c := range map[string]struct {
		start  Start
		inputs int
	}{"default": {LastWritten, 10}, "named": {Named, 10}, "several cycles": {LastWritten, 3000}} {
		t.Run(name, func(t *testing.T) {
			disk := memfs.New()
			d := onDisk(t, disk, queue.Config{})
			reader, err := queue.OpenReader("/in", queue.Config{FS: disk, Logger: quiet()})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = reader.Close() })
			d.cfg.Inputs[0].Queue, d.cfg.Start, d.cfg.Stateless = reader, c.start, true
			d.feed("in", make([]int, c.inputs)...) // the appender does not flush them
			d.mustRun(pass{})
			for cut := range uint64(20) {
				after := onDisk(t, disk.Crash(rand.New(rand.NewPCG(cut, 0))), queue.Config{})
				if got, want := after.queue("in").Last(), reader.Last(); got != want {
					t.Errorf("power cut %d: the input ends at %s, and the outputs reach to %s", cut, got, want)
				}
			}
		})
	}
}
