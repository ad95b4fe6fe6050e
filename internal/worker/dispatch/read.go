package dispatch

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Read runs a read-only method: at once, outside of the flow, on a fresh copy of the
// recorded state. Outside of methods it returns when the state that it read is committed.
func (c *Worker) Read(ctx context.Context, call Call) (*engine.Outcome, error) {
	n, err := c.present(ctx)
	for err == nil {
		o, failed := n.tryRead(ctx, call)
		if !errors.Is(failed, engine.ErrFenced) || From(ctx) != nil {
			return o, failed
		}
		if n, err = n.after(ctx); err != nil {
			return nil, failed
		}
	}
	return nil, err
}

// tryRead is Read in this incarnation.
func (c *Worker) tryRead(ctx context.Context, call Call) (*engine.Outcome, error) {
	if err := c.open(); err != nil {
		return nil, err
	}
	call.labels = LabelsOf(ctx)
	if err := c.check(&call); err != nil {
		return nil, err
	}
	p := &Wait{c: c}
	c.request(p, &call, engine.KindCall)
	if attempt := From(ctx); attempt != nil {
		p.req.Depth = attempt.req.Depth + 1
		if err := attempt.tooDeep(p.req.Depth); err != nil {
			return nil, err
		}
	}
	var err error
	if p.req.Payload, err = c.storeForRead(ctx, call.To, call.Payload); err != nil {
		return nil, about(err, &p.req)
	}
	o, at, err := c.session.Read(ctx, &p.req)
	if err != nil {
		return nil, about(err, &p.req)
	}
	if From(ctx) == nil {
		if err := c.commit(ctx, at); err != nil {
			return nil, about(err, &p.req)
		}
		if c.trace != nil {
			c.traceRelease("read", p.id, at, o)
		}
	}
	o, err = c.forClient(ctx, call.To, o)
	return o, about(err, &p.req)
}

// copied makes an invocation on a fresh copy of the recorded state.
func (c *Worker) copied(ctx context.Context, r *engine.Request) (*Attempt, *engine.Failure) {
	k := c.types[r.Actor.Type]
	if k == nil || k.Method(r.Method) == nil || !k.Method(r.Method).ReadOnly {
		return nil, engine.Fail(engine.ErrNoMethod, fmt.Sprintf("type %s has no read-only method %q here", r.Actor.Type, r.Method))
	}
	since := c.since()
	fields, err := c.session.Load(ctx, r.Actor)
	if err != nil {
		return nil, failureOf(err)
	}
	fields, foreign := engine.CutForeign(fields)
	whole, err := c.Fetch(ctx, r.Actor).Fields(fields)
	if err != nil {
		return nil, failureOf(err)
	}
	present, stored, f := c.converted(ctx, k, r, whole)
	if f != nil {
		return nil, f
	}
	e := &entry{actor: &actor{id: r.Actor.ID, typ: k}, d: engine.Delivery{Request: r}}
	attempt := &Attempt{c: c, e: e, req: r, n: 1, m: k.Method(r.Method), stored: stored, read: true}
	switch refusal, err := attempt.checkForeign(present, foreign); {
	case err != nil:
		return nil, failureOf(err)
	case refusal != nil:
		return nil, refusal
	}
	attempt.inst = k.New(r.Actor.ID)
	if err := attempt.inst.Load(present); err != nil {
		return nil, badState(r, err)
	}
	if c.trace != nil {
		attempt.traceFields(trace.Load, since, engine.TraceFields(fields))
	}
	return attempt, nil
}

// handler is a worker as its engine sees it.
type handler struct{ *Worker }

var _ engine.Handler = handler{}

// Ask implements engine.Handler.
func (h handler) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	switch q.Name {
	case questionBlocked:
		return h.answerBlocked()
	case replay.ReviewQuestion:
		return answerByDryPass(ctx, q.Body, h.review)
	case replay.OutlookQuestion:
		return answerByDryPass(ctx, q.Body, h.Rehearser(h.cfg.Types).Outlook)
	}
	answer := h.cfg.Answers[q.Name]
	if answer == nil {
		return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the process %s cannot answer the query %q", h.cfg.Name, q.Name)}
	}
	return answer(ctx, h.Worker, q.Body)
}

// Read runs a read-only method here, for whichever worker asked.
func (h handler) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, error) {
	select { // an engine may ask before Join has returned
	case <-h.joined:
	case <-h.ended:
		return nil, h.open()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	attempt, f := h.copied(ctx, r)
	if f != nil {
		if err := h.open(); err != nil { // the engine asks another worker
			return nil, err
		}
		f.Actor, f.Method = r.Actor.String(), r.Method
		return &engine.Outcome{Failure: f}, nil
	}
	defer attempt.close(errEnded)
	res := attempt.invoke().Result
	if refusal := attempt.fault(nil); refusal != nil { // its code may have caught the error
		res = Result{Failure: refusal}
	}
	switch {
	case res.Failure != nil && h.open() != nil: // the engine asks another worker
		return nil, h.open()
	case res.Failure != nil:
		return &engine.Outcome{Failure: h.shortened(res.Failure)}, nil
	case res.Tail != nil:
		return &engine.Outcome{Failure: engine.Fail(engine.ErrReadOnly, "a read-only method cannot end with a tail call")}, nil
	case res.Retry != nil:
		return &engine.Outcome{Failure: h.shortened(failureOf(res.Retry.Cause))}, nil
	}
	value, err := h.storeForRead(ctx, r.Actor, res.Value)
	if err != nil && h.open() == nil {
		return &engine.Outcome{Failure: failureOf(err)}, nil
	}
	return &engine.Outcome{Value: value}, err
}
