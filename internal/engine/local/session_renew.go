package local

import (
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// renew is Send for a join with an engine.Renewal. The rules are in internal/flow/reopen.go.
func (s *session) renew(by engine.Attempt, sent *engine.Effects) (engine.Position, error) {
	if len(sent.Requests) != 1 || sent.Requests[0].Delegation == nil || sent.Progress.Join.Renews.Failure == nil {
		return 0, errors.New("send: a renewal needs one child and its error")
	}
	for {
		if at, err := s.tryRenew(by, *sent); !errors.Is(err, errOutdated) {
			return at, err
		}
	}
}

// tryRenew returns errOutdated if the ledger has changed, or a parked call of the delegate has ended, since the row of the delegate was read.
func (s *session) tryRenew(by engine.Attempt, sent engine.Effects) (engine.Position, error) {
	e, r, join := s.e, sent.Requests[0], sent.Progress.Join
	var moves uint32
	e.mu.read(func() { moves = e.mu.flow.Ledger.Stored.Moves(r.ID) })
	var openCalls []engine.ID
	ended, err := e.lastRow(r.ID)
	if err == nil {
		openCalls, err = e.learnResumedCalls(ended)
	}
	if err != nil {
		return 0, err
	}
	undos, err := e.openUndos(ended)
	if err != nil {
		return 0, err
	}
	reopens, reports, refusal := flow.RenewalOp(ended, r, e.origin, join.Renews.Joins, undos)
	if refusal == nil {
		e.awaitRoom(len(reopens.Body))
	}
	sent.Requests = nil
	ef, w := new(e.effectsOf(by, &sent)), s.encoder(by)
	defer w.Free()
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := s.author(by, &sent, nil)
	if err != nil {
		return 0, err
	}
	if moves != e.mu.flow.Ledger.Stored.Moves(r.ID) || slices.ContainsFunc(openCalls, e.hasLeftFlow) {
		return 0, errOutdated
	}
	if err := e.mu.flow.WriteProgress(w, p, by, sent.Progress, new([]engine.Response)); err != nil {
		return 0, err
	}
	if joins := join.Renews.Joins; len(joins) > 0 && p.KeepsError(joins[len(joins)-1], r.Delegation.Name) {
		refusal = errors.New("its error is a final result, and a resume only continues unfinished work")
	}
	if refusal == nil {
		var ofCalls []*engine.Request
		ofCalls, refusal = e.mu.flow.MayRenew(ended)
		reports = append(reports, ofCalls...)
	}
	returnEvents := func() {}
	if refusal == nil {
		reopens.When = e.set.Now()
		w.Progress(record.OpLoaded, reopens)
		returnEvents = e.mu.flow.WriteReportedEvents(w, ended.Request)
	} else {
		failure := join.Renews.Failure
		if u, ok := errors.AsType[*flow.Undeclared](refusal); ok {
			failure = u.Answer(failure)
		} else if failure.PassesParked() {
			failure = flow.NotResumed(failure, refusal)
		}
		reports = nil
		e.set.Logger.Warn("a failed child is not resumed, and keeps its error", "actor", p.Request.Actor.String(), "delegate", r.Delegation.Name, "cause", refusal.Error())
		w.Progress(record.OpReply, &record.ProgressOp{
			Invocation: by.ID, ID: join.Question, When: e.set.Now(), Actor: p.Request.Actor, Method: p.Request.Method, Out: engine.Outcome{Failure: failure},
		})
	}
	reports = e.sendable(reports, e.set.Now())
	for _, report := range reports {
		w.Request(report, engine.ID{}, false)
	}
	flow.WriteEffects(w, by.ID, ef)
	return e.recordOp(w, func(at engine.Position) {
		e.mu.flow.ApplyProgress(w, at)
		e.mu.flow.SendUndos(&record.Ending{Undos: reports}, at)
		returnEvents()
	})
}

// learnResumedCalls calls LearnResumedCalls of a last row, and returns its parked calls that have not ended. mu is not held.
func (e *Engine) learnResumedCalls(ended *flow.Pending) (open []engine.ID, err error) {
	err = ended.LearnResumedCalls(func(call engine.ID) (*engine.Outcome, error) {
		var hasEnded bool
		e.mu.read(func() { hasEnded = e.hasLeftFlow(call) })
		if !hasEnded {
			open = append(open, call)
			return nil, nil
		}
		l, err := e.lookBack(call)
		if err != nil {
			return nil, err
		}
		if l.Outcome != nil && large.Is(l.Outcome.Value) { // the journal may outlast the chunks of its outcomes
			if err = e.KeepChunks(e.lease.patience, large.ChunksIn(l.Outcome.Value)); errors.Is(err, engine.ErrNotFound) {
				return nil, nil
			}
		}
		return l.Outcome, err
	})
	return open, err
}

// hasLeftFlow reports whether an invocation is no longer in memory. mu is held.
func (e *Engine) hasLeftFlow(id engine.ID) bool { return e.mu.flow.Requests[id] == nil }

// openUndos returns the invocations that still have to take back the effects of a last row, which may be nil. For a run it also returns
// the ended undos that are workflows, whose ids the next undos must avoid. mu is not held.
func (e *Engine) openUndos(ended *flow.Pending) (open []engine.ID, _ error) {
	if ended == nil {
		return nil, nil
	}
	for _, u := range ended.Undos() {
		found := ended.Request.IsRun() && u.Method == engine.WorkflowMethod
		for _, id := range replay.UndoInvocations(u, e.origin) {
			if err := (sweeper{operator{e: e}}).look(id, func(p *flow.Pending) { found = found || p.Request.Undo != nil }); err != nil {
				return nil, err
			}
			if found {
				open = append(open, id)
			}
		}
	}
	return open, nil
}

// lastRow returns the row that the ledger keeps of an ended invocation, or nil. mu is not held.
func (e *Engine) lastRow(id engine.ID) (*flow.Pending, error) {
	row, err := e.ledger.EndedRow(id)
	if err != nil {
		return nil, err
	}
	return flow.DecodeStored(row)
}

// forgetDelegates removes the failed delegates that have ended in a method, and that an erasure covers. mu is not held.
func (e *Engine) forgetDelegates(ctx context.Context, covers func(engine.Actor, engine.ID) bool) error {
	for ended, err := range e.ledger.EndedRuns(ctx) {
		if err == nil && covers(ended.Request.Actor, ended.ID) && !ended.Request.IsRun() {
			x := &ledger.Changes{}
			x.RemoveEndedRun(ended.ID)
			err = sweeper{operator{e: e}}.book(x)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
