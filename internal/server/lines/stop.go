package lines

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// canceller is a worker outside of methods, and an attempt in one.
type canceller interface {
	Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error)
	Stop(ctx context.Context, ids []engine.ID, reason string) error
}

// cancelRequest returns the waiter for a holders or a stop. An SDK cancels by ids, so that a line
// which is sent again cannot meet a later invocation of the actor.
func cancelRequest(c *dispatch.Worker, by canceller, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		if m.Op == "holders" {
			ids, err := by.Holders(ctx, m.actor())
			texts := []string{}
			for _, id := range ids {
				texts = append(texts, id.String())
			}
			return valued(texts), err
		}
		ids := make([]engine.ID, len(m.Invs))
		for i, text := range m.Invs {
			var err error
			if ids[i], err = idOfHandle(ctx, c, text, m.RunToken); err != nil {
				return nil, err
			}
		}
		return nil, by.Stop(ctx, ids, m.Reason)
	}
}

// status returns the waiter for the description of an invocation. It leaves out the input and the
// result, which only attach decodes.
func status(c *dispatch.Worker, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		id, err := idOfHandle(ctx, c, m.Inv, m.RunToken)
		if err != nil {
			return nil, err
		}
		info, err := c.Session().Operator().Invocation(ctx, id)
		if err != nil {
			return nil, err
		}
		return answerOfQuery(view.InUTC(view.WithoutValues(&info)))
	}
}

// deferMethod records a deferred method.
func (r *run) deferMethod(m *Message) {
	r.recordInOrder(func() error {
		_, err := m.call()
		if err == nil && m.actor() != r.attempt.Self() {
			err = errorf(engine.ErrBadMethod, "only a method of the same actor can be deferred: defer one that tells %v", m.actor())
		}
		if err == nil {
			err = r.attempt.Defer(m.labelled(r.attempt), m.Method)
		}
		return err
	})
}

// interruptOnCancel tells the application when a cancel reaches an action. A small SDK
// gets ErrCanceled at its next action.
func (r *run) interruptOnCancel(a *dispatch.Action) {
	if r.l.isFull {
		a.OnCancel(func() { r.l.send(&Message{Op: "interrupt", Run: r.number}) })
	}
}
