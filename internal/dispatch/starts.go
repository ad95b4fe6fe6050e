package dispatch

import (
	"context"
	"sync"

	"github.com/pawl-go/pawl/engine"
)

// startsAtOnce bounds the starts of runs that a component has sent to a server, and that the server has not acknowledged yet.
const startsAtOnce = 64

// startsUnderWay has a channel for each shard, with an element for each start that the component is sending there.
type startsUnderWay struct {
	once    sync.Once
	byShard []chan struct{}
}

// sendInTurn is sendOutside for one request. The start of a run waits while startsAtOnce others are under way, since the records of
// open runs share the connection with these starts. When ctx ends, the session decides as it does for any request.
func (c *Component) sendInTurn(ctx context.Context, r *engine.Request, e *engine.Effects) (engine.Position, error) {
	if c.resuming == nil || !r.IsRun() { // an engine in this process lets starts take turns itself
		return c.sendOutside(ctx, e)
	}
	s := &c.starts
	s.once.Do(func() {
		for range max(1, len(c.shards)) {
			s.byShard = append(s.byShard, make(chan struct{}, startsAtOnce))
		}
	})
	underWay := s.byShard[r.Actor.Shard(len(s.byShard))]
	select {
	case underWay <- struct{}{}:
		defer func() { <-underWay }()
	case <-ctx.Done():
	case <-c.ended:
	}
	return c.sendOutside(ctx, e)
}
