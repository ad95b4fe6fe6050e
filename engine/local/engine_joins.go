package local

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// tallyOf returns the count of a join; nil if the sweep has dropped the join.
func (e *Engine) tallyOf(join engine.ID) (*joinCount, error) {
	b, err := e.booked(mapTallies, idKey(join))
	if b == nil {
		return nil, err
	}
	t := &joinCount{}
	return t, json.Unmarshal(b, t)
}

// count does the first chores that are about the same join: it counts their delegates, and answers the join if that
// is due. The new count is recorded with their end, so that none is counted twice.
func (s sweeper) count(chores []chore, last *record.BookedOp) error {
	join := chores[0].join
	if n := slices.IndexFunc(chores, func(c chore) bool { return c.join != join || c.kind != delegateEnded && c.kind != joinChanged }); n >= 0 {
		chores = chores[:n]
	}
	last.Done = uint64(len(chores))
	t, err := s.e.tallyOf(join)
	if err != nil {
		return err
	}
	first := -1
	for _, c := range chores {
		switch {
		case c.kind != delegateEnded:
		case t == nil:
			last.Set(mapResults, resultKey(join, c.index), nil)
		default:
			if t.add(&c); first < 0 {
				first = c.index
			}
		}
	}
	if t == nil {
		return nil
	}
	last.Set(mapTallies, idKey(join), t.encode())
	if err := s.answerIfDue(join, t, first); err != nil {
		return err
	}
	return s.storeAgain(t.For)
}

// answerIfDue answers a join that is open and has its answers. First is the index of a delegate that has ended, or -1.
func (s sweeper) answerIfDue(join engine.ID, t *joinCount, first int) error {
	if t.All && t.Ended < t.Delegates {
		return nil
	}
	a, err := s.e.question(idKey(join))
	switch {
	case a == nil:
		return err
	case t.All:
		return s.answerAll(a)
	}
	return s.answerAny(a, first)
}

// storeAgain moves an invocation back to the ledger that an answer or a cancel has loaded, if it still waits for many.
func (s sweeper) storeAgain(id engine.ID) error {
	_, err := s.locked(func(f *flow) (engine.Position, error) {
		p := f.reqs[id]
		if p == nil || p.join() == nil || p.nested() {
			return 0, nil
		}
		w := record.NewEncoder()
		defer w.Free()
		w.IDOp(record.OpStored, id)
		return s.e.recordOp(w, func(engine.Position) { f.sleepOn(p) })
	})
	return err
}

func (t *joinCount) add(c *chore) {
	if t.Ended++; !c.failed {
		return
	}
	if t.Failed++; t.Failed <= engine.TallyLinks {
		t.Failures = append(t.Failures, engine.Link{Name: c.text, Delegate: c.delegate})
	}
}

func decodeResult(b []byte) (engine.Answered, error) {
	x, err := record.DecodeProgress(b)
	return engine.Answered{Name: x.Name, Outcome: x.Out}, err
}

// answerAll answers a join whose delegates have ended, unless a question of it is open.
func (s sweeper) answerAll(a *engine.Ask) error {
	var all []engine.Answered
	room := engine.AnswersLimit
	set := func(index int, x engine.Answered) {
		size := len(x.Value)
		if x.Failure != nil {
			size = x.Failure.Size()
		}
		if size > room {
			x.Outcome, size = engine.Outcome{Failure: tooManyBytes}, 0
		}
		if room -= size; index < len(all) {
			all[index] = x
		}
	}
	err := s.look(a.Invocation, func(p *pending) {
		if p.openAsk(a.ID) == nil || len(p.asks()) > 1 {
			return
		}
		all = make([]engine.Answered, p.join().Total)
		for _, k := range p.keeps {
			q := partOf(p.join(), k.id)
			set(q.Index, engine.Answered{Name: q.Name, Outcome: *k.o})
		}
	})
	if all == nil {
		return err
	}
	for c, err := range s.e.under(context.Background(), mapResults, idKey(a.ID), "") {
		var x engine.Answered
		if err == nil {
			x, err = decodeResult(c.Value)
		}
		if err != nil {
			return err
		}
		set(int(keyNumber(c.Entry[len(c.Entry)-8:])), x)
	}
	return s.answerJoin(a, engine.Answered{Outcome: engine.Outcome{Value: engine.EncodeAnswers(all)}})
}

// answerAny answers a join with the result of the delegate at an index, if that is not negative, or with the answer
// to one of its questions.
func (s sweeper) answerAny(a *engine.Ask, index int) error {
	if index < 0 {
		answered := false
		if err := s.look(a.Invocation, func(p *pending) { answered = len(p.keeps) > 0 }); !answered {
			return err
		}
		return s.answerJoin(a, engine.Answered{})
	}
	b, err := s.e.booked(mapResults, resultKey(a.ID, index))
	if err != nil {
		return err
	}
	x, err := decodeResult(b)
	if err != nil {
		return err
	}
	return s.answerJoin(a, x)
}

// answerJoin records the answer to a join that is still open. In a wait for any, an answer to a question goes
// first: its sender was told that it counts.
func (s sweeper) answerJoin(a *engine.Ask, x engine.Answered) error {
	s.e.awaitRoom(len(x.Value))
	_, err := s.locked(func(*flow) (engine.Position, error) {
		p, err := s.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		if j := p.join(); !j.All && len(p.keeps) > 0 {
			x = engine.Answered{Name: partOf(j, p.keeps[0].id).Name, Outcome: *p.keeps[0].o}
		}
		at, err := s.reply(p, a, x, nil)
		if errors.Is(err, engine.ErrTooLarge) { // for the journal; the queue must go on
			x.Outcome = engine.Outcome{Failure: engine.Fail(engine.ErrTooLarge, fmt.Sprintf("the answers have %d bytes, which is more than a record takes", len(x.Value)))}
			return s.reply(p, a, x, nil)
		}
		return at, err
	})
	return err
}

// passOnStop cancels the delegates of an invocation that is cancelled, and goes on waiting for them.
func (s sweeper) passOnStop(join engine.ID, reason string) error {
	t, err := s.e.tallyOf(join)
	if t == nil || err != nil {
		return err
	}
	return cmp.Or(s.stopDelegates(join, reason), s.storeAgain(t.For))
}

// stopDelegates cancels the delegates of a join that have not ended.
func (s sweeper) stopDelegates(join engine.ID, reason string) error {
	t, err := s.e.tallyOf(join)
	if t == nil || t.Ended == t.Delegates {
		return err
	}
	ids, err := s.e.booked(mapDelegates, idKey(join))
	// The last ones first: a delegate that ends would else let the next one begin.
	for _, id := range slices.Backward(record.UnpackIDs(ids)) {
		if err == nil {
			err = s.stopDelegate(id, reason)
		}
	}
	return err
}

// stopDelegate cancels a delegate, unless it has ended, is cancelled already, or has answered that it is parked.
func (s sweeper) stopDelegate(id engine.ID, reason string) error {
	_, err := s.locked(func(*flow) (engine.Position, error) {
		p, err := s.e.find(id)
		if p == nil || p.req.Delegation == nil || p.stop != nil {
			return 0, err
		}
		if p, err = s.e.fetchOpen(id); p == nil || err != nil {
			return 0, err
		}
		if _, err := s.e.recordProgress(nil, record.OpStop, stopOp(engine.Stop{ID: id, Reason: reason}, s.e.set.Now())); err != nil {
			return 0, err
		}
		return 0, s.e.spread(p)
	})
	return err
}

// stopJoin lets a cancel of p reach its delegates, by a chore. mu is held.
func (e *Engine) stopJoin(p *pending, reason string) error {
	c := chore{kind: joinStopped, join: p.req.After.Question, text: reason}
	x := &record.BookedOp{Chore: c.encode()}
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(x)
	_, err := e.recordOp(w, func(engine.Position) { e.mu.f.booked(x) })
	return err
}

// dropJoin cancels the delegates of a join that is over, and removes it from the ledger.
func (s sweeper) dropJoin(join engine.ID, last *record.BookedOp) error {
	if err := s.stopDelegates(join, "the step that has delegated it waits no longer"); err != nil {
		return err
	}
	for c, err := range s.e.under(context.Background(), mapResults, idKey(join), "") {
		if err == nil {
			last.Set(mapResults, c.Entry, nil)
			err = s.bookIfFull(last)
		}
		if err != nil {
			return err
		}
	}
	last.Set(mapTallies, idKey(join), nil)
	last.Set(mapDelegates, idKey(join), nil)
	return nil
}
