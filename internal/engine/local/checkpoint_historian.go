package local

import (
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// historian moves the old cycles of a shared journal into the history, beside the checkpoints. A cycle takes seconds. If a checkpoint
// waited for that, the brake would hold up all writers meanwhile (decision 244).
type historian struct {
	busy   chan struct{} // one slot, filled while the history is written or trimmed. A goroutine that needs saver.busy too takes that first
	wake   chan struct{} // one slot: a checkpoint has ended
	marker atomic.Uint64 // no opening needs the cycles before that of this record
}

// mostLateCycles is the number of old cycles that a checkpoint leaves to the historian. It moves further ones itself, so that
// writers cannot outrun the history.
const mostLateCycles = 4

// exclude waits until nobody else changes the history, and admits nobody until its result is called.
func (h *historian) exclude() (end func()) {
	h.busy <- struct{}{}
	return func() { <-h.busy }
}

// leaveOld replaces dropOld in a background checkpoint: it hands the old cycles to the historian.
func (e *Engine) leaveOld(marker engine.Position) error {
	e.historian.marker.Store(uint64(marker))
	defer signal(e.historian.wake)
	cycles := e.oldCycles(marker)
	if len(cycles) <= mostLateCycles+1 {
		return nil
	}
	return e.releaseBefore(e.keepPast(cycles[:len(cycles)-mostLateCycles]))
}

// keepMovingOld is the historian. It runs until the engine is closed.
func (e *Engine) keepMovingOld() {
	for {
		select {
		case <-e.quit:
			return
		case <-e.historian.wake:
		}
		if err := e.moveOldest(); err != nil && !e.hurried() {
			e.again.Warn("local engine: old records stay in the journal for now", "dir", e.set.dir, "error", err)
		}
	}
}

// moveOldest drops one cycle, so that a checkpoint which has to help waits for no more than that.
func (e *Engine) moveOldest() error {
	defer e.trimPast()
	cycles := e.oldCycles(engine.Position(e.historian.marker.Load()))
	if cycles == nil {
		return nil
	}
	first := e.keepPast(cycles[:2])
	if first == cycles[0].Number { // the history is away, or the engine closes
		return nil
	}
	defer signal(e.historian.wake)
	defer e.saver.exclude()()
	return e.releaseBefore(first)
}
