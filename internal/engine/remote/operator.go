package remote

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/engine/times"
)

// operator has the server do an operator's acts.
type operator struct{ s *session }

var _ engine.Operator = operator{}

func (o operator) act(ctx context.Context, c *wire.Call) error {
	c.Person, c.Condition = engine.PersonOf(ctx), engine.ConditionOf(ctx)
	_, err := o.askClearing(ctx, c)
	return err
}

// askClearing makes a call with the names of engine.WithClearProgress.
func (o operator) askClearing(ctx context.Context, c *wire.Call) (wire.Reply, error) {
	c.Clears = engine.ClearProgressOf(ctx)
	return o.s.ask(ctx, c)
}

// askWith makes a call that has a query, whose times it brings into the range that the wire carries.
func (o operator) askWith(ctx context.Context, q *engine.Query, c *wire.Call) (wire.Reply, error) {
	q.Since, q.Until = times.Nearest(q.Since).UTC(), times.Nearest(q.Until).UTC()
	return o.s.ask(ctx, c)
}

// Invocation implements engine.Operator.
func (o operator) Invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpInvocation, ID: id})
	switch {
	case err != nil:
		return engine.Info{}, err
	case len(r.Infos) != 1:
		return engine.Info{}, unavailable("the server gives %d invocations for one id", len(r.Infos))
	}
	return r.Infos[0], nil
}

// Cancel implements engine.Operator.
func (o operator) Cancel(ctx context.Context, id engine.ID, reason string, force bool) error {
	return o.act(ctx, &wire.Call{Op: wire.OpCancel, ID: id, Reason: wire.ReasonOrRedoOptions(reason), Force: force})
}

// Answer implements engine.Operator.
func (o operator) Answer(ctx context.Context, id engine.ID, out *engine.Outcome) error {
	out, err := out.Apart(ctx, o.s)
	if err != nil {
		return err
	}
	return o.act(ctx, &wire.Call{Op: wire.OpAnswer, ID: id, Outcome: out})
}

// Holders implements engine.Operator.
func (o operator) Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpHolders, Actor: a})
	if err != nil {
		return nil, err
	}
	return r.IDs, nil
}

// Questions implements engine.Operator.
func (o operator) Questions(ctx context.Context, q engine.AskQuery) ([]engine.Ask, string, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpQuestions, Asks: &q})
	if err != nil {
		return nil, "", err
	}
	return r.Asks, string(r.Value), nil
}

// Reply implements engine.Operator.
func (o operator) Reply(ctx context.Context, question engine.ID, answer []byte) error {
	answer, err := engine.ValueApart(ctx, o.s, answer, large.From)
	if err != nil {
		return err
	}
	return o.act(ctx, &wire.Call{Op: wire.OpReply, ID: question, Outcome: &engine.Outcome{Value: answer}})
}

// Resume implements engine.Operator.
func (o operator) Resume(ctx context.Context, id engine.ID) error {
	return o.act(ctx, &wire.Call{Op: wire.OpResume, ID: id})
}

// ResumeAccepting implements engine.Operator.
func (o operator) ResumeAccepting(ctx context.Context, id engine.ID, a engine.Acceptance) error {
	return o.act(ctx, &wire.Call{Op: wire.OpResume, ID: id, Name: string(a)})
}

// TryNow implements engine.Operator.
func (o operator) TryNow(ctx context.Context, id engine.ID) error {
	return o.act(ctx, &wire.Call{Op: wire.OpTryNow, ID: id})
}

// Settle implements engine.Operator.
func (o operator) Settle(ctx context.Context, id engine.ID, s engine.Settlement) error {
	s, err := s.Apart(ctx, o.s)
	if err != nil {
		return err
	}
	return o.act(ctx, &wire.Call{Op: wire.OpSettle, ID: id, From: s.Step, Name: s.Seen, Outcome: s.Outcome, More: s.More, On: s.StaysParked})
}

// Skip implements engine.Operator.
func (o operator) Skip(ctx context.Context, id engine.ID) error {
	return o.act(ctx, &wire.Call{Op: wire.OpSkip, ID: id})
}

// Pause implements engine.Operator.
func (o operator) Pause(ctx context.Context, a engine.Actor) error {
	return o.act(ctx, &wire.Call{Op: wire.OpPause, Actor: a})
}

// Unpause implements engine.Operator.
func (o operator) Unpause(ctx context.Context, a engine.Actor) error {
	return o.act(ctx, &wire.Call{Op: wire.OpUnpause, Actor: a})
}

// SetLimit implements engine.Operator.
func (o operator) SetLimit(ctx context.Context, name string, x engine.Override) error {
	return o.act(ctx, &wire.Call{Op: wire.OpSetLimit, Name: name, Override: x})
}

// Bar implements engine.Operator.
func (o operator) Bar(ctx context.Context, version string, on bool) error {
	return o.act(ctx, &wire.Call{Op: wire.OpBar, Name: version, On: on})
}

// UseRelease implements engine.Operator.
func (o operator) UseRelease(ctx context.Context, version string) error {
	return o.act(ctx, &wire.Call{Op: wire.OpUseRelease, Name: version})
}

// PauseReminder implements engine.Operator.
func (o operator) PauseReminder(ctx context.Context, a engine.Actor, name string, on bool) error {
	return o.act(ctx, &wire.Call{Op: wire.OpPauseReminder, Actor: a, Name: name, On: on})
}

// Purge implements engine.Operator.
func (o operator) Purge(ctx context.Context, a engine.Actor) error {
	return o.act(ctx, &wire.Call{Op: wire.OpPurge, Actor: a})
}

// Write implements engine.Operator.
func (o operator) Write(ctx context.Context, a engine.Actor, writes []engine.Write) error {
	writes, err := engine.WritesApart(ctx, o.s, writes)
	if err != nil {
		return err
	}
	return o.act(ctx, &wire.Call{Op: wire.OpWrite, Actor: a, Writes: writes})
}

// Actors implements engine.Operator.
func (o operator) Actors(ctx context.Context, typ, from string, limit int) ([]engine.Actor, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpActors, Actor: engine.Actor{Type: typ}, From: from, Limit: limit})
	if err != nil {
		return nil, err
	}
	return r.Actors, nil
}

// Find implements engine.Operator.
func (o operator) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpFind, Search: &s})
	if err != nil {
		return engine.Hits{}, err
	}
	return *cmp.Or(r.Hits, &engine.Hits{}), nil
}

// Maps implements engine.Operator.
func (o operator) Maps(ctx context.Context, a engine.Actor) ([]string, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpMaps, Actor: a})
	if err != nil {
		return nil, err
	}
	return r.Maps, nil
}

// Types implements engine.Operator.
func (o operator) Types(ctx context.Context) ([]string, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpTypes})
	if err != nil {
		return nil, err
	}
	return r.Types, nil
}

// Report implements engine.Operator.
func (o operator) Report(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	q.At = times.Nearest(q.At)
	r, err := o.askWith(ctx, &q.Query, &wire.Call{Op: wire.OpReport, Inquiry: &q})
	if err != nil {
		return nil, err
	}
	return r.Value, nil
}

// Ready implements engine.Operator.
func (o operator) Ready(ctx context.Context) error {
	return o.act(ctx, &wire.Call{Op: wire.OpReady})
}

// Stats implements engine.Operator.
func (o operator) Stats(ctx context.Context) (engine.Stats, error) {
	r, err := o.s.ask(ctx, &wire.Call{Op: wire.OpStats})
	switch {
	case err != nil:
		return engine.Stats{}, err
	case r.Stats == nil:
		return engine.Stats{}, unavailable("the server gives no counts")
	}
	return *r.Stats, nil
}

// PlanRedo implements engine.Operator.
func (o operator) PlanRedo(ctx context.Context, id engine.ID, from string) (*engine.RedoPlan, error) {
	r, err := o.askClearing(ctx, &wire.Call{Op: wire.OpPlanRedo, ID: id, From: from, Reason: wire.EncodeRedoOptions(engine.RedoOptionsOf(ctx))})
	if err != nil {
		return nil, err
	}
	plan := &engine.RedoPlan{}
	if err := json.Unmarshal(r.Value, plan); err != nil {
		return nil, err
	}
	return plan, nil
}

// Redo implements engine.Operator.
func (o operator) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	return o.act(ctx, &wire.Call{Op: wire.OpRedo, ID: id, From: from, Name: digest, Reason: wire.EncodeRedoOptions(engine.RedoOptionsOf(ctx))})
}

// serveRedo is the server's side of both.
func serveRedo(ctx context.Context, o engine.Operator, c *wire.Call) ([]byte, error) {
	options, err := c.Reason.RedoOptions()
	if err != nil {
		return nil, err
	}
	if ctx = engine.WithRedoOptions(ctx, options); c.Op == wire.OpRedo {
		return nil, o.Redo(ctx, c.ID, c.From, c.Name)
	}
	plan, err := o.PlanRedo(ctx, c.ID, c.From)
	if err != nil {
		return nil, err
	}
	return json.Marshal(plan)
}
