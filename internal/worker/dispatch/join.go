package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Join is the wait of a run for several questions and delegates: see engine.Join.
type Join struct {
	All   bool
	Parts []*Question
}

// Delegate makes a tell whose outcome answers the question that it returns. Only a run has delegates, which
// leave at its next wait. For call.Undo see engine.Delegation.
func (attempt *Attempt) Delegate(ctx context.Context, name string, call Call) (*Question, error) {
	c := attempt.c
	if attempt.run == nil {
		_, err := attempt.RunFor(fmt.Sprintf("start a child (%q)", name), "replace the child with a call, or with a tell (a one-way message) if you need no result")
		return nil, err
	}
	call.labels = attempt.labels(ctx)
	attempt.run.widen(delegateBytes)
	if err := cmp.Or(attempt.writable("delegate"), c.check(&call), attempt.checkDelegate(name, &call)); err != nil {
		return nil, err
	}
	if err := attempt.BeforeEffect(call.Declared, shielded(ctx)); err != nil {
		return nil, err
	}
	p := &Wait{c: c}
	c.request(p, &call, engine.KindTell)
	attempt.passOnLostTime(&p.req)
	r := new(p.req) // 10,000 of them do not keep their Waits alive
	r.Delegation = &engine.Delegation{For: attempt.req.ID, Name: name}
	r.Shielded = shielded(ctx)
	r.CleansUp = attempt.cleansUp() || r.Shielded
	q := &Question{attempt: attempt, ask: engine.Ask{Name: name, Shielded: r.Shielded}, delegate: r}
	if err := attempt.run.delegateOnce(q, &call); err != nil {
		return nil, err
	}
	attempt.run.declare(ctx, q.step, call.Declared)
	q.isMarked = call.isMarked() || r.Shielded
	if q.ask.ID = r.ID; r.Shielded {
		attempt.noteCleanUp(q.asCleanUp())
	}
	if call.Undo != nil {
		undo, err := attempt.undo(ctx, r.ID, *call.Undo, call.Payload)
		if err != nil {
			return nil, err
		}
		r.Delegation.Undo = undo
		attempt.run.holdUndo(r.ID, q.step, call.Undo, func() bool { return q.taken != nil && q.taken.Failure == nil })
	}
	if err := attempt.checkDelegateGroup(q); err != nil {
		return nil, err
	}
	attempt.run.compareUndo(r.ID, q.step, call.Undo, call.Payload, call.To.ID)
	attempt.run.addDelegate(q)
	attempt.run.passOverPart(ctx, q)
	return q, nil
}

func (attempt *Attempt) checkDelegate(name string, call *Call) error {
	switch {
	case name == "" || !utf8.ValidString(name):
		return attempt.errorf(engine.ErrBadMethod, "a child needs a name in UTF-8, such as the id of its item, and has %q", name)
	case call.Key != "":
		return attempt.errorf(engine.ErrBadMethod, "the child %q starts exactly once by itself: leave out the option Key", name)
	case call.Once != "":
		return attempt.errorf(engine.ErrBadMethod, "the child %q starts exactly once by itself: leave out the option Once", name)
	}
	for above := attempt.req.Caller; above != nil; above = above.Caller {
		if above.Actor == call.To {
			return attempt.errorf(engine.ErrDeadlock, "the child %q would wait for %v, which a caller keeps locked until the child ends: "+
				"make a nested call instead, or begin this flow with a tell", name, call.To)
		}
	}
	return engine.CheckName("name of the child", name, engine.KeyLimit)
}

// IsDelegate reports whether the question is answered by a delegate.
func (q *Question) IsDelegate() bool { return q.delegate != nil }

// Name returns the name of the question or delegate.
func (q *Question) Name() string { return q.ask.Name }
