package queue

import (
	"context"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/queue/memfs"
)

// The next cycle is prepared while the flush of the previous one hangs.
func TestSealingDoesNotHoldUpTheHelper(t *testing.T) {
	hanging, goOn := make(chan struct{}), make(chan struct{})
	var once sync.Once
	q := mustOpen(t, "q", Config{CycleBytes: 32 << 10, Logger: quiet(), Durability: Process, FlushEvery: time.Hour, FS: steppedFS{memfs.New(), func(change string) {
		if change == "flush" || change == "truncate" { // the former only if files are mapped
			once.Do(func() { close(hanging) })
			<-goOn
		}
	}}})
	defer close(goOn)
	for mustAppend(t, q, strings.Repeat("x", 1000)).Cycle() == 1 {
	}
	<-hanging
	for range 24 { // more than half of the cycle
		mustAppend(t, q, strings.Repeat("x", 1000))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for prepared := false; !prepared; runtime.Gosched() {
		if ctx.Err() != nil {
			t.Fatal("the next cycle is not prepared")
		}
		q.w.Lock()
		prepared = q.w.next != nil
		q.w.Unlock()
	}
}

func TestLargeFlushesAreMadeInSteps(t *testing.T) {
	var flushes atomic.Int32
	base := memfs.New()
	cfg := Config{CycleBytes: 8 * flushStep, Logger: quiet(), Durability: Process, FlushEvery: time.Hour, FS: steppedFS{base, func(change string) {
		if change == "flush" {
			flushes.Add(1)
		}
	}}}
	q := mustOpen(t, "q", cfg)
	for range 10 {
		mustAppend(t, q, strings.Repeat("x", flushStep/4+1))
	}
	if err := q.WaitDurable(t.Context(), q.Last()); err != nil {
		t.Fatal(err)
	}
	if n := flushes.Load(); n != 3 && q.w.seg.mu.m != nil {
		t.Errorf("%d flushes, want 3", n)
	}
	if is, _ := all(t, mustOpen(t, "q", cfg1(cfg, base.Crash(rand.New(rand.NewPCG(1, 2))))), 0); len(is) != 10 {
		t.Errorf("%d entries after a power cut, want 10", len(is))
	}
}
