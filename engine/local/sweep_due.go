package local

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// expire closes a question whose time is over. An offer that has come in time counts instead, even if the step
// does not wait for the question yet: the question then stays open until it does.
func (s sweeper) expire(question engine.ID) error {
	a, err := s.e.ledger.Question(question)
	if a == nil {
		return err
	}
	s.e.mu.Lock()
	end, _ := s.e.mu.flow.Ledger.Chores.Range()
	s.e.mu.Unlock()
	b, err := s.firstOffer(ledger.SlotOf(a), end, a)
	switch {
	case err != nil:
	case b != nil && !b.Made.After(a.Expires) && !mutant.Is(mutant.OfferExpires):
		_, err = s.give(a, end, &ledger.Changes{})
	default:
		_, err = s.close(question, expired)
	}
	return err
}

func expired(a *engine.Ask) (engine.Outcome, error) {
	fail := engine.Fail(engine.ErrExpired, fmt.Sprintf("the question %q had no answer within %v", a.Name, a.Expires.Sub(a.Asked)))
	return engine.Outcome{Failure: fail}, nil
}

// sweepIfDue begins a sweep if there are chores, or a question or an answer is due. The sweep has a goroutine of
// its own, since the store may be in another system. mu is held.
func (e *Engine) sweepIfDue(now time.Time) (time.Duration, error) {
	f, due := e.mu.flow, &e.mu.flow.Ledger.Due
	if due.Next() == 0 && !f.HasChores() || f.Sweeping || e.mu.closing {
		return never, nil
	}
	if wait := time.Duration(due.Next() - record.Nanos(now)); wait > 0 && !f.HasChores() {
		return wait, nil
	}
	f.Sweeping = true
	from := due.BeginSweep()
	e.owned.Go(func() {
		if d := e.set.disk.SweepDelay; d > 0 {
			select {
			case <-e.quit:
			case <-time.After(d):
			}
		}
		next, err := from, e.doChores() // first, so that an offer which has come in time counts
		if err == nil && from != 0 && from <= record.Nanos(now) {
			next, err = e.sweep(from, now)
		}
		if err != nil {
			next = from
			select {
			case <-e.quit:
			case <-time.After(lookEvery):
				e.again.Warn("local engine: offers, waits for many and the expiry of questions are late", "dir", e.set.dir, "error", err)
			}
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		f.Sweeping = false
		due.EndSweep(next)
		if e.mu.swept != nil {
			close(e.mu.swept)
			e.mu.swept = nil
		}
		e.wakeClock()
	})
	return never, nil
}

// sweep expires the questions, forgets the answers, makes the cancels and wakes the runs that are due, and returns the time of
// the next one.
func (e *Engine) sweep(from int64, now time.Time) (next int64, err error) {
	o := operator{e: e}
	for due, err := range e.ledger.Due(from) {
		switch {
		case err != nil:
		case record.Nanos(due.When) > record.Nanos(now):
			return record.Nanos(due.When), nil
		case due.Kind == ledger.QuestionExpires:
			err = sweeper{o}.expire(due.ID)
		case due.Kind == ledger.CancelIsDue:
			_, err = o.locked(func(*flow.Flow) (engine.Position, error) {
				return e.cancelDue(engine.Stop{ID: due.ID, Reason: due.Reason}, due.When)
			})
		case due.Kind == ledger.RunWakes:
			err = sweeper{o}.wakeRun(due)
		case due.Kind == ledger.RunLapses:
			err = sweeper{o}.lapseRun(due)
		case due.Kind == ledger.OfferLapses:
			err = sweeper{o}.lapseOffer(due)
		default:
			_, err = o.locked(func(*flow.Flow) (engine.Position, error) {
				return e.recordProgress(nil, record.OpLapsed, &record.ProgressOp{ID: due.ID, Due: due.When})
			})
		}
		if err != nil {
			return 0, err
		}
	}
	return 0, nil
}
