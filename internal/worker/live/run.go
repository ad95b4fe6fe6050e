package live

import (
	"context"
	"fmt"
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
)

// The log of a run differs from that of an actor in having an end. Its cursors name the run from the beginning, also while the log is
// empty, so that no reader gets anything of a later run with the same id.

func (l *log) isOfRun() bool { return l.name == engine.RunLog }

// headOfRun returns the bounds of the log of v.run. That run may lose its id meanwhile, so it also brings v.run up to date.
func (l *log) headOfRun(ctx context.Context, s engine.Session, v *logView) (loghead.Head, error) {
	for v.run.Exists {
		empty := loghead.OfRun(v.run.Generation)
		h, err := l.head(ctx, s)
		if err != nil || h.ID == empty.ID {
			return h, err
		}
		now, err := s.Changes(ctx, &engine.Seen{Actor: l.actor, Log: l.name, Preview: v.preview, Offset: math.MaxInt32})
		if err != nil || *now.Run == v.run {
			return empty, err
		}
		v.run = *now.Run
	}
	return loghead.Head{}, nil
}

// withoutRun returns the last updates of a reader whose run is not that of the view.
func (l *log) withoutRun(at *cursor) ([]Update, error) {
	if at.next == 0 {
		return nil, &engine.Error{Code: engine.ErrNotFound, Actor: l.actor.String(), Err: fmt.Errorf("there is no run %v: it has not started, or has been deleted", l.actor)}
	}
	return at.end([]Update{at.update(Update{Kind: Gap, Position: at.next})}), nil
}

// end appends the last updates of a reader. The worker removes the previews only after the run's end, so they may still be in the view.
func (c *cursor) end(updates []Update) []Update {
	if c.offset > 0 {
		c.offset = 0
		updates = append(updates, c.update(Update{Kind: Reset, Reason: engine.ResetEnded}))
	}
	c.hasEnded = true
	return append(updates, c.update(Update{Kind: End}))
}
