package local

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// recordStops is Send, and Finish (with o), for effects that cancel invocations.
func (s *session) recordStops(by engine.Attempt, made *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	e, open := s.e, *made
	var err error
	if open.Stops, err = e.stoppable(made.Stops); err != nil {
		return 0, err
	}
	ef := new(e.effectsOf(by, &open))
	ef.now = e.set.Now()
	at, err := s.record(by, ef, o)
	if err == nil {
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, x := range open.Stops {
			e.spreadOrLeave(x.ID)
		}
	}
	return at, err
}

// stoppable returns the stops that have an effect, and loads their invocations, so that the record
// marks them.
func (e *Engine) stoppable(stops []engine.Stop) (open []engine.Stop, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, x := range stops {
		p, err := e.fetchOpen(x.ID)
		if err != nil {
			return nil, err
		}
		if p != nil && p.req.Undo == nil {
			open = append(open, x)
		}
		e.rest()
	}
	return open, nil
}

// fetchOpen is fetch for an invocation that has not ended. mu is held.
func (e *Engine) fetchOpen(id engine.ID) (*pending, error) {
	p, err := e.find(id)
	if p != nil && p.status != failed && err == nil {
		p, err = e.fetch(id, engine.ID{})
	}
	if p == nil || p.status == failed {
		return nil, err
	}
	return p, err
}

func stopOp(x engine.Stop, when time.Time) *record.ProgressOp {
	return &record.ProgressOp{Invocation: x.ID, Name: x.Reason, When: when}
}

// spreadOrLeave spreads the cancel of an invocation. After an error the sweep does that. mu is held.
func (e *Engine) spreadOrLeave(id engine.ID) {
	p, err := e.fetchOpen(id)
	if p != nil && err == nil {
		err = e.spread(p)
	}
	if err != nil {
		e.again.Warn("local engine: a cancel arrives late", "invocation", id.String(), "error", err)
	}
}

// spread lets a cancel reach p and its callees, with rests in between. It may be repeated. mu is held.
func (e *Engine) spread(p *pending) error {
	m := e.mu.f.canceled(p)
	switch {
	case m == nil || p.status == ended:
		return nil
	case p.status == scheduled, p.status == parked, (m.Early || p.retrying) && !p.hosted() && p.child == nil && p.ending == nil:
		_, err := e.conclude(p, &engine.Outcome{Failure: failureOf(p, engine.ErrCanceled, m.Reason)}, record.FlagStopped)
		return err
	}
	e.mu.f.interrupt(p)
	if p.join() != nil {
		join := p.req.After.Question
		if err := cmp.Or(e.stopJoin(p, m.Reason), e.interruptDelegates(join)); err != nil {
			return err
		}
		if e.mu.f.reqs[p.req.ID] != p { // it has ended meanwhile, or is stored again
			return nil
		}
	}
	var replies []*record.ProgressOp
	for _, a := range p.asks() {
		if a.Name != "" { // a join waits for the answers of the cancelled
			replies = append(replies, e.canceledReply(&a, m))
		}
	}
	if replies != nil {
		if _, err := e.recordProgress(nil, record.OpReply, replies...); err != nil {
			return err
		}
		e.searchDeadlock(p)
	}
	for c := range e.awaited(p) {
		if c.nested() && c.req.Undo == nil {
			if err := e.spread(c); err != nil {
				return err
			}
		}
	}
	e.rest()
	return nil
}

// interruptDelegates tells the components of the cancel that holds for the delegates of a join, and for all below
// them. So none of them begins an action after the cancel has returned, however far the sweep lags. mu is held, and
// released meanwhile.
func (e *Engine) interruptDelegates(join engine.ID) error {
	e.mu.Unlock()
	packed, err := e.booked(mapDelegates, idKey(join))
	e.mu.Lock()
	// The last ones first: a delegate that ends would else let the next one begin.
	for _, id := range slices.Backward(record.UnpackIDs(packed)) {
		var p *pending
		if err == nil {
			p, err = e.find(id)
		}
		if p != nil && p.req.Delegation != nil {
			err = e.interruptTree(p)
		}
		e.rest()
	}
	return err
}

// interruptTree is interruptDelegates for one invocation. mu is held, and released meanwhile.
func (e *Engine) interruptTree(p *pending) error {
	if p.status == inFlow {
		e.mu.f.interrupt(p)
	}
	if p.join() != nil {
		return e.interruptDelegates(p.req.After.Question)
	}
	for c := range e.awaited(p) {
		if c.nested() && c.req.Undo == nil {
			if err := e.interruptTree(c); err != nil {
				return err
			}
		}
	}
	return nil
}

// canceledReply returns the op by which a cancel closes a question.
func (e *Engine) canceledReply(a *engine.Ask, m *engine.Mark) *record.ProgressOp {
	return &record.ProgressOp{
		Invocation: a.Invocation, ID: a.ID, Name: a.Name, When: e.set.Now(), Actor: a.Actor, Method: a.Method,
		Out: engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, m.Reason)},
	}
}

// stopDue does the work for an entry of mapDue that is a deadline or a cancel. mu is held.
func (e *Engine) stopDue(x engine.Stop, due time.Time) (engine.Position, error) {
	p, err := e.fetchOpen(x.ID)
	if p != nil && p.stop == nil && err == nil {
		_, err = e.recordProgress(nil, record.OpStop, stopOp(x, e.set.Now()))
	}
	if p != nil && err == nil {
		err = e.spread(p)
	}
	if err != nil {
		return 0, err
	}
	return e.recordProgress(nil, record.OpLapsed, &record.ProgressOp{ID: x.ID, Due: due})
}

// Holders implements engine.Operator. It looks for the holder twice, since an invocation may go to
// sleep or wake while the questions are read.
func (o operator) Holders(ctx context.Context, a engine.Actor) (ids []engine.ID, err error) {
	var stored *pending
	look := func(f *flow) (engine.Position, error) {
		if id, held := f.holder(a, stored); held {
			ids = append(ids, id)
		}
		return 0, nil
	}
	if err := a.Check(); err != nil {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: err}
	}
	if stored, err = o.e.firstStored(a); err == nil {
		_, err = o.locked(look)
	}
	for q, more := (engine.AskQuery{Type: a.Type, ID: a.ID, Joins: true}), true; more && err == nil; more = q.From != "" {
		var page []engine.Ask
		page, q.From, err = o.Questions(ctx, q)
		for i := range page {
			if err == nil {
				ids, err = o.addAsker(ids, page[i].Invocation)
			}
		}
	}
	if err == nil {
		_, err = o.locked(look)
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids), err
}

// addAsker adds an invocation that has an open question to ids, unless it cleans up.
func (o operator) addAsker(ids []engine.ID, asker engine.ID) ([]engine.ID, error) {
	err := sweeper{o}.look(asker, func(p *pending) {
		if !p.cleansUp() {
			ids = append(ids, asker)
		}
	})
	return ids, err
}

// firstStored returns the oldest tell of an actor in the backlog, or nil.
func (e *Engine) firstStored(a engine.Actor) (*pending, error) {
	page, err := e.scanBooked(mapQueued, actorPrefix(a), "", 1)
	if len(page) == 0 {
		return nil, err
	}
	return decodeStored(page[0].Value)
}
