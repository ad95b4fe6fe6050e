package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Join implements engine.Engine. The joining is committed before anything is
// delivered: a session's number is never used again, whatever is cut.
func (e *Engine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	return e.join(ctx, c, h, nil)
}

func (e *Engine) join(ctx context.Context, c engine.Worker, h engine.Handler, l *record.Lasting) (_ engine.Lasting, err error) {
	defer e.endOnPanic("the join of process "+c.Name, &err)
	if err := cmp.Or(e.border.fault(), e.gathered(ctx)); err != nil {
		return nil, err
	}
	if len(c.Types) > 0 { // a worker that only checks a deployment hosts nothing
		if err := e.raiseFormat(); err != nil {
			return nil, err
		}
	}
	m := flow.NewMember(c, h, e.set.Now())
	p, err := e.recordJoin(m, l)
	if err != nil {
		return nil, err
	}
	if err := e.wait(ctx, p); err != nil {
		return nil, errors.Join(err, e.end(ctx, m, true))
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return nil, err
	}
	e.mu.flow.Placement.Add(m, e.mu.flow.Sessions)
	e.placeWaiting(m)
	e.noteReleaseChange(m)
	e.wakeReaders()
	return e.newSession(m), nil
}

// wakeReaders lets the read-only calls look again that wait for a host. mu is held.
func (e *Engine) wakeReaders() {
	if e.mu.joined != nil {
		close(e.mu.joined)
		e.mu.joined = nil
	}
}

func (e *Engine) newSession(m *flow.Member) *session {
	m.Permits.Number = m.Number
	return &session{e: e, m: m, ids: engine.NewSeries(e.set.Random)}
}

// enrol adds m to the living workers. mu is held.
func (e *Engine) enrol(m *flow.Member) {
	e.mu.members = append(e.mu.members, m)
	e.mu.flow.NoteForeign(m)
	e.roster.Change([]engine.Member{{Worker: m.Worker, Session: m.Number, Joined: m.Joined}})
}

func (e *Engine) recordJoin(m *flow.Member, l *record.Lasting) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return 0, err
	}
	for _, x := range e.mu.members {
		if x.Name == m.Name {
			return 0, &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("join as %q: a process with that name is already connected (session %d): stop it, "+
				"or give this process a different name", m.Name, x.Number)}
		}
	}
	if err := e.impostor(&m.Worker); err != nil {
		return 0, err
	}
	f := e.mu.flow
	m.Number = f.LastSession + 1
	op := record.JoinedOp{Number: m.Number, Name: m.Name, Version: m.Version, Lasting: l}
	if b := f.Placement.BuildOf(m, f.Sessions); b != nil {
		op.Rank = b.Rank
	}
	for i := range m.Types {
		op.Types = append(op.Types, m.Types[i].Name)
	}
	w.Joined(record.OpJoined, &op)
	indexes := e.indexesWith(&m.Worker)
	flow.WriteIndexed(w, record.OpIndexed, indexes)
	f.WriteRunLimits(w, m)
	hasNewFields := f.WriteNewFieldSets(w, m)
	return e.recordOp(w, func(at engine.Position) {
		f.ApplyJoin(op)
		f.ApplyProgress(w, at)
		f.Indexes.Declare(indexes)
		f.NoteComing(engine.EventJoin, m.Number, m.Joined)
		if hasNewFields {
			e.noteForeign()
		}
		e.enrol(m)
	})
}

// impostor refuses a worker that hosts another type under the name of one
// that a living member hosts. mu is held.
func (e *Engine) impostor(c *engine.Worker) error {
	for i := range c.Types {
		t := &c.Types[i]
		for _, o := range e.mu.flow.Placement.Hosts[t.Name] {
			if o.Identity != t.Identity && o.Identity != "" && t.Identity != "" {
				return &engine.Error{Code: engine.ErrBadMethod, Actor: t.Name, Err: fmt.Errorf(
					"join as %q: it hosts %s under the name %s, and the worker %q hosts %s under that name; give one of them another ActorType",
					c.Name, t.Identity, t.Name, o.Member.Name, o.Identity)}
			}
		}
	}
	return nil
}
