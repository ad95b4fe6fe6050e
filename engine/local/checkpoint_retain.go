package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/queue"
)

// dropOld lets go of the cycles of the journal that no opening needs and that
// are past their retention. The age of a cycle counts from its end: the next one may have been
// created long before that.
func (e *Engine) dropOld(marker engine.Position) error {
	if e.seedsHosts() {
		return nil
	}
	defer e.trimPast()
	cycles := e.log.Cycles()
	now := e.set.Now()
	var kept int64
	keep := min(e.earlier.Oldest(marker), e.firstWithKeys(cycles, now))
	for i, c := range slices.Backward(cycles) {
		kept += c.Bytes
		if !c.Sealed || c.Number >= keep {
			continue
		}
		age := now.Sub(c.Ended)
		if age <= e.set.keys && e.set.keys > 0 {
			continue
		}
		if kept > e.set.retainBytes || age > e.set.retain {
			first := e.keepPast(cycles[:i+2])
			e.done.Release(first)
			return e.log.ReleaseBefore(queue.NewIndex(first, 0))
		}
	}
	return nil
}

// firstWithKeys returns the number of the first cycle that the default of retain_bytes must not
// remove, since it has a key whose time is not over; that of the last cycle if there is none.
func (e *Engine) firstWithKeys(cycles []queue.CycleInfo, now time.Time) uint32 {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	f.KeyedCycles = slices.DeleteFunc(f.KeyedCycles, func(n uint32) bool { return n < cycles[0].Number })
	for _, c := range cycles {
		if _, has := slices.BinarySearch(f.KeyedCycles, c.Number); has && !e.set.bytesBoundKeys && now.Sub(c.Ended) <= e.set.retain {
			return c.Number
		}
	}
	return cycles[len(cycles)-1].Number
}

// hurried reports whether the engine is being closed.
func (e *Engine) hurried() bool { return e.lease.patience.Err() != nil }
