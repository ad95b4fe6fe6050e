package local

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/agenda"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// expire closes a question whose time is over. An offer that has come in time counts instead, even if the step
// does not wait for the question yet: the question then stays open until it does.
func (s sweeper) expire(question engine.ID) error {
	a, err := s.e.ledger.Question(question)
	if a == nil {
		return err
	}
	if err := s.e.whyUndecided(a); err != nil {
		return err
	}
	var end uint64
	s.e.mu.read(func() { end, _ = s.e.mu.flow.Ledger.Chores.Range() })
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
	fail := engine.Fail(engine.ErrExpired, fmt.Sprintf("the event %q did not arrive within %v", a.Name, a.Expires.Sub(a.Asked)))
	return engine.Outcome{Failure: fail}, nil
}

// sweepIfDue begins a turn of the sweep if there are chores, or entries that are due. The sweep has a goroutine of
// its own, since the store may be in another system. mu is held.
func (e *Engine) sweepIfDue(now time.Time) (time.Duration, error) {
	f, due, a := e.mu.flow, &e.mu.flow.Ledger.Due, &e.agenda
	if f.Sweeping || e.mu.closing {
		return never, nil
	}
	wait, delay := min(e.resumeIfDue(now), a.UntilNextTurn(f, now)), e.set.disk.SweepDelay
	if wait == 0 {
		delay = 0
	}
	if next := a.NextPass(due); next > record.Nanos(now) {
		wait = min(wait, time.Duration(next-record.Nanos(now)))
	} else if next != 0 && a.BeginPass(due, now) {
		wait = 0
	}
	if wait > 0 && !f.HasChores() && !f.HasTicketWork() {
		return wait, nil
	}
	first, end := f.Ledger.Chores.Range()
	share := max(min(agenda.TurnShare, f.Pages.Limit), int(end-first)) // so that many chores do not starve the lanes
	f.Sweeping = true
	e.spawn(func() { e.sweep(delay, share) })
	return never, nil
}

// sweep is one turn: it does the chores, and then a share of the due entries of each lane.
func (e *Engine) sweep(delay time.Duration, share int) {
	if delay > 0 {
		select {
		case <-e.quit:
		case <-time.After(delay):
		}
	}
	err := e.doChores() // first, so that an offer which has come in time counts
	if err == nil {
		err = e.beginUndos()
	}
	if err == nil {
		err = sweeper{operator{e: e}}.requeueChores()
	}
	if err == nil {
		err = e.givePlaces()
	}
	if err == nil {
		err = e.agenda.TakeTurn(dueSweep{e}, share)
	}
	if err != nil {
		select {
		case <-e.quit:
		case <-time.After(lookEvery):
			e.again.Warn("local engine: the delivery of buffered events, waits for many results, and the timeouts of waits are delayed", "dir", e.set.dir, "error", err)
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.Sweeping = false
	e.agenda.NoteSkipped(e.mu.flow)
	if e.mu.swept != nil {
		close(e.mu.swept)
		e.mu.swept = nil
	}
	e.wakeClock()
}

// dueSweep implements agenda.Sweep.
type dueSweep struct{ e *Engine }

func (d dueSweep) Hold(do func(*flow.Flow)) { d.e.mu.hold(func() { do(d.e.mu.flow) }) }
func (d dueSweep) Ledger() ledger.Reader    { return d.e.ledger }

// Read implements agenda.Sweep.
func (d dueSweep) Read(due *ledger.DueEntry) (*flow.Pending, error) {
	d.e.readForDue(due)
	return d.e.readStored(due.ID)
}

// Postpone implements agenda.Sweep.
func (d dueSweep) Postpone(due *ledger.DueEntry, why error) {
	d.Hold(func(f *flow.Flow) { f.Ledger.Due.Postpone(due) })
	d.e.postpone(why, due.ID, func(f *flow.Flow) { f.Ledger.Due.Resume() })
}

// Do does the work of an entry whose time has come.
func (d dueSweep) Do(due *ledger.DueEntry) error {
	s := sweeper{operator{e: d.e}}
	if err := s.e.set.disk.readable(); err != nil {
		return err
	}
	s.e.readForDue(due)
	switch due.Kind {
	case ledger.QuestionExpires:
		return s.expire(due.ID)
	case ledger.RunWakes:
		return s.wakeRun(due)
	case ledger.RunLapses:
		return s.lapseRun(due)
	case ledger.IDLapses:
		return s.forgetID(due)
	case ledger.OfferLapses:
		return s.lapseOffer(due)
	case ledger.BatchIsDue:
		return s.lookAtBatch(due)
	case ledger.ReplyLapses:
		return s.lapseReply(due)
	case ledger.KeysLapse:
		return s.lapseKeys(due)
	case ledger.DepartureLapses:
		return s.lapseDeparture(due)
	}
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		if due.Kind == ledger.CancelIsDue {
			return s.e.cancelDue(engine.Stop{ID: due.ID, Reason: due.Reason}, due.When)
		}
		return s.e.recordProgress(record.OpLapsed, &record.ProgressOp{ID: due.ID, Due: due.When})
	})
	return err
}
