package dispatch

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
)

// rehearsalSession is the engine and the session of a rehearsal. It has no way to a real engine: it discards each record, and
// answers only the calls whose outcomes are saved.
type rehearsalSession struct {
	h       *rehearsal
	ids     *engine.Series
	members engine.Members
}

var errRehearsal error = &engine.Error{Code: engine.ErrEnded, Err: errors.New("a rehearsal has no engine")}

// refuse ends the attempt of code that asks the engine for something.
func (s *rehearsalSession) refuse() error {
	s.h.interrupt(s.h.readsEngine)
	return errRehearsal
}

func (s *rehearsalSession) Join(context.Context, engine.Component, engine.Handler) (engine.Session, error) {
	return s, nil
}

func (s *rehearsalSession) Send(_ engine.Attempt, e *engine.Effects) (engine.Position, error) {
	c := s.h.c
	for _, r := range e.Requests {
		c.mu.Lock()
		o := s.h.calls[r.ID]
		c.mu.Unlock()
		if o != nil {
			c.Respond(engine.Response{ID: r.ID, Outcome: o})
		}
	}
	if g := e.Progress; g != nil && !g.Poll.IsZero() {
		c.Respond(engine.Response{ID: g.Poll, Outcome: &engine.Outcome{}})
	}
	return 0, nil
}

// Finish is called only for a run that is canceled before its first attempt.
func (s *rehearsalSession) Finish(engine.Attempt, *engine.Effects, *engine.Outcome) (engine.Position, error) {
	s.h.endWithoutCode(Forecast{Kind: GoesOn})
	return 0, nil
}

// Park is called only for a run whose trail cannot be read.
func (s *rehearsalSession) Park(_ engine.Attempt, f *engine.Failure) (engine.Position, error) {
	s.h.endWithoutCode(Forecast{Kind: Parks, Reason: "the record cannot be read", Detail: f.Text()})
	return 0, nil
}

func (*rehearsalSession) Read(ctx context.Context, _ *engine.Request) (*engine.Outcome, engine.Position, error) {
	<-ctx.Done()
	return nil, 0, context.Cause(ctx)
}

func (s *rehearsalSession) NewID() engine.ID          { return s.ids.Next() }
func (s *rehearsalSession) Origin() engine.Origin     { return s.h.saved.Origin }
func (s *rehearsalSession) Members() *engine.Members  { return &s.members }
func (s *rehearsalSession) Operator() engine.Operator { return rehearsalOperator(s.refuse) }

func (*rehearsalSession) Number() uint64                                   { return 1 }
func (*rehearsalSession) Retry(engine.Attempt, engine.Setback)             {}
func (*rehearsalSession) Postpone(engine.Attempt) (engine.Position, error) { return 0, nil }
func (*rehearsalSession) Committed(engine.Position) bool                   { return true }
func (*rehearsalSession) Wait(context.Context, engine.Position) error      { return nil }
func (*rehearsalSession) Last() engine.Position                            { return 0 }
func (*rehearsalSession) Attach(engine.ID) error                           { return nil }
func (*rehearsalSession) Detach(engine.ID)                                 {}
func (*rehearsalSession) Release(...engine.Actor)                          {}
func (*rehearsalSession) GiveBack(engine.Actor, uint64)                    {}
func (*rehearsalSession) Free(*engine.Permit)                              {}
func (*rehearsalSession) Preview(*engine.Preview)                          {}
func (*rehearsalSession) Fenced() <-chan struct{}                          { return nil }
func (*rehearsalSession) Leave(context.Context) error                      { return nil }
func (*rehearsalSession) Close() error                                     { return nil }

func (*rehearsalSession) Begin(_, _ engine.Attempt, _ []engine.Write) (engine.Position, error) {
	return 0, nil
}

func (*rehearsalSession) Acquire(*engine.Permit, func(engine.Grant)) engine.Grant {
	return engine.GrantOnce
}

func (s *rehearsalSession) Load(context.Context, engine.Actor) ([]engine.Cell, error) {
	return nil, s.refuse()
}

func (s *rehearsalSession) Lookup(context.Context, engine.Actor, engine.Key) ([]byte, bool, error) {
	return nil, false, s.refuse()
}

func (s *rehearsalSession) Scan(context.Context, engine.Actor, string, string, int) ([]engine.Cell, error) {
	return nil, s.refuse()
}

func (s *rehearsalSession) Reminders(context.Context, engine.Actor) ([]engine.Reminder, error) {
	return nil, s.refuse()
}

func (s *rehearsalSession) Changes(context.Context, *engine.Seen) (*engine.Present, error) {
	return nil, s.refuse()
}

func (s *rehearsalSession) Ask(context.Context, *engine.Question) ([]byte, error) {
	return nil, s.refuse()
}
