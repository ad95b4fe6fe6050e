package dispatch

import (
	"runtime"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// sweeper drops instances that have been idle for their type's IdleAfter, and
// the oldest idle ones of a type that has more than MaxLive, or too much memory (idleroom.go). It sleeps while nothing is
// idle or waits for a turn.
func (c *Worker) sweeper() {
	tick := time.Minute
	for _, k := range c.types {
		tick = min(tick, max(k.IdleAfter/4, 10*time.Millisecond))
		if k.BusyTimeout > 0 {
			tick = min(tick, max(k.BusyTimeout/8, 10*time.Millisecond))
		}
	}
	t := time.NewTicker(tick)
	defer t.Stop()
	for {
		select {
		case <-c.ended:
			c.sweepLeft() // the next incarnation does not know them
			return
		case <-c.sweep:
		case <-t.C:
		}
		c.coarse.Store(time.Now().UnixNano())
		c.sweepBusy()
		c.sweepLeft()
		for c.sweepSome() {
		}
		c.crowded.Store(false)
		if c.sweeperSleeps() {
			t.Stop()
		} else {
			t.Reset(tick)
		}
	}
}

// sweeperSleeps reports whether there is nothing to look after. Code that makes an actor
// idle, or a request wait, calls rouseSweeper.
func (c *Worker) sweeperSleeps() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.asleep = true
	for _, k := range c.types {
		if k.idle > 0 || len(k.waiting) > 0 {
			c.mu.asleep = false
		}
	}
	return c.mu.asleep
}

// rouseSweeper wakes the sweeper if it sleeps, and has the time read that it keeps.
// mu is held.
func (c *Worker) rouseSweeper() {
	if c.mu.asleep {
		c.mu.asleep = false
		c.coarse.Store(time.Now().UnixNano())
		c.wakeSweeper()
	}
}

func (c *Worker) wakeSweeper() {
	select {
	case c.sweep <- struct{}{}:
	default:
	}
}

// yieldToSweeper lets the sweeper continue if it has fallen behind. Goroutines that
// run one call after the other on themselves block nowhere: with many of them the
// sweeper would have a turn every few hundred milliseconds, and MaxLive be no limit.
func (c *Worker) yieldToSweeper() {
	if c.crowded.Load() {
		runtime.Gosched()
	}
}

// sweptAtOnce is how many instances go in one hold of the lock.
const sweptAtOnce = 256

// sweepSome deactivates a batch, so that the lock is held for short. It
// reports whether there is more to do.
func (c *Worker) sweepSome() bool {
	c.mu.Lock()
	var halved *hosted // else each further run of a workflow would wake the sweeper, and cost a message
	shrinks := c.typeToShrink()
	gone, instances := c.takeIdle(sweptAtOnce, func(k *hosted, a *actor) bool {
		if k == shrinks && k.idleRoom.used > k.idleRoom.cleared() {
			return true
		}
		surplus := k.MaxLive > 0 && k.idle > k.MaxLive
		if surplus && k.Stateless {
			halved = k
		}
		return surplus || k == halved && k.idle > k.MaxLive/2 || c.coarse.Load()-a.used > int64(k.IdleAfter)
	})
	c.mu.retiring = gone
	c.mu.Unlock()
	for _, old := range instances {
		c.deactivate(old)
	}
	c.release(gone)
	return len(gone) == sweptAtOnce || shrinks != nil && len(gone) > 0
}

// release ends the placement of deactivated actors for which no request has come meanwhile.
// A request that comes now begins after the release. If it ended before, the engine would
// accept the release, and this worker would keep an instance of an actor that may move.
func (c *Worker) release(gone []*actor) {
	var ids []engine.Actor
	c.mu.Lock()
	c.mu.retiring = nil
	for _, a := range gone {
		if id := a.Actor(); c.mu.actors.Get(id) == nil {
			ids = append(ids, id)
			c.mu.releasing[id] = !mutant.Is(mutant.ReleaseLate)
		}
	}
	c.mu.Unlock()
	c.session.Release(ids...)
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.mu.releasing)
	for _, id := range ids {
		if a := c.mu.actors.Get(id); a != nil {
			c.schedule(a)
		}
	}
}

// takeIdle takes up to n idle actors out of the table, oldest first, and retires their instances. mu is held.
func (c *Worker) takeIdle(n int, ripe func(*hosted, *actor) bool) (gone []*actor, instances []outOfUse) {
	for _, k := range c.types {
		for a := k.oldest; a != nil && len(gone) < n && ripe(k, a); a = k.oldest {
			k.removeIdle(a)
			c.removeActor(a)
			gone, instances = append(gone, a), append(instances, c.retire(a))
		}
	}
	return gone, instances
}

// Live lists the ids of a type's actors that are in memory here, in byte order.
func (c *Worker) Live(typ string) (ids []string) {
	c = c.newest.Load()
	c.mu.Lock()
	for a := range c.mu.actors.All {
		if a.typ.Name == typ && a.inst != nil {
			ids = append(ids, a.id)
		}
	}
	c.mu.Unlock()
	slices.Sort(ids)
	return ids
}
