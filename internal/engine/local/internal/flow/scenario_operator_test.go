package flow_test

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// cancel NAME is the cancel of a client.
func (s *scene) cancel(c command) {
	_, err := s.client.session.Send(engine.Attempt{}, &engine.Effects{Stops: []engine.Stop{{ID: s.idOf(c.word(0)), Reason: "no longer wanted"}}})
	s.sayRefusal(err)
}

// operate runs an act beside the scenario, since it may wait for a worker.
func (s *scene) operate(c command, act func(engine.Operator, context.Context, engine.ID) error) {
	o, id := s.client.session.Operator(), s.idOf(c.word(0))
	s.acts.Go(func() { s.sayRefusal(act(o, s.t.Context(), id)) })
}

// abort NAME [force] is the cancel of an operator.
func (s *scene) abort(c command) {
	s.operate(c, func(o engine.Operator, ctx context.Context, id engine.ID) error {
		return o.Cancel(ctx, id, "", c.has("force"))
	})
}

// resume NAME [accept=DECISION]
func (s *scene) resume(c command) {
	s.operate(c, func(o engine.Operator, ctx context.Context, id engine.ID) error {
		return o.ResumeAccepting(ctx, id, engine.Acceptance(c.option("accept")))
	})
}

// skip NAME
func (s *scene) skip(c command) { s.operate(c, engine.Operator.Skip) }
