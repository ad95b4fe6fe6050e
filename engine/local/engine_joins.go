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
	"github.com/pawl-go/pawl/internal/testkit/mutant"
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
			if err := s.dropLate(resultKey(join, c.index), last); err != nil {
				return err
			}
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

// answers are the answers with which the step after a join begins.
type answers struct {
	all   []engine.Answered
	undos []*engine.Request // take back the successes of delegates among them
	used  string            // the value of the join's entry with usedMark: usedAll, or the key of one result
}

// usedMark ends the key under which mapTallies says which results of a join its step has got.
const (
	usedMark = "u"
	usedAll  = "all"
)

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
		a.undos = append(a.undos, sentAs(u, engine.UndoOnError))
	}
	return err
}

// answerAll answers a join whose delegates have ended, unless a question of it is open.
func (s sweeper) answerAll(a *engine.Ask) error {
	got := answers{used: usedAll}
	err := s.look(a.Invocation, func(p *pending) {
		if p.openAsk(a.ID) == nil || len(p.asks()) > 1 {
			return
		}
		got.all = make([]engine.Answered, p.join().Total)
		for _, k := range p.keeps {
			q := partOf(p.join(), k.id)
			got.all[q.Index] = engine.Answered{Name: q.Name, Outcome: *k.o}
		}
	})
	if got.all == nil {
		return err
	}
	size := 0
	for c, err := range s.e.under(context.Background(), mapResults, idKey(a.ID), "") {
		if err == nil {
			err = got.setResult(int(keyNumber(c.Entry[len(c.Entry)-8:])), c.Value)
		}
		if err != nil {
			return err
		}
		if size += len(c.Value); size > mostUnfitted {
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
// to one of its questions.
func (s sweeper) answerAny(a *engine.Ask, index int) error {
	if index < 0 {
		answered := false
		if err := s.look(a.Invocation, func(p *pending) { answered = len(p.keeps) > 0 }); !answered {
			return err
		}
		return s.answerJoin(a, engine.Answered{}, answers{})
	}
	b, err := s.e.booked(mapResults, resultKey(a.ID, index))
	if err != nil {
		return err
	}
	got := answers{all: make([]engine.Answered, 1), used: resultKey(a.ID, index)}
	if err := got.setResult(0, b); err != nil {
		return err
	}
	return s.answerJoin(a, got.all[0], got)
}

// answerJoin records the answer to a join that is still open. In a wait for any, an answer to a question goes
// first: its sender was told that it counts.
func (s sweeper) answerJoin(a *engine.Ask, x engine.Answered, got answers) error {
	s.e.awaitRoom(len(x.Value))
	_, err := s.locked(func(*flow) (engine.Position, error) {
		p, err := s.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		if j := p.join(); !j.All && len(p.keeps) > 0 {
			x, got = engine.Answered{Name: partOf(j, p.keeps[0].id).Name, Outcome: *p.keeps[0].o}, answers{}
		}
		at, err := s.replyToJoin(p, a, x, got)
		if errors.Is(err, engine.ErrTooLarge) { // for the journal; the queue must go on
			x.Outcome = engine.Outcome{Failure: engine.Fail(engine.ErrTooLarge, fmt.Sprintf("the answers have %d bytes, which is more than a record takes", len(x.Value))).Doubted()}
			return s.replyToJoin(p, a, x, got)
		}
		return at, err
	})
	return err
}

// replyToJoin records the answer to a join. The same record makes the undos of the delegates those of p, and
// says which results are used. mu is held.
func (s sweeper) replyToJoin(p *pending, a *engine.Ask, x engine.Answered, got answers) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	for _, u := range got.undos {
		w.Progress(record.OpUndo, record.UndoOp(p.req.ID, u))
	}
	reply, changes := s.replyOp(a, x), &record.BookedOp{}
	if slices.ContainsFunc(got.all, func(x engine.Answered) bool { return x.Failure != nil && x.Failure.InDoubt() }) {
		reply.Kind = record.FailedInDoubt
	}
	if got.used != "" {
		changes.Set(mapTallies, idKey(a.ID)+usedMark, []byte(got.used))
	}
	return s.recordReply(w, p, reply, changes)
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
	if err := s.stopDelegates(join, unwantedReason); err != nil {
		return err
	}
	used, err := s.e.booked(mapTallies, idKey(join)+usedMark)
	if err != nil {
		return err
	}
	for c, err := range s.e.under(context.Background(), mapResults, idKey(join), "") {
		switch {
		case err != nil:
		case string(used) == usedAll || string(used) == c.Entry:
			last.Set(mapResults, c.Entry, nil)
		default:
			err = s.dropUnused(c.Entry, c.Value, last)
		}
		if err == nil {
			err = s.bookIfFull(last)
		}
		if err != nil {
			return err
		}
	}
	last.Set(mapTallies, idKey(join), nil)
	last.Set(mapTallies, idKey(join)+usedMark, nil)
	last.Set(mapDelegates, idKey(join), nil)
	return nil
}

// dropLate is dropUnused for a result that has come after the end of its join, unless dropJoin has found it.
func (s sweeper) dropLate(key string, last *record.BookedOp) error {
	result, err := s.e.booked(mapResults, key)
	if result == nil {
		return err
	}
	return s.dropUnused(key, result, last)
}

// dropUnused removes a result that no step has got. A success is undone or reported in the record that removes it.
func (s sweeper) dropUnused(key string, result []byte, last *record.BookedOp) error {
	x, err := record.DecodeProgress(result)
	if err != nil || x.Body == nil || mutant.Is(mutant.LosersStay) {
		last.Set(mapResults, key, nil)
		return err
	}
	r, err := record.DecodeUndo(x.Body)
	if err != nil {
		return err
	}
	removal := &record.BookedOp{}
	removal.Set(mapResults, key, nil)
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(removal)
	_, err = s.locked(func(f *flow) (engine.Position, error) {
		sent := s.e.sendable([]*engine.Request{r}, s.e.set.Now())
		for _, r := range sent {
			w.Request(r, engine.ID{}, false)
		}
		return s.e.recordOp(w, func(at engine.Position) {
			f.booked(removal)
			f.sendUndos(&record.Ending{Undos: sent}, at)
		})
	})
	return err
}
