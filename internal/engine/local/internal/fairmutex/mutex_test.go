package fairmutex

import (
	"runtime"
	"sync"
	"testing"
)

// relock does not pass a claim: it waits, and removes the claim if its goroutine does not come.
func TestRelockWaitsForTheClaimant(t *testing.T) {
	var m Mutex
	m.claimed.Store(true)
	if m.Relock(); m.claimed.Load() {
		t.Error("the mutex is locked while another goroutine has claimed it")
	}
}

func TestFairMutexExcludes(t *testing.T) {
	for _, goroutines := range []int{2, 3, 8} {
		var m Mutex
		var all sync.WaitGroup
		const each = 5000
		sum := 0
		for range goroutines {
			all.Go(func() {
				for i := range each {
					m.Lock()
					if sum++; i%16 == 0 {
						m.Unlock()
						m.Relock()
					}
					if i%500 == 0 {
						runtime.Gosched() // a long hold
					}
					m.Unlock()
				}
			})
		}
		if all.Wait(); sum != goroutines*each || m.Waiting.Load() != 0 || m.claimed.Load() {
			t.Errorf("%d goroutines have made %d holds; %d still wait, claimed: %v", goroutines, sum, m.Waiting.Load(), m.claimed.Load())
		}
	}
}

// A parked goroutine is woken on the processor of the holder. A holder keeps that processor for the holds
// of one call, and then yields it.
func TestHolderYieldsToAParkedGoroutine(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	as := map[int]int{} // tries by the number of holds before the parked goroutine had its turn
	for range 100 {
		var m Mutex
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
