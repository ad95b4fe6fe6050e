package local

import (
	"context"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// A source that has not heard enough hosts for its lease cannot know whether another
// has taken over: see replica.Tenure.Leased. Until it hears them again
//
//   - nothing is delivered, so that no step begins, nested or not (resumeDeliveries). The
//     exception is a tail call that keeps its actor's lock, which must stay first in its mailbox;
//   - no record counts as committed, not even an earlier one, so delivered requests do not
//     begin and no caller is answered (Engine.committed);
//   - requests from outside are refused (session.sender).
//
// Running attempts continue and their effects are recorded, since these may still be
// committed.

// Tenure is the time in which this process records, in a journal that another one can take over.
type Tenure interface {
	// Leased reports whether this process may act on committed records: see
	// replica.Tenure.Leased.
	Leased() bool
	// WaitLease returns nil once it may. The error is that of the end of the tenure, or the cause of that of ctx.
	WaitLease(ctx context.Context) error
	// LeaseError is the error for requests from outside while there is no lease. If it is nil, they are recorded
	// and wait.
	LeaseError() error
}

// lease is the part of the tenure in the engine. Without a Tenure nobody else can record.
type lease struct {
	Tenure
	held chan struct{} // one slot: the flow holds something back

	// patience ends the waits of the engine itself when it is closed: other hosts may be away for long.
	patience context.Context
	hurry    context.CancelFunc
}

func (l *lease) valid() bool { return l.Tenure == nil || l.Leased() }

// holdDeliveries makes the flow hold back deliveries while there is no lease.
func (e *Engine) holdDeliveries() {
	held := make(chan struct{}, 1)
	e.lease.held = held
	e.mu.flow.MayDeliver = func() bool {
		if e.lease.Leased() {
			return true
		}
		signal(held)
		return false
	}
}

// resumeDeliveries delivers the requests that were held back, once the lease is there
// again.
func (e *Engine) resumeDeliveries() {
	for {
		select {
		case <-e.lease.held:
		case <-e.quit:
			return
		}
		if err := e.lease.WaitLease(e.lease.patience); err != nil {
			return // the tenure is over, or the engine closes
		}
		e.mu.hold(func() { e.deliverHeld() })
	}
}

// deliverHeld delivers the requests that were held back, actor by actor. mu is held.
func (e *Engine) deliverHeld() {
	f := e.mu.flow
	var waiting flow.Batches[turn]
	for a, place := range f.Held {
		waiting.Add(turn{a, place})
		e.shareMutex()
	}
	e.inTurn(waiting, func(a *flow.ActorEntry) {
		delete(f.Held, a)
		f.DeliverLine(a)
	})
}
