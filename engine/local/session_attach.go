package local

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// Attach implements engine.Session.
func (s *session) Attach(id engine.ID) error {
	if done, err := s.attachPending(id); done || err != nil {
		return err
	}
	l, err := s.e.lookBack(id)
	if err != nil {
		return err
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if l.at == 0 {
		return notFound(id)
	}
	s.m.respond(engine.Response{ID: id, Outcome: l.Outcome, At: l.at})
	return nil
}

func notFound(id engine.ID) error {
	return &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("no such invocation, or it ended too long ago")}
}

// attachPending attaches to an invocation that is in the flow.
func (s *session) attachPending(id engine.ID) (done bool, err error) {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if err := s.alive(); err != nil {
		return false, err
	}
	p, err := s.e.find(id)
	switch {
	case p == nil:
		return false, err
	case p.status == parked:
		s.m.respond(engine.Response{ID: id, Outcome: &engine.Outcome{Failure: engine.Parked(p.req, p.end.Outcome.Failure)}, At: p.at})
	case p.status == failed:
		s.m.respond(engine.Response{ID: id, Outcome: p.end.Outcome, At: p.at})
	default:
		s.e.mu.f.watch(p, s.m)
	}
	return true, nil
}

// readOutcome reads the outcome of an invocation from its record.
func (e *Engine) readOutcome(id engine.ID, at engine.Position) (*found, error) {
	b, err := e.readAbout(id, at)
	if errors.Is(err, queue.ErrReleased) {
		return &found{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read outcome of %s: %w", id, err)
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case record.OpOutcome:
			x := &record.OutcomeOp{}
			if err := x.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read outcome of %s: %w", id, err)
			}
			if x.ID == id && x.Tail == nil {
				return &found{at: at, asked: x.Asked, Ending: x.Ending}, nil
			}
		case record.OpLost: // it was cancelled as an orphan
			var l record.Losses
			if err := l.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read outcome of %s: %w", id, err)
			}
			if slices.Contains(l.Orphans, id) {
				x := canceled(&pending{req: &engine.Request{Frame: engine.Frame{ID: id}}}, "its caller has failed", l.When)
				return &found{at: at, Ending: *x}, nil
			}
		}
	}
	return &found{}, d.Err
}
