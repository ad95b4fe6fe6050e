package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A run continues behind a wait for any only when the delegates that have lost have ended. So the sweep first decides
// the join and cancels its delegates, and answers the join when it has counted them all. To the run that looks like a slow sweep.

// decideIfFirst decides a join for any whose delegate with the index first has ended before the others. First is -1 if none has ended.
func (s sweeper) decideIfFirst(join engine.ID, t *ledger.JoinCount, first int, last *ledger.Changes) error {
	if t.All || t.Decision != nil || first < 0 || t.Ended == t.Delegates {
		return nil
	}
	return s.look(t.For, func(p *flow.Pending) {
		if p.Request.IsRun() && p.OpenAsk(join) != nil && !mutant.Is(mutant.LosersOverlap) {
			t.Decision, last.Chore = &ledger.Decision{Winner: first, When: s.e.set.Now()}, flow.LossOf(join)
		}
	})
}

// cancelLosers does a chore JoinCanceled that has Lost. If the join is not decided yet, its run has withdrawn it.
func (s sweeper) cancelLosers(c *ledger.Chore, last *ledger.Changes) error {
	t, err := s.e.ledger.JoinCount(c.Join)
	if t == nil || err != nil {
		return err
	}
	if t.Decision == nil {
		t.Decision = &ledger.Decision{Winner: -1}
		last.SetJoinCount(c.Join, t)
	}
	return s.cancelDelegates(c.Join, c.Text)
}

// answerDecided answers a decided join whose delegates have ended.
func (s sweeper) answerDecided(a *engine.Ask, d *ledger.Decision) error {
	if d.Winner >= 0 {
		return s.answerAny(a, d.Winner, d.When)
	}
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		return s.replyToJoin(p, a, engine.Answered{Outcome: engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, flow.UnwantedReason)}}, answers{})
	})
	return err
}

// watchBelowLoser lets the chore of a lost delegate watch an open delegate or Finally below that delegate, and reports whether there is one.
// Other undos may wait for a partner that is down, which is often why the delegate has lost. mu is held, and released meanwhile.
func (e *Engine) watchBelowLoser(c *ledger.Chore) (bool, error) {
	f := e.mu.flow
	if c.Kind != ledger.DelegateEnded || !f.JoinIsLost(c.Join) {
		return false, nil
	}
	passed, err := e.visitAftermath(c.Delegate, map[engine.ID]bool{}, func(p *flow.Pending) bool {
		if u := p.Request.Undo; u != nil && !u.Finally || !f.JoinIsLost(c.Join) {
			return true
		}
		f.WatchUndo(p.Request.ID, flow.Watch{Chore: c.Key(), Passed: len(c.Awaits)})
		return false
	})
	return !passed && err == nil, err
}
