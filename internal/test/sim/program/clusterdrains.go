package program

import (
	"time"

	"github.com/pawl-go/pawl/internal/engine/keeper"
)

// RollKeeper is a Roll of a component in the keeper's process. That process may hand the engine over while its methods run on.
const RollKeeper Trouble = "roll keeper"

// roll replaces the component of a slot by a process that is no candidate.
func (c *cluster) roll(old *component) {
	if old == nil || old.drains.Swap(true) {
		return
	}
	joined := make(chan *component, 1)
	c.startComponent(old.slot, joined)
	select {
	case <-joined:
		c.drain(old)
	case <-c.life.Done():
	}
}

// drain ends the process of a component as SIGTERM does.
func (c *cluster) drain(x *component) {
	failures := c.failuresSoFar()
	x.closesLate = c.draw(3) > 0
	isCalm := func() bool { return c.busy.Load() == 1 && c.failuresSoFar() == failures && c.w.p.Shards <= 1 }
	if err := c.w.drainWatched(x, isCalm); err != nil {
		c.w.cutOffInCluster()
	}
	if x.process.role == keeper.Yes && isCalm() && !x.gone.Load() && x.Session().Number() != x.session {
		c.w.fail("a drain: %s has lost its session when its process handed the engine over", x.name)
	}
	c.w.isGone(x)
	_ = x.Close(c.life) // it fails if the process dies meanwhile
	x.process.end()
}

func (c *cluster) failuresSoFar() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.w.res.Failures
}

// rollKeeper moves the component of a slot into the process of a keeper, lets it work there for a moment, and replaces it again.
func (c *cluster) rollKeeper(k *process) {
	old, eng := c.w.living(c.draw(len(c.w.p.Components))), k.joined.Load()
	if old == nil || old.drains.Load() || eng == nil || k.hosts.Swap(true) {
		return
	}
	guest, err := c.w.life.joinAt(k.life, *eng, old.slot, k)
	if err != nil { // the keeper has failed meanwhile
		return
	}
	c.owned.Go(func() {
		<-k.life.Done()
		c.w.isGone(guest)
		_ = guest.Close(k.life)
	})
	if !old.drains.Swap(true) {
		c.drain(old)
	}
	c.sleep(time.Second)
	c.roll(guest)
	c.candidate()
}
