package local

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
)

// contained is the operator of a session. It sorts the methods into queries, whose panics fail only them, and acts, whose panics end
// the engine. It does not embed the operator, so that a new method has to be sorted too.
type contained struct{ o operator }

var _ engine.Operator = contained{}

func (c contained) act(name string, subject any, do func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			fatal := c.o.e.endBy(bug.Of(v), fmt.Sprintf("an operator's %s for %v", name, subject), c.o.call)
			err = &engine.Error{Code: engine.ErrOutcomeUnknown, Err: fatal}
		}
	}()
	return do()
}

func (c contained) Report(ctx context.Context, q engine.Inquiry) (answer []byte, err error) {
	if q.Subject != engine.SubjectErasure {
		return query(c.o.e, string(q.Subject), func() ([]byte, error) { return c.o.Report(ctx, q) })
	}
	err = c.act("Erase", q.Query.Type, func() (err error) {
		answer, err = c.o.Report(ctx, q)
		return err
	})
	return answer, err
}

func (c contained) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return bug.Contain(func(yield func(engine.Info, error) bool) {
		for in, err := range c.o.Invocations(ctx, q) {
			if err = cmp.Or(c.o.e.mu.errBroken(), err); !yield(in, err) || err != nil {
				return
			}
		}
	}, func(p *bug.Panic) error { return c.o.e.failQuery("Invocations", p) })
}

func (c contained) Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error) {
	page, err = query(c.o.e, "Questions", func() (page []engine.Ask, err error) {
		page, next, err = c.o.Questions(ctx, q)
		return page, err
	})
	return page, next, err
}

// Ready is a query, since a goroutine of the engine makes its record.
func (c contained) Ready(ctx context.Context) error {
	_, err := query(c.o.e, "Ready", func() (any, error) { return nil, c.o.Ready(ctx) })
	return err
}

func (c contained) Invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	return query(c.o.e, "Invocation", func() (engine.Info, error) { return c.o.Invocation(ctx, id) })
}

func (c contained) PlanRedo(ctx context.Context, id engine.ID, from string) (*engine.RedoPlan, error) {
	return query(c.o.e, "PlanRedo", func() (*engine.RedoPlan, error) { return c.o.PlanRedo(ctx, id, from) })
}

func (c contained) Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error) {
	return query(c.o.e, "Holders", func() ([]engine.ID, error) { return c.o.Holders(ctx, a) })
}

func (c contained) Actors(ctx context.Context, typ, from string, limit int) ([]engine.Actor, error) {
	return query(c.o.e, "Actors", func() ([]engine.Actor, error) { return c.o.Actors(ctx, typ, from, limit) })
}

func (c contained) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	return query(c.o.e, "Find", func() (engine.Hits, error) { return c.o.Find(ctx, s) })
}

func (c contained) Maps(ctx context.Context, a engine.Actor) ([]string, error) {
	return query(c.o.e, "Maps", func() ([]string, error) { return c.o.Maps(ctx, a) })
}

func (c contained) Types(ctx context.Context) ([]string, error) {
	return query(c.o.e, "Types", func() ([]string, error) { return c.o.Types(ctx) })
}

func (c contained) Tail(ctx context.Context, from engine.Position, f engine.EventFilter) (engine.Tail, error) {
	return query(c.o.e, "Tail", func() (engine.Tail, error) { return c.o.Tail(ctx, from, f) })
}

func (c contained) Stats(ctx context.Context) (engine.Stats, error) {
	return query(c.o.e, "Stats", func() (engine.Stats, error) { return c.o.Stats(ctx) })
}

func (c contained) Cancel(ctx context.Context, id engine.ID, reason string, force bool) error {
	return c.act("Cancel", id, func() error { return c.o.Cancel(ctx, id, reason, force) })
}

func (c contained) Answer(ctx context.Context, id engine.ID, out *engine.Outcome) error {
	return c.act("Answer", id, func() error { return c.o.Answer(ctx, id, out) })
}

func (c contained) Resume(ctx context.Context, id engine.ID) error {
	return c.act("Resume", id, func() error { return c.o.Resume(ctx, id) })
}

func (c contained) ResumeAccepting(ctx context.Context, id engine.ID, a engine.Acceptance) error {
	return c.act("ResumeAccepting", id, func() error { return c.o.ResumeAccepting(ctx, id, a) })
}

func (c contained) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	return c.act("Redo", id, func() error { return c.o.Redo(ctx, id, from, digest) })
}

func (c contained) TryNow(ctx context.Context, id engine.ID) error {
	return c.act("TryNow", id, func() error { return c.o.TryNow(ctx, id) })
}

func (c contained) Settle(ctx context.Context, id engine.ID, s engine.Settlement) error {
	return c.act("Settle", id, func() error { return c.o.Settle(ctx, id, s) })
}

func (c contained) Skip(ctx context.Context, id engine.ID) error {
	return c.act("Skip", id, func() error { return c.o.Skip(ctx, id) })
}

func (c contained) Reply(ctx context.Context, question engine.ID, answer []byte) error {
	return c.act("Reply", question, func() error { return c.o.Reply(ctx, question, answer) })
}

func (c contained) SetLimit(ctx context.Context, name string, x engine.Override) error {
	return c.act("SetLimit", name, func() error { return c.o.SetLimit(ctx, name, x) })
}

func (c contained) Bar(ctx context.Context, version string, on bool) error {
	return c.act("Bar", version, func() error { return c.o.Bar(ctx, version, on) })
}

func (c contained) UseRelease(ctx context.Context, version string) error {
	return c.act("UseRelease", version, func() error { return c.o.UseRelease(ctx, version) })
}

func (c contained) PauseReminder(ctx context.Context, a engine.Actor, name string, on bool) error {
	return c.act("PauseReminder", a, func() error { return c.o.PauseReminder(ctx, a, name, on) })
}

func (c contained) Pause(ctx context.Context, a engine.Actor) error {
	return c.act("Pause", a, func() error { return c.o.Pause(ctx, a) })
}

func (c contained) Unpause(ctx context.Context, a engine.Actor) error {
	return c.act("Unpause", a, func() error { return c.o.Unpause(ctx, a) })
}

func (c contained) Purge(ctx context.Context, a engine.Actor) error {
	return c.act("Purge", a, func() error { return c.o.Purge(ctx, a) })
}

func (c contained) Write(ctx context.Context, a engine.Actor, writes []engine.Write) error {
	return c.act("Write", a, func() error { return c.o.Write(ctx, a, writes) })
}
