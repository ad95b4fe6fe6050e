package remote

import (
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A worker has to load the state of an actor that has just been placed on it. That is a round trip, whose reply waits for
// a commit. So the agent reads the state while the delivery waits for its own commit, and sends both together
// (engine.Delivery.State). The delivery never waits for the read: without a state the worker loads it as usual.

const (
	mostPreloads   = 256      // reads that wait; further deliveries leave without a state
	preloadedBytes = 16 << 10 // of a state that is sent along
)

// preloads holds the deliveries whose states are to be read.
type preloads struct {
	waiting chan preload
	changes atomic.Uint64 // counts the calls of Handler.Forget, which follow each change of a state from outside
}

type preload struct {
	delivery *wire.Delivered
	after    engine.Position // the record for which the delivery waits
	changes  uint64          // at the time of the delivery
}

// wantsState reports whether somebody waits for a request whose actor is not in the worker's memory. A workflow has no state.
func wantsState(d *engine.Delivery) bool {
	return d.Placed && d.Request.Kind != engine.KindTell && d.Request.Method != engine.WorkflowMethod
}

// add asks for the state of a delivery. It does not block. The engine's mutex is held.
func (p *preloads) add(m *wire.Delivered, after engine.Position) {
	select {
	case p.waiting <- preload{m, after, p.changes.Load()}:
	default:
	}
}

// preload reads the states until the session ends.
func (a *agent) preload() {
	for {
		select {
		case p := <-a.preloads.waiting:
			if a.session.Committed(p.after) { // the delivery has left, or is about to
				continue
			}
			fields, err := a.session.Load(a.ctx, p.delivery.Request.Actor)
			// A later change is not committed when the delivery leaves, so the worker must not see it.
			unchanged := a.preloads.changes.Load() == p.changes
			if err == nil && unchanged && sizeOf(fields) <= preloadedBytes {
				p.delivery.Preloaded.Store(&engine.State{Fields: fields})
			}
		case <-a.ctx.Done():
			return
		}
	}
}

func sizeOf(fields []engine.Field) (n int) {
	for i := range fields {
		n += len(fields[i].Field) + len(fields[i].Value)
	}
	return n
}
