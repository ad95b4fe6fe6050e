package shards

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// session implements engine.Session, engine.Sharded and the optional interfaces of link.
type session struct {
	links []link
	all   []engine.Session // the same
	lead  int              // the first shard that had answered the join
	outages
	operator engine.Operator
	hints    hints
	copies   copies

	leaving atomic.Bool
	ending  sync.Once
	first   link // that has ended; it is set when fenced is closed
	fenced  chan struct{}
}

var _ interface {
	link
	engine.Sharded
	engine.Grouped
} = (*session)(nil)

func (s *session) of(a engine.Actor) link { return s.links[a.Shard(len(s.links))] }

func (s *session) Shards() []engine.Session  { return s.all }
func (s *session) HasGroups() bool           { return true }
func (s *session) Operator() engine.Operator { return s.operator }

// One shard answers for the application.

func (s *session) Number() uint64           { return s.links[s.lead].Number() }
func (s *session) NewID() engine.ID         { return s.links[s.lead].NewID() }
func (s *session) Origin() engine.Origin    { return s.links[s.lead].Origin() }
func (s *session) Members() *engine.Members { return s.links[s.lead].Members() }

// Ask goes through the first shard that is not away.
func (s *session) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	for shard := s.lead; shard < s.lead+len(s.links); shard++ {
		if shard := shard % len(s.links); !s.away(shard) {
			return s.links[shard].Ask(ctx, q)
		}
	}
	return nil, errAway
}

// The worker has heard only of committed records.

func (*session) Committed(engine.Position) bool              { return true }
func (*session) Wait(context.Context, engine.Position) error { return nil }
func (*session) Last() engine.Position                       { return 0 }

// An attempt does not name its actor, so the dispatcher takes its calls to its shard.

var errAttempt = errors.New("the call of an attempt has not gone to the session of its shard")

func (*session) Begin(_, _ engine.Attempt, _ []engine.Write) (engine.Position, error) {
	return 0, errAttempt
}

func (*session) Finish(engine.Attempt, *engine.Effects, *engine.Outcome) (engine.Position, error) {
	return 0, errAttempt
}

func (*session) Park(engine.Attempt, *engine.Failure) (engine.Position, error) { return 0, errAttempt }

func (*session) Postpone(engine.Attempt) (engine.Position, error) { return 0, errAttempt }
func (*session) Retry(engine.Attempt, engine.Setback)             { panic(errAttempt) }

// Send implements engine.Session for clients.
func (s *session) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	if !by.ID.IsZero() {
		panic(errAttempt) // some callers ignore the error
	}
	return s.send(e, func(l link) (engine.Position, error) { return l.Send(by, e) })
}

// SendWithin implements dispatch.Resuming.
func (s *session) SendWithin(ctx context.Context, e *engine.Effects) (engine.Position, error) {
	return s.send(e, func(l link) (engine.Position, error) { return l.SendWithin(ctx, e) })
}

// send sends the effects of a client. These are for one actor, or else are cancels by id, which each shard gets.
func (s *session) send(e *engine.Effects, to func(link) (engine.Position, error)) (engine.Position, error) {
	var a engine.Actor
	switch {
	case len(e.Requests) > 0:
		a = e.Requests[0].Actor
		s.hints.note(e.Requests[0].ID, a.Shard(len(s.links)))
	case len(e.Offers) > 0:
		a = e.Offers[0].Actor
	case len(e.Reminders) > 0:
		a = e.Reminders[0].Actor
	default:
		return 0, errors.Join(each(len(s.links), func(i int) error {
			_, err := to(s.links[i])
			return err
		})...)
	}
	return to(s.of(a))
}

// The remaining calls name their actor.

func (s *session) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	return s.of(r.Actor).Read(ctx, r)
}

func (s *session) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	return s.of(a).Load(ctx, a)
}

func (s *session) Lookup(ctx context.Context, a engine.Actor, k engine.Key) ([]byte, bool, error) {
	return s.of(a).Lookup(ctx, a, k)
}

func (s *session) Scan(ctx context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	return s.of(a).Scan(ctx, a, field, from, limit)
}

func (s *session) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	return s.of(a).Reminders(ctx, a)
}

func (s *session) Release(as ...engine.Actor) {
	for _, a := range as {
		s.of(a).Release(a)
	}
}

func (s *session) Drain() {
	for _, link := range s.links {
		link.Drain()
	}
}

func (s *session) Changes(ctx context.Context, seen *engine.Seen) (*engine.Present, error) {
	return s.of(seen.Actor).Changes(ctx, seen)
}

func (s *session) GiveBack(a engine.Actor, token uint64) { s.of(a).GiveBack(a, token) }
func (s *session) Preview(p *engine.Preview)             { s.of(p.Actor).Preview(p) }
func (s *session) Recalled(a engine.Actor)               { s.of(a).Recalled(a) }
func (s *session) Posts() bool                           { return true }

func (s *session) Draft(by engine.Attempt, of engine.Actor, e *engine.Effects, o *engine.Outcome) engine.Draft {
	return s.of(of).Draft(by, of, e, o)
}

// Starting implements dispatch.Gate.
func (s *session) Starting(by engine.Attempt, r *engine.Request) error {
	return s.of(r.Actor).Starting(by, r)
}
