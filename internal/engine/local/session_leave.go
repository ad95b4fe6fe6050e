package local

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Fail declares a worker failed, as if its process had died: its later records are
// rejected, and its actors are placed anew once that is committed. It is for tests of code
// that uses an engine.
func (e *Engine) Fail(s engine.Session) error { return e.FailWithin(context.Background(), s) }

// FailWithin is Fail, but waits for the commit no longer than ctx: a server must be able to
// close while its journal is away.
func (e *Engine) FailWithin(ctx context.Context, s engine.Session) error {
	ls, ok := s.(*session)
	if !ok || ls.e != e {
		return fmt.Errorf("fail session %d: not one of this engine", s.Number())
	}
	return e.end(ctx, ls.m, false)
}

// Die ends the session as the death of its process would.
func (s *session) Die(ctx context.Context) error { return s.e.end(ctx, s.m, false) }

// end takes a worker out: its failure, or its leaving, is recorded and committed before
// its actors are placed anew. When ctx ends before that, as it may at a source that is cut
// off, the worker is out all the same, and the rest is done in the background. So it
// does when the disk is full: the end is recorded later.
func (e *Engine) end(ctx context.Context, m *flow.Member, left bool) (err error) {
	defer e.endOnPanic("the end of process "+m.Name, &err)
	if g := e.gathering; g != nil { // it may have failed before its listing
		e.mu.hold(func() { g.heardFrom(m.Number) })
	}
	if err := e.gathered(ctx); err != nil {
		return err
	}
	gone, at, err := e.recordEnd(m, left)
	switch {
	case err != nil:
		e.endAfter(endRetry, m, left)
		return err
	case at == 0:
		return nil
	case mutant.Is(mutant.FailureBeforeRecord):
		return e.moveOn(m, gone)
	}
	if err = e.commitWithin(ctx, at); err == nil {
		return e.moveOn(m, gone)
	}
	if ctx.Err() != nil {
		e.beside(func() {
			if e.commit(at) == nil {
				_ = e.moveOn(m, gone) // it fails only if the engine has failed meanwhile
			}
		})
	}
	return err
}

// endRetry is how long to wait after an end that could not be recorded.
const endRetry = time.Second

// endAfter calls end after d, unless the engine closes before.
func (e *Engine) endAfter(d time.Duration, m *flow.Member, left bool) {
	e.beside(func() {
		select {
		case <-e.quit:
		case <-time.After(d):
			_ = e.end(context.Background(), m, left) // after an error it tries again
		}
	})
}

// beside runs f on a goroutine of the engine, unless that is at its end.
func (e *Engine) beside(f func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.usable() == nil {
		e.spawn(f)
	}
}

// recordEnd fences m and records its end. Others may use the flow in between, but the
// actors and requests of m stay as they are until moveOn.
func (e *Engine) recordEnd(m *flow.Member, left bool) (abandoned []engine.ID, at engine.Position, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	err = e.usable()
	if m.Ending || m.Gone && err != nil { // the end of the engine was its own
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, err
	}
	m.Ending = true
	e.mu.flow.Placement.Expel(m)
	l := record.Losses{Sessions: []uint64{m.Number}, Left: left, When: e.set.Now()}
	abandoned, at, err = e.recordLosses(l, func(p *flow.Pending) bool { return p.Worker == m })
	if err != nil {
		m.Ending = false
		return nil, 0, err
	}
	e.drop(m)
	e.noteReleaseChange(m)
	e.mu.flow.ReviewFirings()
	return abandoned, at, nil
}

// drop takes m out of the living. mu is held.
func (e *Engine) drop(m *flow.Member) {
	if i := slices.Index(e.mu.members, m); i >= 0 {
		e.mu.members = slices.Delete(e.mu.members, i, i+1)
		e.roster.Change(nil, m.Number)
		close(m.Fenced)
	}
}

// fenceAll ends every session, without a record. mu is held.
func (e *Engine) fenceAll() {
	var ended []uint64
	var holders []*limiter.Holder
	for _, m := range e.mu.members {
		e.mu.flow.Placement.Expel(m)
		close(m.Fenced)
		ended, holders = append(ended, m.Number), append(holders, &m.Permits)
	}
	if e.limiter != nil { // else the engine is being opened
		e.limiter.Dismiss(holders...)
	}
	e.mu.members = nil
	e.roster.Change(nil, ended...)
}

// moveOn places the actors of m anew, whose end is committed, and tells the workers that
// run its callees.
func (e *Engine) moveOn(m *flow.Member, abandoned []engine.ID) error {
	e.limiter.Dismiss(&m.Permits)
	slices.SortFunc(abandoned, engine.ID.Compare)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.mu.failed != nil {
		return unavailable(e.mu.failed)
	}
	e.replace(m)
	for _, id := range abandoned {
		if p := e.mu.flow.Requests[id]; p != nil && p.Status == flow.InFlow && p.Hosted() {
			p.Worker.Handler.CallerGone(p.Request)
		}
		e.shareMutex()
	}
	return nil
}

// recordLosses decides the fate of the requests for which lost holds, and records it in
// parts: each hold of the mutex decides, records and applies one part. The last record ends
// the sessions. After a crash in between the next opening does the rest, since no attempt
// is counted twice. It returns the callees at living workers whose caller's attempt is
// lost. mu is held.
func (e *Engine) recordLosses(l record.Losses, lost func(*flow.Pending) bool) (abandoned []engine.ID, at engine.Position, err error) {
	f := e.mu.flow
	part := record.Losses{Failing: l.Sessions, Left: l.Left, When: l.When}
	for _, p := range f.Requests {
		behind, err := e.behindBacklog(p, lost)
		if err != nil {
			return nil, 0, err
		}
		flow.Lose(&part, p, lost, behind || f.HasNeverHadPlace(p), e.limiter)
		if p.Abandoned(lost) {
			abandoned = append(abandoned, p.Request.ID)
		}
		f.Seen++
		if !f.HoldIsFull() {
			continue
		}
		if len(part.Failing)+len(part.Counted)+len(part.Orphans) > 0 {
			if _, err := e.recordLoss(&part); err != nil {
				return nil, 0, err
			}
			part = record.Losses{Left: l.Left, When: l.When}
		}
		e.shareMutex()
		if e.usable() != nil {
			return nil, 0, e.usable()
		}
	}
	part.Sessions, part.Failing = l.Sessions, nil
	at, err = e.recordLoss(&part)
	return abandoned, at, err
}

func (e *Engine) recordLoss(l *record.Losses) (engine.Position, error) {
	// A record is the same whatever the order of a map.
	slices.SortFunc(l.Counted, func(x, y record.Count) int { return x.ID.Compare(y.ID) })
	slices.SortFunc(l.Orphans, engine.ID.Compare)
	w := record.NewEncoder()
	defer w.Free()
	w.Lost(l)
	return e.recordOp(w, func(at engine.Position) {
		for _, s := range l.Sessions {
			e.mu.flow.NoteComing(l.Kind(), s, l.When)
		}
		e.mu.flow.ApplyLosses(l, at)
	})
}

// outliveCaller lets an undo survive the end by force of the caller in which it is nested: it
// gets its own step as an undo. mu is held.
func (e *Engine) outliveCaller(p *flow.Pending) error {
	if p.Request.Undo == nil || !p.LacksUndo(p.Request.Undo.Of) {
		return nil
	}
	again := flow.Independent(p.Request)
	again.ID, again.Step, again.InPlace = again.ID.Again(), 1, false
	again.Undo.When = engine.UndoOnError // a deferred method keeps the failure that it has
	_, err := e.recordProgress(record.OpUndo, record.UndoOp(p.Request.ID, again))
	return err
}
