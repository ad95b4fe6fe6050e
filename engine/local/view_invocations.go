package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Invocations implements engine.Operator: the invocations of the flow and of the journal,
// merged by the record that last changed them.
func (o operator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		left, more := q.Limit, true
		err := o.e.eachWithStored(ctx, &q, func(in *engine.Info) bool {
			if err := o.e.addWaits(in, false); err != nil {
				yield(engine.Info{}, err)
				more = false
				return false
			}
			left--
			more = yield(*in, nil) && left != 0
			return more
		})
		if err != nil && more {
			yield(engine.Info{}, err)
		}
	}
}

// each calls give for every invocation that q selects, newest first, until it returns
// false.
func (e *Engine) each(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	if q.Order != "" {
		return e.eachInOrder(ctx, q, give)
	}
	known := &knownList{e: e, q: q, from: q.Behind}
	if err := known.fill(); err != nil { // before the ended ones, so that one that ends meanwhile is not missed
		return err
	}
	for ended, err := range e.endedFor(ctx, q) {
		if !q.HasEnded() {
			break
		}
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return err
		}
		if more, err := known.give(ended.Cursor(), give); !more || err != nil {
			return err
		}
		if q.Key != "" && !e.origin.HasKey(ended.ID, q.Key) {
			continue
		}
		in, ok, err := e.endedInfo(ended.Entry)
		if err != nil {
			return err
		}
		if !ok || !q.Selects(in, e.origin) {
			continue
		}
		if in.Cursor = ended.Cursor(); !give(in) {
			return nil
		}
	}
	_, err := known.give(engine.Cursor{}, give)
	return err
}

// Invocation implements engine.Operator.
func (o operator) Invocation(_ context.Context, id engine.ID) (engine.Info, error) {
	e := o.e
	if in, ok, err := e.knownOne(id); ok || err != nil {
		if err == nil {
			err = e.addWaits(&in, true)
		}
		return in, err
	}
	at, err := e.findEnded(id)
	if err != nil {
		return engine.Info{}, err
	}
	if at != 0 {
		in, ok, err := e.endedInfo(completed.Entry{ID: id, At: at})
		if err != nil {
			return engine.Info{}, err
		}
		if ok {
			return *in, nil
		}
	}
	return engine.Info{}, notFound(id)
}

func (e *Engine) knownOne(id engine.ID) (in engine.Info, ok bool, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := e.find(id)
	if p == nil {
		return in, false, err
	}
	now := e.set.Now()
	in = p.brief(now)
	e.mu.f.relate(p, &in, now)
	if p.status == inFlow && e.mu.f.backlog.atMost(p.req.Actor) > 0 {
		err = e.relateToBacklog(p, &in, now)
	}
	return in, true, err
}

// endedInfo reads an ended invocation from the journal; ok is false if it is
// no longer kept.
func (e *Engine) endedInfo(c completed.Entry) (*engine.Info, bool, error) {
	f, err := e.readOutcome(c.ID, c.At)
	if err != nil || f.at == 0 || isErased(f.Outcome.Failure) {
		return nil, false, err
	}
	if f.Flags&record.FlagKept != 0 {
		if last, err := e.isLast(c); !last || err != nil {
			return nil, false, err
		}
	}
	r, err := e.requestOf(c.ID, f)
	if err != nil {
		return nil, false, err
	}
	in := &engine.Info{
		Request: r, Status: engine.StatusDone, Outcome: f.Outcome, LastError: f.Outcome.Failure,
		Attempts: f.Attempts(), Lost: f.Lost, Ended: f.Ended,
	}
	in.Began, in.Ran = f.Began(), f.Ran
	switch fail := f.Outcome.Failure; {
	case fail == nil:
	case f.Flags&(record.FlagOperator|record.FlagStopped) != 0 && fail.Code == string(engine.ErrCanceled):
		in.Status = engine.StatusCanceled
	default:
		in.Status = engine.StatusFailed
	}
	in.Why = in.Explain(f.Ended)
	return in, true, nil
}

// isLast reports whether the outcome of a tell that was kept as parked is the last word on
// it: it may be kept still, or have ended anew.
func (e *Engine) isLast(c completed.Entry) (bool, error) {
	e.mu.Lock()
	p, err := e.find(c.ID)
	e.mu.Unlock()
	if p != nil || err != nil {
		return false, err
	}
	at, err := e.findEnded(c.ID)
	return at == c.At, err
}

// requestOf finds the request of an ended invocation; one that is no longer kept has an
// id only. Of a copy that was put in it stands in the record of the outcome.
func (e *Engine) requestOf(id engine.ID, f *found) (*engine.Request, error) {
	r, err := e.readRequest(id, cmp.Or(f.asked, f.at))
	if r == nil && err == nil {
		r = &engine.Request{Frame: engine.Frame{ID: id}, Step: max(1, f.Step), Keyed: f.Finger != 0}
	}
	return r, err
}

// readRequest reads the request of an invocation's step from its record; nil
// if that is no longer kept. Of the chain of callers only the next and the
// outermost are there.
func (e *Engine) readRequest(id engine.ID, at engine.Position) (*engine.Request, error) {
	b, err := e.readAbout(id, at)
	if errors.Is(err, queue.ErrReleased) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read request of %s: %w", id, err)
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == record.OpLoaded && idIn(d.Body, 1) == id {
			return loadedRequest(d.Body)
		}
		if d.Field == record.OpImported && !mutant.Is(mutant.ImportedUnnamed) {
			return importedRequest(d.Body, id)
		}
		body := d.Body
		if d.Field == record.OpOutcome {
			var x record.OutcomeOp
			if err := x.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read request of %s: %w", id, err)
			}
			if body = x.Tail; x.ID != id || body == nil {
				continue
			}
		} else if d.Field != record.OpRequest {
			continue
		}
		var x record.RequestOp
		if err := x.Decode(body, nil); err != nil {
			return nil, fmt.Errorf("read request of %s: %w", id, err)
		}
		if d.Field == record.OpRequest && x.Request.ID != id {
			continue
		}
		return x.LooseRequest(id), nil
	}
	return nil, d.Err
}

// hearAll returns when it is known here which attempts have begun at components in other
// processes, or ctx has ended.
func (e *Engine) hearAll(ctx context.Context) {
	e.mu.Lock()
	var heard []<-chan struct{}
	for _, m := range e.mu.members {
		if h, ok := m.handler.(engine.Distant); ok {
			heard = append(heard, h.Sync())
		}
	}
	e.mu.Unlock()
	for _, c := range heard {
		select {
		case <-c:
		case <-ctx.Done():
			return
		}
	}
}
