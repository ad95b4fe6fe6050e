package rehearsal

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// session is the engine and the session of a pass. It reads only large values from a real engine: it discards each record, and
// answers only the calls whose outcomes are saved.
type session struct {
	pass    *Pass
	values  func() large.Place // see Rehearser.Values
	ids     *engine.Series
	members engine.Members
}

var errRehearsal error = &engine.Error{Code: engine.ErrEnded, Err: errors.New("a rehearsal has no engine")}

// refuse ends the attempt of code that asks the engine for something.
func (s *session) refuse() error {
	s.pass.interrupt(s.pass.readsEngine)
	return errRehearsal
}

func (s *session) Join(context.Context, engine.Worker, engine.Handler) (engine.Session, error) {
	return s, nil
}

func (s *session) Send(_ engine.Attempt, e *engine.Effects) (engine.Position, error) {
	c := s.pass.host
	for _, r := range e.Requests {
		c.Lock()
		o := s.pass.calls[r.ID]
		c.Unlock()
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
func (s *session) Finish(engine.Attempt, *engine.Effects, *engine.Outcome) (engine.Position, error) {
	s.pass.endWithoutCode(Forecast{Kind: GoesOn})
	return 0, nil
}

// Park is called only for a run whose trail cannot be read.
func (s *session) Park(_ engine.Attempt, f *engine.Failure) (engine.Position, error) {
	s.pass.endWithoutCode(Forecast{Kind: Parks, Reason: "the record cannot be read", Detail: f.Text()})
	return 0, nil
}

func (*session) Read(ctx context.Context, _ *engine.Request) (*engine.Outcome, engine.Position, error) {
	<-ctx.Done()
	return nil, 0, context.Cause(ctx)
}

func (s *session) NewID() engine.ID          { return s.ids.Next() }
func (s *session) Origin() engine.Origin     { return s.pass.saved.Origin }
func (s *session) Members() *engine.Members  { return &s.members }
func (s *session) Operator() engine.Operator { return operator(s.refuse) }

func (*session) Number() uint64                                   { return 1 }
func (*session) Retry(engine.Attempt, engine.Setback)             {}
func (*session) Postpone(engine.Attempt) (engine.Position, error) { return 0, nil }
func (*session) Committed(engine.Position) bool                   { return true }
func (*session) Wait(context.Context, engine.Position) error      { return nil }
func (*session) Last() engine.Position                            { return 0 }
func (*session) Attach(engine.ID) error                           { return nil }
func (*session) Detach(engine.ID)                                 {}
func (*session) Release(...engine.Actor)                          {}
func (*session) Drain()                                           {}
func (*session) GiveBack(engine.Actor, uint64)                    {}
func (*session) Free(*engine.Permit)                              {}
func (*session) Preview(*engine.Preview)                          {}
func (*session) Fenced() <-chan struct{}                          { return nil }
func (*session) Leave(context.Context) error                      { return nil }
func (*session) Close() error                                     { return nil }

func (*session) Begin(_, _ engine.Attempt, _ []engine.Write) (engine.Position, error) {
	return 0, nil
}

func (*session) Acquire(*engine.Permit, func(engine.Grant)) engine.Grant {
	return engine.GrantOnce
}

func (s *session) Load(context.Context, engine.Actor) ([]engine.Field, error) {
	return nil, s.refuse()
}

func (s *session) PutChunk(context.Context, large.ID, []byte) error { return nil }
func (s *session) KeepChunks(context.Context, []large.ID) error     { return nil }

func (s *session) Chunk(ctx context.Context, id large.ID) ([]byte, error) {
	if s.values == nil {
		return nil, s.refuse()
	}
	return s.values().Chunk(ctx, id)
}

func (s *session) Lookup(context.Context, engine.Actor, engine.Key) ([]byte, bool, error) {
	return nil, false, s.refuse()
}

func (s *session) Scan(context.Context, engine.Actor, string, string, int) ([]engine.Field, error) {
	return nil, s.refuse()
}

func (s *session) Reminders(context.Context, engine.Actor) ([]engine.Reminder, error) {
	return nil, s.refuse()
}

func (s *session) Changes(context.Context, *engine.Seen) (*engine.Present, error) {
	return nil, s.refuse()
}

func (s *session) Ask(context.Context, *engine.Question) ([]byte, error) {
	return nil, s.refuse()
}
