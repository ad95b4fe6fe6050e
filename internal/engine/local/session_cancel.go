package local

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// recordCancels is Send, and Finish (with o), for effects that cancel invocations.
func (s *session) recordCancels(by engine.Attempt, made *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	for {
		if at, err := s.tryCancels(by, made, o); !errors.Is(err, errStoredAgain) {
			return at, err
		}
	}
}

// errStoredAgain says that an invocation has left the memory between its loading and the record of its cancel. The record would not
// mark the invocation, which could then continue until the sweep brings the cancel.
// The same holds for a run that has ended or started meanwhile.
var errStoredAgain = errors.New("a canceled invocation is stored again")

func (s *session) tryCancels(by engine.Attempt, made *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	e, open := s.e, *made
	var loaded []*flow.Pending
	var err error
	if open.Stops, loaded, err = e.cancelable(made.Stops); err != nil {
		return 0, err
	}
	unstarted, err := e.cancelNextRuns(&open, made.Stops)
	if err != nil {
		return 0, err
	}
	here, crossing, err := s.divide(by, &open, o, made.Stops)
	if err != nil {
		return 0, err
	}
	ef := new(e.effectsOf(by, here))
	ef.Now, ef.Canceled, ef.Unstarted = e.set.Now(), loaded, unstarted
	at, err := s.recordCrossing(by, ef, crossing, o)
	if err == nil {
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, x := range open.Stops {
			e.spreadOrLeave(x.ID)
		}
		if open.Stops != nil && len(e.mu.flow.UntoldJoins) > 0 {
			e.interruptLosers()
		}
	}
	return at, err
}

// cancelable returns the stops that have an effect, and loads their invocations, so that the record
// marks them.
func (e *Engine) cancelable(stops []engine.Stop) (open []engine.Stop, loaded []*flow.Pending, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, x := range stops {
		p, err := e.fetchOpen(x.ID)
		if err != nil {
			return nil, nil, err
		}
		if p != nil && p.Request.Undo == nil {
			open, loaded = append(open, x), append(loaded, p)
		}
		e.shareMutex()
	}
	return open, loaded, nil
}

// cancelNextRuns adds an offer of the kind engine.OfferCancel to ef for each stop that is not among ef.Stops, and whose next run is about
// to start. It returns the ids of all runs that such stops have missed.
func (e *Engine) cancelNextRuns(ef *engine.Effects, asked []engine.Stop) (missed []engine.ID, _ error) {
	for _, x := range asked {
		if slices.Contains(ef.Stops, x) {
			continue
		}
		a, awaits, err := e.awaitsNextRun(x.ID)
		if missed = append(missed, x.ID); err != nil {
			return nil, err
		}
		if awaits {
			reason, _ := json.Marshal(x.Reason)                                                                 // a string always encodes
			at := slices.IndexFunc(ef.Offers, func(o engine.Offer) bool { return o.Kind == engine.OfferStart }) // the stops of a record come before its starts
			if at < 0 {
				at = len(ef.Offers)
			}
			ef.Offers = slices.Insert(slices.Clip(ef.Offers), at, engine.Offer{Actor: a, Name: engine.CancelName, Value: reason, Kind: engine.OfferCancel})
		}
	}
	return missed, nil
}

// fetchOpen is fetch for an invocation that has not ended. mu is held.
func (e *Engine) fetchOpen(id engine.ID) (*flow.Pending, error) {
	p, err := e.find(id)
	if p != nil && p.Status != flow.Failed && err == nil {
		p, err = e.fetch(id, engine.ID{})
	}
	if p == nil || p.Status == flow.Failed {
		return nil, err
	}
	return p, err
}

// spreadOrLeave spreads the cancel of an invocation. After an error the sweep does that. mu is held.
func (e *Engine) spreadOrLeave(id engine.ID) {
	p, err := e.fetchOpen(id)
	if p != nil && err == nil {
		err = e.spread(p)
	}
	if err != nil {
		e.again.Warn("local engine: a cancellation is delayed", "invocation", id.String(), "error", err)
	}
}

// spread lets a cancel reach p and its callees, and shares the mutex meanwhile. It may be repeated. mu is held.
func (e *Engine) spread(p *flow.Pending) error {
	m := e.mu.flow.CancelOf(p)
	switch {
	case m == nil || p.Status == flow.Ended:
		return nil
	case p.WakesForCancel(), p.IsHeldByEffect(), p.Status == flow.InFlow && p.IsPastReturn():
	case p.Status == flow.Scheduled, p.Status == flow.Parked, (m.Early || p.Retrying) && !p.Hosted() && p.Child == nil && p.Ending == nil:
		_, err := e.conclude(p, &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, m.Reason)}, record.FlagStopped)
		return err
	}
	if err := e.wakeForCancel(p); err != nil {
		return err
	}
	e.mu.flow.Interrupt(p)
	for _, join := range p.JoinsToCancel() {
		if err := cmp.Or(e.cancelJoin(join, m.Reason), e.interruptDelegates(join)); err != nil {
			return err
		}
		var err error
		if p, err = e.reloadCanceled(p); p == nil || err != nil {
			return err
		}
	}
	var replies []*record.ProgressOp
	for _, a := range p.Asks() {
		if a.Name != "" && !a.Shielded { // a join waits for the answers of the cancelled
			replies = append(replies, e.mu.flow.CanceledReply(&a, m))
		}
	}
	if replies != nil {
		if _, err := e.recordProgress(record.OpReply, replies...); err != nil {
			return err
		}
		e.searchDeadlock(p)
	}
	for c := range e.awaited(p) {
		if c.InheritsCancel() {
			if err := e.spread(c); err != nil {
				return err
			}
		}
	}
	e.shareMutex()
	return nil
}

// reloadCanceled returns p after the mutex was released, and loads p if the sweep has stored it meanwhile. It returns nil if p has ended.
// mu is held.
func (e *Engine) reloadCanceled(p *flow.Pending) (*flow.Pending, error) {
	if e.mu.flow.Requests[p.Request.ID] == p {
		return p, nil
	}
	loaded, err := e.fetchOpen(p.Request.ID)
	if loaded == nil || err != nil || e.mu.flow.CancelOf(loaded) == nil { // a later run may have the id
		return nil, err
	}
	return loaded, nil
}

// wakeForCancel lets a run enter the flow again if it is suspended or parked. mu is held.
func (e *Engine) wakeForCancel(p *flow.Pending) error {
	if p.Status != flow.Parked || !p.WakesForCancel() {
		return e.wake(p)
	}
	if err := e.skipCalls(e.mu.flow.GivenUpCalls(p), runGivenUp); err != nil {
		return err
	}
	w := record.NewEncoder()
	defer w.Free()
	stay := p.AllEntries()
	w.Resumed(p.Request.ID, stay)
	_, err := e.recordOp(w, func(at engine.Position) { e.mu.flow.Resume(p, stay, at) })
	return err
}

// interruptDelegates tells the workers of the cancel that holds for the delegates of a join, and for all below
// them. So none of them begins an action after the cancel has returned, however far the sweep lags. mu is held, and
// released meanwhile.
func (e *Engine) interruptDelegates(join engine.ID) error {
	var delegates []engine.ID
	var err error
	e.mu.without(func() { delegates, err = e.ledger.Delegates(join) })
	// The last ones first: a delegate that ends would else let the next one begin.
	for _, id := range slices.Backward(delegates) {
		var p *flow.Pending
		if err == nil {
			p, err = e.find(id)
		}
		if p != nil && p.DelegateOf(join) {
			err = e.interruptTree(p)
		}
		e.shareMutex()
	}
	return err
}

// interruptLosers is interruptDelegates for the closed joins that the sweep has not reached, each once. A cancel cannot find
// their delegates from above, since the invocation that has waited for them may have ended. mu is held, and released meanwhile.
func (e *Engine) interruptLosers() {
	joins := slices.Collect(maps.Keys(e.mu.flow.UntoldJoins))
	e.mu.without(func() {
		slices.SortFunc(joins, engine.ID.Compare) // so that a simulation repeats
	})
	for _, join := range joins {
		if _, untold := e.mu.flow.UntoldJoins[join]; !untold {
			continue
		}
		if err := e.interruptDelegates(join); err != nil { // the sweep cancels them
			e.again.Warn("local engine: a cancellation is delayed", "join", join.String(), "error", err)
			return
		}
		delete(e.mu.flow.UntoldJoins, join)
	}
}

// interruptTree is interruptDelegates for one invocation. mu is held, and released meanwhile.
func (e *Engine) interruptTree(p *flow.Pending) error {
	if p.Status == flow.InFlow {
		e.mu.flow.Interrupt(p)
	}
	for _, join := range p.JoinsToCancel() {
		if err := e.interruptDelegates(join); err != nil {
			return err
		}
	}
	for c := range e.awaited(p) {
		if c.InheritsCancel() {
			if err := e.interruptTree(c); err != nil {
				return err
			}
		}
	}
	return nil
}

// cancelDue does the work for an entry of ledger.Due that is a deadline or a cancel. mu is held.
func (e *Engine) cancelDue(x engine.Stop, due time.Time) (engine.Position, error) {
	p, err := e.fetchOpen(x.ID)
	if p != nil && p.CancelMark == nil && err == nil {
		_, err = e.recordProgress(record.OpStop, flow.CancelOp(x, e.set.Now()))
	}
	if p != nil && err == nil {
		err = e.spread(p)
	}
	if err != nil {
		return 0, err
	}
	return e.recordProgress(record.OpLapsed, &record.ProgressOp{ID: x.ID, Due: due})
}

// Holders implements engine.Operator. It looks for the holder twice, since an invocation may go to
// sleep or wake while the questions are read.
func (o operator) Holders(ctx context.Context, a engine.Actor) (ids []engine.ID, err error) {
	var stored *flow.Pending
	look := func(f *flow.Flow) error {
		if id, held := f.Holder(a, stored); held {
			ids = append(ids, id)
		}
		return nil
	}
	if err := a.Check(); err != nil {
		return nil, &engine.Error{Code: engine.ErrBadMethod, Err: err}
	}
	if err := o.e.awaitFirstRun(ctx, a); err != nil {
		return nil, err
	}
	if stored, err = o.e.firstStored(a); err == nil {
		err = o.looked(look)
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
		ids, err = o.addRun(ids, a)
	}
	if err == nil {
		err = o.looked(look)
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids), err
}

// addAsker adds an invocation that has an open question to ids, unless it cleans up.
func (o operator) addAsker(ids []engine.ID, asker engine.ID) ([]engine.ID, error) {
	err := sweeper{o}.look(asker, func(p *flow.Pending) {
		if !p.CleansUp() {
			ids = append(ids, asker)
		}
	})
	return ids, err
}

// firstStored returns the oldest tell of an actor in the backlog, or nil.
func (e *Engine) firstStored(a engine.Actor) (*flow.Pending, error) {
	page, err := e.ledger.Queued(ledger.QueuedFor(a, 0), 1)
	if len(page) == 0 {
		return nil, err
	}
	return flow.DecodeStored(page[0].Row)
}
