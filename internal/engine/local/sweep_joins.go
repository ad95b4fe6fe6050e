package local

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// count does the first chores that are about the same join: it counts their delegates, and answers the join if that
// is due. The new count is recorded with their end, so that none is counted twice.
func (s sweeper) count(chores []ledger.Chore, last *ledger.Changes) error {
	join := chores[0].Join
	if n := slices.IndexFunc(chores, func(c ledger.Chore) bool {
		return c.Join != join || c.Kind != ledger.DelegateEnded && c.Kind != ledger.JoinChanged
	}); n >= 0 {
		chores = chores[:n]
	}
	last.Done = uint64(len(chores))
	t, err := s.e.ledger.JoinCount(join)
	if err != nil {
		return err
	}
	first := -1
	for _, c := range chores {
		switch {
		case c.Kind != ledger.DelegateEnded:
		case t == nil:
			if err := s.dropLate(join, c.Index, last); err != nil {
				return err
			}
		default:
			if early, err := s.setAsideIfEarly(&c, last); err != nil {
				return err
			} else if early {
				continue
			}
			t.Add(&c)
			if first < 0 {
				first = c.Index
			}
		}
	}
	if t == nil {
		return nil
	}
	if err := s.decideIfFirst(join, t, first, last); err != nil {
		return err
	}
	last.SetJoinCount(join, t)
	if err := s.answerIfDue(join, t, first); err != nil {
		return err
	}
	return s.storeAgain(t.For)
}

// answerIfDue answers a join that is open and has its answers. First is the index of a delegate that has ended, or -1.
func (s sweeper) answerIfDue(join engine.ID, t *ledger.JoinCount, first int) error {
	if (t.All || t.Decision != nil) && t.Ended < t.Delegates {
		return nil
	}
	a, err := s.e.ledger.Question(join)
	switch {
	case a == nil:
		return err
	case t.Decision != nil:
		return s.answerDecided(a, t.Decision)
	case t.All:
		return s.answerAll(a, t)
	}
	return s.answerAny(a, first, time.Time{})
}

// storeAgain moves an invocation back to the ledger that an answer or a cancel has loaded, if it still waits for many.
func (s sweeper) storeAgain(id engine.ID) error {
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		p := f.Requests[id]
		if p == nil || p.Join() == nil || p.StaysInMemory() {
			return 0, nil
		}
		return 0, s.e.sleepOn(p)
	})
	return err
}

// sleepOn stores an invocation again that was loaded, and is still asleep. mu is held.
func (e *Engine) sleepOn(p *flow.Pending) error {
	w := record.NewEncoder()
	defer w.Free()
	w.IDOp(record.OpStored, p.Request.ID)
	_, err := e.recordOp(w, func(engine.Position) { e.mu.flow.SleepOn(p) })
	return err
}

// answers are the answers with which the step after a join begins.
type answers struct {
	all     []engine.Answered
	undos   []*engine.Request // take back the successes of delegates among them
	used    ledger.Used       // says which results of delegates are among them
	decided time.Time         // is the time of the answer, if the join has waited for its losers since
}

// setResult puts the result of a delegate, as the ledger has it, at an index.
func (a *answers) setResult(index int, result []byte) error {
	x, err := record.DecodeProgress(result)
	if err != nil || index >= len(a.all) {
		return err
	}
	a.all[index] = engine.Answered{Name: x.Name, Outcome: x.Out}
	if x.Body == nil {
		return nil
	}
	u, err := record.DecodeUndo(x.Body)
	if err == nil && !u.IsReport() {
		a.undos = append(a.undos, flow.SentAs(u, engine.UndoOnError))
	}
	return err
}

// answerAll answers a join whose delegates have ended, unless a question of it is open.
func (s sweeper) answerAll(a *engine.Ask, t *ledger.JoinCount) error {
	got := answers{used: ledger.AllUsed}
	err := s.look(a.Invocation, func(p *flow.Pending) {
		if p.OpenAsk(a.ID) == nil || p.Join() != nil && len(p.Asks()) > 1 {
			return
		}
		got.all = make([]engine.Answered, t.Total)
		if p.Join() == nil { // the join of a run has no questions
			return
		}
		for _, k := range p.Keeps {
			q := flow.PartOf(p.Join(), k.ID)
			got.all[q.Index] = engine.Answered{Name: q.Name, Outcome: *k.Outcome}
		}
	})
	if got.all == nil {
		return err
	}
	size := 0
	for c, err := range s.e.ledger.ResultsOf(a.ID, t) {
		if err == nil {
			err = got.setResult(c.Index, c.Encoded)
		}
		if err != nil {
			return err
		}
		size += len(c.Encoded)
		if size > mostUnfitted {
			engine.FitAnswers(got.all)
			size = 0
		}
	}
	engine.FitAnswers(got.all)
	return s.answerJoin(a, engine.Answered{Outcome: engine.Outcome{Value: engine.EncodeAnswers(got.all)}}, got)
}

// mostUnfitted bounds the bytes of results that answerAll holds in memory at their full size.
const mostUnfitted = 8 * engine.AnswersLimit

// answerAny answers a join with the result of the delegate at an index, if that is not negative, or with the answer
// to one of its questions. Decided is answers.decided.
func (s sweeper) answerAny(a *engine.Ask, index int, decided time.Time) error {
	if index < 0 {
		answered := false
		if err := s.look(a.Invocation, func(p *flow.Pending) { answered = p.Join() != nil && len(p.Keeps) > 0 }); !answered {
			return err
		}
		return s.answerJoin(a, engine.Answered{}, answers{})
	}
	b, err := s.e.ledger.Result(a.ID, index)
	if err != nil {
		return err
	}
	got := answers{all: make([]engine.Answered, 1), used: ledger.OnlyUsed(b), decided: decided}
	if err := got.setResult(0, b.Encoded); err != nil {
		return err
	}
	return s.answerJoin(a, got.all[0], got)
}

// answerJoin records the answer to a join that is still open. In a wait for any, an answer to a question goes
// first: its sender was told that it counts.
func (s sweeper) answerJoin(a *engine.Ask, x engine.Answered, got answers) error {
	s.e.awaitRoom(len(x.Value))
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		switch j := p.Join(); {
		case j == nil && got.used != ledger.AllUsed: // a run keeps no name beside an answer
			x.Outcome = engine.Outcome{Value: engine.EncodeAnswers(got.all)}
		case j != nil && !j.All && len(p.Keeps) > 0:
			x, got = engine.Answered{Name: flow.PartOf(j, p.Keeps[0].ID).Name, Outcome: *p.Keeps[0].Outcome}, answers{}
		}
		at, err := s.replyToJoin(p, a, x, got)
		if errors.Is(err, engine.ErrTooLarge) { // for the journal; the queue must continue
			x.Outcome = engine.Outcome{Failure: engine.Fail(engine.ErrTooLarge, fmt.Sprintf("the answers have %d bytes, which is more than a record takes", len(x.Value))).Doubted()}
			return s.replyToJoin(p, a, x, got)
		}
		return at, err
	})
	return err
}

// replyToJoin records the answer to a join. The same record makes the undos of the delegates those of p, and
// says which results are used. mu is held.
func (s sweeper) replyToJoin(p *flow.Pending, a *engine.Ask, x engine.Answered, got answers) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	for _, u := range got.undos {
		w.Progress(record.OpUndo, record.UndoOp(p.Request.ID, u))
	}
	reply, changes := s.e.replyOp(a, x), &ledger.Changes{}
	reply.Due = got.decided
	if slices.ContainsFunc(got.all, func(x engine.Answered) bool { return x.Failure != nil && x.Failure.InDoubt() }) {
		reply.Kind = record.FailedInDoubt
	}
	if got.used != "" {
		changes.SetUsed(a.ID, got.used)
	}
	return s.recordReply(w, p, reply, changes)
}

// passOnCancel cancels the delegates of an invocation that is cancelled, and continues waiting for them.
func (s sweeper) passOnCancel(join engine.ID, reason string) error {
	t, err := s.e.ledger.JoinCount(join)
	if t == nil || err != nil {
		return err
	}
	return cmp.Or(s.cancelDelegates(join, reason), s.storeAgain(t.For))
}

// cancelDelegates cancels the delegates of a join that have not ended.
func (s sweeper) cancelDelegates(join engine.ID, reason string) error {
	t, err := s.e.ledger.JoinCount(join)
	if t == nil || t.Ended == t.Delegates {
		return err
	}
	ids, err := s.e.ledger.Delegates(join)
	// The last ones first: a delegate that ends would else let the next one begin.
	for _, id := range slices.Backward(ids) {
		if err == nil {
			err = s.cancelDelegate(join, id, reason)
		}
	}
	return err
}

// cancelDelegate cancels a delegate, unless it has ended, is cancelled already, or has answered that it is parked.
func (s sweeper) cancelDelegate(join, id engine.ID, reason string) error {
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.find(id)
		if p == nil || !p.DelegateOf(join) || p.CancelMark != nil {
			return 0, err
		}
		if p, err = s.e.fetchOpen(id); p == nil || err != nil {
			return 0, err
		}
		if _, err := s.e.recordProgress(record.OpStop, flow.CancelOp(engine.Stop{ID: id, Reason: reason}, s.e.set.Now())); err != nil {
			return 0, err
		}
		return 0, s.e.spread(p)
	})
	return err
}

// cancelJoin lets a cancel reach the delegates of a join, by a chore. mu is held.
func (e *Engine) cancelJoin(join engine.ID, reason string) error {
	c := ledger.Chore{Kind: ledger.JoinCanceled, Join: join, Text: reason}
	x := &record.BookedOp{Chore: c.Encode()}
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(x)
	_, err := e.recordOp(w, func(engine.Position) { e.mu.flow.ApplyBooked(x) })
	return err
}

// dropJoin cancels the delegates of a join that is over, and removes it from the ledger.
func (s sweeper) dropJoin(join engine.ID, last *ledger.Changes) error {
	if err := s.cancelDelegates(join, flow.UnwantedReason); err != nil {
		return err
	}
	used, err := s.e.ledger.Used(join)
	if err != nil {
		return err
	}
	t, err := s.e.ledger.JoinCount(join)
	if err != nil {
		return err
	}
	for c, err := range s.e.ledger.ResultsOf(join, t) {
		switch {
		case err != nil:
		case used.Has(c):
			last.RemoveResult(c)
		default:
			err = s.dropUnused(c, last)
		}
		if err == nil {
			err = s.bookIfFull(last)
		}
		if err != nil {
			return err
		}
	}
	last.RemoveJoin(join)
	return nil
}

// dropLate is dropUnused for a result that has come after the end of its join, unless dropJoin has found it.
func (s sweeper) dropLate(join engine.ID, index int, last *ledger.Changes) error {
	result, err := s.e.ledger.Result(join, index)
	if result.Encoded == nil {
		return err
	}
	return s.dropUnused(result, last)
}

// dropUnused removes a result that no step has received. A success is undone or reported in the record that removes it.
func (s sweeper) dropUnused(result ledger.Result, last *ledger.Changes) error {
	x, err := record.DecodeProgress(result.Encoded)
	if err != nil || x.Body == nil || mutant.Is(mutant.LosersStay) {
		last.RemoveResult(result)
		return err
	}
	r, err := record.DecodeUndo(x.Body)
	if err != nil {
		return err
	}
	removal := &ledger.Changes{}
	removal.RemoveResult(result)
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(&removal.BookedOp)
	_, err = s.locked(func(f *flow.Flow) (engine.Position, error) {
		sent := s.e.sendable([]*engine.Request{r}, s.e.set.Now())
		for _, r := range sent {
			w.Request(r, engine.ID{}, false)
		}
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&removal.BookedOp)
			f.SendUndos(&record.Ending{Undos: sent}, at)
		})
	})
	return err
}
