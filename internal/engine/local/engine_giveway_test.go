package local

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// longestHold makes a long act while a goroutine seems to wait, and returns the most entries of one of its holds.
// The mutex is held.
func longestHold(e *Engine, entries int) int {
	e.mu.sofar.seen = 0
	e.mu.Waiting.Add(1)
	defer e.mu.Waiting.Add(-1)
	for range entries {
		e.shareMutex()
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
				g.Mutex.Lock()
				if !over.Load() {
					g.count()
				}
				g.Mutex.Unlock()
			}
		})
	}
	for yield(); !g.busy; yield() {
	}
	over.Store(true)
	g.Mutex.Unlock()
	crowd.Wait()
	g.Mutex.Lock()
}

// A long act shortens its holds for a goroutine that waits, unless it has just found the engine busy.
func TestHoldsGiveWay(t *testing.T) {
	e := &Engine{}
	e.mu.flow = &flow.Flow{}
	e.mu.Lock()
	for range flow.PerHold {
		e.shareMutex()
	}
	if got := e.mu.sofar.seen; got != flow.PerHold/2 {
		t.Errorf("without a waiter, the longest hold has looked at %d entries", got)
	}
	e.mu.yield()
	if got := longestHold(e, flow.PerHold); got != flow.LeastPerHold {
		t.Errorf("with a waiter, the longest hold has looked at %d entries", got)
	}
	yieldToACrowd(&e.mu, e.mu.yield)
	if got := longestHold(e, flow.PerHold); got != flow.PerHold/2 {
		t.Errorf("in a busy engine, the longest hold has looked at %d entries", got)
	}
	yieldToACrowd(&e.mu, e.mu.yield)
	e.mu.Unlock()
	e.mu.Lock()
	if got := longestHold(e, flow.PerHold); got != flow.LeastPerHold {
		t.Errorf("after another act has found the engine busy, the longest hold has looked at %d entries", got)
	}
}

// giveWay yields to every waiter, but skips the next PerHold yields after one that has found the engine busy.
func TestBusyEngineIsGivenWayLess(t *testing.T) {
	g := &guarded{flow: &flow.Flow{}}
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
	g.Waiting.Add(1)
	if got := yields(flow.PerHold); got != 0 {
		t.Errorf("in a busy engine, %d of %d calls have yielded", got, flow.PerHold)
	}
	if got := yields(10); got != 10 {
		t.Errorf("with one waiter, %d of 10 calls have yielded", got)
	}
}
