package local

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/report"
)

// survey finds the names of one actor type in all recorded data, while the engine goes on.
type survey struct {
	report.Uses
	e   *Engine
	typ string // "": it finds the types that invocations and their undos name
}

func (e *Engine) uses(ctx context.Context, typ string) ([]*report.Use, error) {
	s := &survey{e: e, typ: typ}
	s.flow()
	err := s.stored(ctx)
	if err == nil && typ != "" {
		err = cmp.Or(s.reminders(), s.state(ctx))
	}
	return s.All(), err
}

// flow reads the invocations in memory. Requests do not change, so they are read without mu.
func (s *survey) flow() {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	for p := range s.e.requests {
		r, undos := p.Request, p.Undos()
		s.e.mu.Unlock()
		s.invocation(r, undos)
		s.e.mu.Lock()
	}
}

// stored reads the invocations that wait in the store.
func (s *survey) stored(ctx context.Context) error {
	return forEach(s.e.ledger.Rows(ctx), func(row []byte) error {
		p, err := flow.DecodeStored(row)
		if err == nil {
			s.invocation(p.Request, p.Undos())
		}
		return err
	})
}

func (s *survey) invocation(r *engine.Request, undos []*engine.Request) {
	switch {
	case s.typ == "":
		for _, x := range append([]*engine.Request{r}, undos...) {
			s.Add(report.UseType, x.Actor.Type, "", nil)
		}
	case r.Actor.Type != s.typ || engine.Method{Name: r.Method}.Internal():
	case r.IsReport(): // its After has the explanation
		if r.Undo.When == engine.UndoHeld {
			s.Add(report.UseMethod, r.Method, fmt.Sprintf("a held undo for %v", r.Actor), r.Payload)
		}
	case r.After != nil && r.After.Join != nil && r.After.Join.All:
		s.Add(report.UseAnswers, r.Method, fmt.Sprintf("the step after a wait for many of %v", r.Actor), nil)
	case r.After != nil:
		s.Add(report.UseAnswer, r.Method, fmt.Sprintf("the step after a question of %v", r.Actor), nil)
	default:
		s.Add(report.UseMethod, r.Method, fmt.Sprintf("a request for %v", r.Actor), r.Payload)
	}
	for _, u := range undos {
		switch {
		case u.Actor.Type != s.typ:
		case u.Undo.When == engine.UndoDeferred:
			s.Add(report.UseAnswer, u.Method, fmt.Sprintf("a deferred method of %v", u.Actor), nil)
		default:
			s.Add(report.UseMethod, u.Method, fmt.Sprintf("an undo for %v", u.Actor), u.Payload)
		}
	}
}

func (s *survey) reminders() error {
	for it, err := range s.e.storedReminders(engine.Actor{Type: s.typ}) {
		if err != nil {
			return err
		}
		s.reminder(&it.Reminder.Reminder)
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	for a, byName := range s.e.mu.flow.Reminders.ByActor {
		s.e.shareMutex()
		if a.Type != s.typ {
			continue
		}
		for _, r := range byName {
			now := r.Reminder
			s.e.mu.Unlock()
			s.reminder(&now)
			s.e.mu.Lock()
		}
	}
	return nil
}

func (s *survey) reminder(r *engine.Reminder) {
	s.Add(report.UseMethod, r.Method, fmt.Sprintf("the schedule %q of %v", r.Name, r.Actor), r.Payload)
}

// surveyPage is large, since each page of ids costs a walk over the actors in memory.
const surveyPage = 100_000

func (s *survey) state(ctx context.Context) error {
	for from := ""; ; {
		ids, err := s.e.actorsFrom(s.typ, from, surveyPage)
		if err != nil {
			return err
		}
		for _, id := range ids {
			if err := s.actor(ctx, engine.Actor{Type: s.typ, ID: id}); err != nil {
				return err
			}
		}
		if len(ids) < surveyPage {
			return nil
		}
		from = ids[len(ids)-1] + "\x00"
	}
}

func (s *survey) actor(ctx context.Context, a engine.Actor) error {
	cells, err := s.e.load(a)
	if err != nil {
		return err
	}
	where := "the state of " + a.String()
	for _, c := range cells {
		s.Add(report.UseCell, c.Cell, where, c.Value)
	}
	names, err := s.e.mapNames(a)
	for _, name := range names {
		if err := s.entries(ctx, a, name); err != nil {
			return err
		}
	}
	return cmp.Or(err, context.Cause(ctx))
}

// entries reads the entries of one map of an actor.
func (s *survey) entries(ctx context.Context, a engine.Actor, name string) error {
	const page = 32
	for from := ""; ; {
		cells, err := s.e.scan(a, name, from, page)
		for _, c := range cells {
			s.Add(report.UseMap, name, fmt.Sprintf("the entry %q of %v", c.Entry, a), c.Value)
			from = c.Entry + "\x00"
		}
		if err = cmp.Or(err, ctx.Err()); err != nil || len(cells) < page {
			return err
		}
	}
}
