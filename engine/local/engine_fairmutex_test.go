package local

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
)

// longestHold makes a long act while a goroutine seems to wait, and returns the most entries of one of its holds.
// The mutex is held.
func longestHold(e *Engine, entries int) int {
	e.mu.sofar.seen = 0
	e.mu.waiting.Add(1)
	defer e.mu.waiting.Add(-1)
	for range entries {
		e.rest()
	}
	return e.mu.sofar.seen
}

// yieldToACrowd calls yield until other goroutines have made many holds during one call. The mutex is held.
func yieldToACrowd(g *guarded, yield func()) {
	var crowd sync.WaitGroup
	var over atomic.Bool
	for range 4 {
		crowd.Go(func() {
			for !over.Load() {
				g.fairMutex.Lock()
				if !over.Load() {
					g.count()
				}
				g.fairMutex.Unlock()
			}
		})
	}
	for yield(); !g.busy; yield() {
	}
	over.Store(true)
	g.fairMutex.Unlock()
	crowd.Wait()
	g.fairMutex.Lock()
}

// A long act shortens its holds for a goroutine that waits, unless it has just found the engine busy.
func TestHoldsGiveWay(t *testing.T) {
	e := &Engine{}
	e.mu.f = &flow{}
	e.mu.Lock()
	for range perHold {
		e.rest()
	}
	if got := e.mu.sofar.seen; got != perHold/2 {
		t.Errorf("without a waiter, the longest hold has looked at %d entries", got)
	}
	e.mu.yield()
	if got := longestHold(e, perHold); got != leastPerHold {
		t.Errorf("with a waiter, the longest hold has looked at %d entries", got)
	}
	yieldToACrowd(&e.mu, e.mu.yield)
	if got := longestHold(e, perHold); got != perHold/2 {
		t.Errorf("in a busy engine, the longest hold has looked at %d entries", got)
	}
	yieldToACrowd(&e.mu, e.mu.yield)
	e.mu.Unlock()
	e.mu.Lock()
	if got := longestHold(e, perHold); got != leastPerHold {
		t.Errorf("after another act has found the engine busy, the longest hold has looked at %d entries", got)
	}
}

// giveWay yields to every waiter, but skips the next perHold yields after one that has found the engine busy.
func TestBusyEngineIsGivenWayLess(t *testing.T) {
	g := &guarded{f: &flow{}}
	yields := func(calls int) int {
		before := g.sofar.n
		for range calls {
			g.giveWay()
		}
		return g.sofar.n - before
	}
	g.Lock()
	if got := yields(10); got != 0 {
		t.Errorf("without a waiter, %d of 10 calls have yielded", got)
	}
	yieldToACrowd(g, g.giveWay)
	g.waiting.Add(1)
	if got := yields(perHold); got != 0 {
		t.Errorf("in a busy engine, %d of %d calls have yielded", got, perHold)
	}
	if got := yields(10); got != 10 {
		t.Errorf("with one waiter, %d of 10 calls have yielded", got)
	}
}

// relock does not pass a claim: it waits, and removes the claim if its goroutine does not come.
func TestRelockWaitsForTheClaimant(t *testing.T) {
	var m fairMutex
	m.claimed.Store(true)
	if m.relock(); m.claimed.Load() {
		t.Error("the mutex is locked while another goroutine has claimed it")
	}
}

func TestFairMutexExcludes(t *testing.T) {
	for _, goroutines := range []int{2, 3, 8} {
		var m fairMutex
		var all sync.WaitGroup
		const each = 5000
		sum := 0
		for range goroutines {
			all.Go(func() {
				for i := range each {
					m.Lock()
					if sum++; i%16 == 0 {
						m.Unlock()
						m.relock()
					}
					if i%500 == 0 {
						runtime.Gosched() // a long hold
					}
					m.Unlock()
				}
			})
		}
		if all.Wait(); sum != goroutines*each || m.waiting.Load() != 0 || m.claimed.Load() {
			t.Errorf("%d goroutines have made %d holds; %d still wait, claimed: %v", goroutines, sum, m.waiting.Load(), m.claimed.Load())
		}
	}
}

// A parked goroutine is woken on the processor of the holder. A holder keeps that processor for the holds
// of one call, and then yields it.
func TestHolderYieldsToAParkedGoroutine(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	as := map[int]int{} // tries by the number of holds before the parked goroutine had its turn
	for range 100 {
		var m fairMutex
		var waiter sync.WaitGroup
		holds := 0
		m.Lock()
		waiter.Go(func() {
			m.Lock()
			defer m.Unlock()
			as[holds]++
		})
		for m.parked.Load() == 0 {
			runtime.Gosched()
		}
		for holds = 1; holds < 100; holds++ {
			m.Unlock()
			m.Lock()
		}
		m.Unlock()
		waiter.Wait()
	}
	if as[mostPassed] < 50 { // Go's scheduler varies
		t.Errorf("tries by holds: %v, want most with %d", as, mostPassed)
	}
}
