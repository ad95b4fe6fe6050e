package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A restore changes no row. It only records the time that it has lost, and each delivery has the lost times in which its request can have
// run. The dispatcher decides which actions that concerns.

// fieldLostTime is the field of the marker for one of Flow.LostTimes.
const fieldLostTime = 53

// SameEpoch returns the op opened that restates the present epoch, with the lost times of the data and some more.
func (f *Flow) SameEpoch(more ...engine.LostTime) *record.OpenedOp {
	return &record.OpenedOp{Epoch: f.Epoch, App: f.App, Tokens: f.Tokens, Origin: f.Origin, LostTimes: slices.Concat(f.LostTimes, more)}
}

// earliest returns engine.Request.Earliest for the place to which p has come.
func (p *Pending) earliest() time.Time {
	if note := p.KeptOf(engine.Reached); note != nil {
		return note.answeredAt()
	}
	return p.Request.Earliest()
}

// withReached returns an undo of p that lies behind the timers which p has passed.
func (p *Pending) withReached(u *engine.Request) *engine.Request {
	if t := p.earliest(); !t.Equal(p.Request.Created) && nanosOf(t) != u.Reached {
		u = SentAs(u, u.Undo.When)
		u.Reached = nanosOf(t)
	}
	return u
}
