package local

import (
	"cmp"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// These are the sizes of an engine with the full budget of package memory.
const (
	ownCache, sharedCache = 8 << 20, 96 << 20 // are the defaults of the parameter cache
	// ownCheckpoint and sharedCheckpoint are the defaults of the parameter checkpoint. An opening reads 32 MiB in about a quarter of a second.
	// A shared engine saves more often, since all callers wait while the next leader reads the journal.
	ownCheckpoint, sharedCheckpoint = 32 << 20, 8 << 20

	writeBuffer = 4 << 20
	mostPages   = 32 << 20 // bounds the part of a shared engine's cache that holds whole pages of files

	// unsavedCheckpoints limits the changes that wait in memory while the shelf is away: 1 GiB of journal by default.
	unsavedCheckpoints = 128
	// leastUnsavedCheckpoints is that limit in a process with little memory. The brake stops writers well below it.
	leastUnsavedCheckpoints = 10
)

// budgetOf returns the budget of an engine that is about to open.
func budgetOf(o engine.Options) memory.Budget { return memory.Current().WithNext(o.Shard.Count) }

// standardPendingBytes is the default of Options.PendingBytes. A leader needs more than twice the size
// of the arguments, so they get a quarter of the heap at most.
func standardPendingBytes(b memory.Budget) int { return int(max(1, min(256<<20, b.Heap()/4))) }

// ownCheckpointFor returns the default of the parameter checkpoint on a directory. Under a limit, the changes that the brake
// allows take at most a tenth of the heap, as those of a shared engine do.
func ownCheckpointFor(b memory.Budget) int64 {
	return min(max(b.Heap()/48, int64(b.Scale(sharedCheckpoint))), ownCheckpoint)
}

// runsOf returns Disk.RoomForRuns for a process.
func runsOf(b memory.Budget) func() int64 {
	if !b.IsLimited() {
		return nil
	}
	return func() int64 { return memory.Current().Runs() }
}

// roomForRuns returns flow.Residents.Room. Changes that checkpoints have yet to save take from that room, so no runs begin while checkpoints lag.
func (e *Engine) roomForRuns() func() int64 {
	room, b := e.set.disk.RoomForRuns, e.set.brake
	if room == nil || b == nil {
		return room
	}
	return func() int64 { return room() - max(0, b.unsaved.Load()-b.threshold/2) }
}

// mostRequests returns flow.Residents.MostRequests. It is above the number from which long lines go to disk, so one actor never fills the flow.
func (s *settings) mostRequests() int {
	if !s.budget.IsLimited() || s.disk.Steady {
		return 0
	}
	return max(s.budget.Requests(), 2*min(s.inMemory, math.MaxInt32/2))
}

// lastOwnWrite is brake.written on a directory. Waiting does not help while checkpoints fail.
func (e *Engine) lastOwnWrite() time.Time {
	if e.saver.isFailing.Load() {
		return time.Time{}
	}
	return time.Now()
}

// sharedSizes divides the parameter cache between the blocks of the store and the pages of package shelffs. A small
// cache gets a small write buffer, since Pebble caches blocks in the room that its buffers leave unused.
func (s *settings) sharedSizes() (blocks, pages, buffer int64) {
	all := cmp.Or(s.cacheBytes, int64(s.budget.Scale(sharedCache)))
	pages = min(all/3, mostPages)
	return all - pages, pages, min(max(all/24, 64<<10), writeBuffer)
}

// brakeUnit is the size of a checkpoint from which the limits on unsaved changes follow.
func (s *settings) brakeUnit() int64 { return max(s.checkpointBytes, 128<<10) }

// mostUnsaved returns settings.unsavedBytes for a shared engine.
func (s *settings) mostUnsaved() int64 {
	return min(max(s.budget.Heap()/6, leastUnsavedCheckpoints*s.brakeUnit()), unsavedCheckpoints*s.brakeUnit())
}

// joinBudget takes the engine's share of the memory, until the result is called. An engine in a simulation takes none, so that other tests do not change its course.
func (e *Engine) joinBudget() (leave func()) {
	s := e.set
	if s.disk.Steady {
		return func() {}
	}
	left := memory.Join()
	if s.shared == nil && s.budget.IsLimited() {
		s.brake = newBrake(max(s.checkpointBytes, ownCheckpointFor(s.budget)), s.budget, longestOwnBrake, e.lastOwnWrite)
	}
	if s.watchBlocks == nil {
		return left
	}
	e.blocks = store.NewBlockCache(s.disk.Cache, writeBuffers*s.disk.Buffer, func() float64 {
		if s.cacheBytes > 0 {
			return 1
		}
		return float64(memory.Current().Bytes()) / float64(s.budget.Bytes()) // falls when further engines open
	})
	s.watchBlocks(e.blocks.Missed)
	return func() {
		left()
		e.blocks.Close()
	}
}
