package dispatch

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// The engine asks a draining worker for each busy actor that another worker can host (Move). A quiet actor is given back at once
// (giveback.go). A halted attempt rests first, and its step continues elsewhere with its recorded results. An attempt stays if the next one
// would repeat something, or if its actor is re-entered. See decision 233.

// beginMoves starts the goroutine that ends halted attempts. It outlasts Drain, since a program may close much later. mu is held.
func (c *Worker) beginMoves() {
	for a := range c.mu.actors.All {
		if a.misplaced {
			c.mu.moving = append(c.mu.moving, a)
		}
	}
	mayMove := make(chan struct{}, 1)
	mayMove <- struct{}{}
	c.mu.mayMove = mayMove
	if c.mu.stopped {
		return
	}
	c.wg.Go(func() {
		for {
			select {
			case <-mayMove:
			case <-c.ended:
				return
			}
			began := time.Now()
			for _, attempt := range c.restHalted() {
				attempt.seat.close()
			}
			time.Sleep(time.Since(began)) // as in Drain
		}
	})
}

// restHalted lets the halted attempts on misplaced actors rest, and returns them.
func (c *Worker) restHalted() (resting []*Attempt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.moving = slices.DeleteFunc(c.mu.moving, func(a *actor) bool {
		if !a.misplaced || a.leaving || c.mu.stopped {
			return true
		}
		for e := range a.box.line.Held {
			attempt := e.inv.Load()
			isHalted := c.halted(e) || mutant.Is(mutant.DrainCutsAttempt) && attempt != nil && attempt.progress.Load() != nil
			if !e.claimed() || !isHalted || !attempt.mayLeaveHalted() || mutant.Is(mutant.DrainKeepsHalted) {
				continue
			}
			g := attempt.progress.Load()
			g.rests, g.movesInDrain = true, true
			attempt.close(errRests)
			attempt.endJoin()
			resting = append(resting, attempt)
		}
		return false
	})
	return resting
}

// mayLeaveHalted reports whether a halted attempt may end before its worker does. The open calls of a run continue, and its next attempt waits
// for them. Those of a method keep it here, since they may call back and expect its unrecorded writes. Worker.mu is held.
func (attempt *Attempt) mayLeaveHalted() bool {
	e, g := attempt.e, attempt.progress.Load()
	if attempt.over.Load() || attempt.repeats.Load() || e.under != nil || g.awaitsLost {
		return false
	}
	if attempt.run == nil {
		return attempt.quiet()
	}
	return !attempt.run.returned || attempt.joining != nil
}

// isMovedByDrain reports whether restHalted has ended the attempt.
func (attempt *Attempt) isMovedByDrain() bool {
	g := attempt.progress.Load()
	if g == nil || !attempt.over.Load() {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	return g.movesInDrain
}

// doneOfRun returns Done for the attempt of a run, which a drain may end while it waits for a call, and otherwise nil. The attempt may be nil.
func (attempt *Attempt) doneOfRun() <-chan struct{} {
	if attempt == nil || attempt.run == nil {
		return nil
	}
	return attempt.Done()
}

// leaveCallsBehind keeps the entry of a resting attempt from beginning or ending before its open calls have ended. Worker.mu is held.
func (attempt *Attempt) leaveCallsBehind() {
	if attempt.out.Load() > 0 {
		attempt.progress.Load().hasLeftCalls = true
		attempt.e.await++
	}
}

// lastCallReturned undoes leaveCallsBehind. Worker.mu is held.
func (attempt *Attempt) lastCallReturned() {
	g, e := attempt.progress.Load(), attempt.e
	if g == nil || !g.hasLeftCalls {
		return
	}
	g.hasLeftCalls = false
	if e.await--; e.await == 0 {
		attempt.c.schedule(e.actor)
		attempt.c.refuseIfOverruled(e)
	}
}
