package program

import (
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader"
)

// RollLeader is a Roll of a worker in the leader's process. That process may hand the engine over while its methods run on.
const RollLeader Trouble = "roll keeper"

// roll replaces the worker of a slot by a process that is no candidate.
func (c *cluster) roll(old *worker) {
	if old == nil || old.drains.Swap(true) {
		return
	}
	joined := make(chan *worker, 1)
	c.startWorker(old.slot, joined)
	select {
	case <-joined:
		c.drain(old)
	case <-c.life.Done():
	}
}

// drain ends the process of a worker as SIGTERM does.
func (c *cluster) drain(x *worker) {
	failures := c.failuresSoFar()
	x.closesLate = c.draw(3) > 0
	isCalm := func() bool { return c.busy.Load() == 1 && c.failuresSoFar() == failures && c.w.p.Shards <= 1 }
	if err := c.w.drainWatched(x, isCalm); err != nil {
		c.w.cutOffInCluster()
	}
	if x.process.role == leader.Yes && isCalm() && !x.gone.Load() && x.Session().Number() != x.session {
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

// rollLeader moves the worker of a slot into the process of a leader, lets it work there for a moment, and replaces it again.
func (c *cluster) rollLeader(k *process) {
	old, eng := c.w.living(c.draw(len(c.w.p.Workers))), k.joined.Load()
	if old == nil || old.drains.Load() || eng == nil || k.hosts.Swap(true) {
		return
	}
	guest, err := c.w.life.joinAt(k.life, *eng, old.slot, k)
	if err != nil { // the leader has failed meanwhile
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
