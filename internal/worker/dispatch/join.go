package dispatch

import (
	"cmp"
	"context"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Join is the wait of a Tail for several questions and delegates: see engine.Join.
type Join struct {
	All   bool
	Parts []*Question
}

// Delegate makes a tell whose outcome answers the question that it returns. It leaves with the outcome of the
// attempt, which must be a Tail with the question in its Join. In a run it leaves at the next wait. For call.Undo see engine.Delegation.
func (attempt *Attempt) Delegate(ctx context.Context, name string, call Call) (*Question, error) {
	c := attempt.c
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
	r.Shielded = attempt.run != nil && shielded(ctx)
	r.CleansUp = attempt.cleansUp() || r.Shielded
	q := &Question{attempt: attempt, ask: engine.Ask{Name: name, Shielded: r.Shielded}, delegate: r}
	if attempt.run != nil {
		if err := attempt.run.delegateOnce(q, &call); err != nil {
			return nil, err
		}
		attempt.run.declare(ctx, q.step, call.Declared)
		q.isMarked = call.isMarked() || r.Shielded
	}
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
	if attempt.run != nil {
		attempt.run.compareUndo(r.ID, q.step, call.Undo, call.Payload, call.To.ID)
		attempt.run.addDelegate(q)
		attempt.run.passOverPart(ctx, q)
		return q, nil
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	x := attempt.extras()
	if len(x.delegates) >= engine.DelegateLimit {
		return nil, attempt.errorf(engine.ErrTooLarge, "the step has %d children, which is the limit: start the next page in the method that gets these results", len(x.delegates))
	}
	x.delegates, attempt.mu.held = append(x.delegates, r), append(attempt.mu.held, r)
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

// after returns the engine's form of a join, and links its delegates to it.
func (attempt *Attempt) after(j *Join) (*engine.After, error) {
	if len(j.Parts) == 0 && !j.All {
		return nil, attempt.errorf(engine.ErrTailMisuse, "the method waits for the first of an empty list, which would never end")
	}
	id, join := attempt.c.session.NewID(), &engine.Join{All: j.All, Total: len(j.Parts)}
	seen := make(map[engine.ID]bool, len(j.Parts))
	for i, q := range j.Parts {
		switch {
		case q.attempt != attempt:
			return nil, attempt.errorf(engine.ErrTailMisuse, "the next step can only wait for the events and children of this attempt, and %q is neither", q.Name())
		case seen[q.ID()]:
			return nil, attempt.errorf(engine.ErrTailMisuse, "the method waits for %q twice, or for two children that start the same workflow", q.Name())
		case q.IsDelegate():
			g := q.delegate.Delegation
			g.Join, g.Index, g.Any = id, i, !j.All
			join.Delegates = append(join.Delegates, q.ID())
		default:
			join.Questions = append(join.Questions, engine.Part{ID: q.ID(), Name: q.Name(), Index: i})
		}
		seen[q.ID()] = true
	}
	return &engine.After{Question: id, Join: join}, nil
}
