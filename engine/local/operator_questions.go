package local

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// question returns an open question by its key, or nil.
func (e *Engine) question(key string) (*engine.Ask, error) {
	b, err := e.booked(mapOpen, key)
	if b == nil {
		return nil, err
	}
	x, err := record.DecodeProgress(b)
	if err != nil {
		return nil, err
	}
	return new(x.Ask()), nil
}

// pageBytes is the size of subjects or values after which a page of questions or hits ends.
const pageBytes = 4 << 20

// Questions implements engine.Operator.
func (o operator) Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error) {
	if q.Offers {
		return o.e.listOffers(ctx, &q)
	}
	if !q.Question.IsZero() {
		a, err := o.e.question(idKey(q.Question))
		if a == nil || !q.Selects(a) {
			return nil, "", err
		}
		return []engine.Ask{*a}, "", nil
	}
	prefix, size := partsKey(q.Type, q.ID, q.Name), 0
	for c, err := range o.e.entries(ctx, mapByActor, max(prefix, q.From)) {
		if err != nil || !strings.HasPrefix(c.Entry, prefix) {
			return page, "", err
		}
		a, err := o.e.question(string(c.Value))
		switch {
		case err != nil:
			return nil, "", err
		case a == nil || !q.Selects(a):
		case len(page) >= cmp.Or(q.Limit, 100) || len(page) > 1 && size > pageBytes:
			return page, c.Entry, nil
		default:
			page, size = append(page, *a), size+len(a.Subject)
		}
	}
	return page, "", nil
}

// Reply implements engine.Operator.
func (o operator) Reply(ctx context.Context, id engine.ID, answer []byte) error {
	o, answer = o.as(ctx), bytes.Clone(answer) // the flow keeps the answer
	at, err := o.close(idKey(id), func(a *engine.Ask) (engine.Outcome, error) {
		if a.Name == "" { // only the sweep answers a join
			return engine.Outcome{}, engine.NoQuestion(id.String())
		}
		return engine.Outcome{Value: answer}, a.Check(answer)
	})
	if err != nil {
		return err
	}
	if at != 0 {
		return o.acted(ctx, at)
	}
	first, err := o.e.booked(mapAnswered, idKey(id))
	switch err = cmp.Or(err, o.e.wait(ctx, engine.Position(o.e.last.Load()))); {
	case err != nil:
		return err
	case first == nil:
		return engine.NoQuestion(id.String())
	case !bytes.Equal(first, digest(answer)):
		return &engine.Error{Code: engine.ErrAnswered, Err: fmt.Errorf("the question %v has another answer already, and the first one counts", id)}
	}
	return nil
}

// close records the outcome of a question. It returns 0 if the question is not open.
func (o operator) close(key string, outcome func(*engine.Ask) (engine.Outcome, error)) (engine.Position, error) {
	a, err := o.e.question(key)
	if a == nil {
		return 0, err
	}
	out, err := outcome(a)
	if err != nil {
		return 0, err
	}
	o.e.awaitRoom(len(out.Value))
	return o.locked(func(*flow) (engine.Position, error) {
		p, err := o.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		at, err := o.e.recordProgress(o.call, record.OpReply, &record.ProgressOp{
			Invocation: a.Invocation, ID: a.ID, Name: a.Name, Out: out, When: o.e.set.Now(), Actor: a.Actor, Method: a.Method,
		})
		o.e.searchDeadlock(p)
		return at, err
	})
}

// expire closes a question whose time is over. An offer that has come in time counts instead, even if the step
// does not wait for the question yet: the question then stays open until it does.
func (s sweeper) expire(question engine.ID) error {
	a, err := s.e.question(idKey(question))
	if a == nil {
		return err
	}
	s.e.mu.Lock()
	end := s.e.mu.f.questions.done
	s.e.mu.Unlock()
	b, err := s.firstOffer(slotOf(a), end, a)
	switch {
	case err != nil:
	case b != nil && !b.Made.After(a.Expires) && !mutant.Is(mutant.OfferExpires):
		_, err = s.give(a, end, &record.BookedOp{})
	default:
		_, err = s.close(idKey(question), expired)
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
	q := &e.mu.f.questions
	if q.due == 0 && !q.hasChores() || q.sweeping || e.mu.closing {
		return never, nil
	}
	if wait := time.Duration(q.due - record.Nanos(now)); wait > 0 && !q.hasChores() {
		return wait, nil
	}
	q.sweeping, q.added = true, 0
	from := q.due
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
		q.sweeping, q.due = false, sooner(next, q.added)
		if e.mu.swept != nil {
			close(e.mu.swept)
			e.mu.swept = nil
		}
		e.wakeClock()
	})
	return never, nil
}

// sweep expires the questions, forgets the answers and makes the cancels that are due, and returns the time of
// the next one.
func (e *Engine) sweep(from int64, now time.Time) (next int64, err error) {
	o := operator{e: e}
	for c, err := range e.entries(context.Background(), mapDue, numberKey(uint64(from))) {
		if err != nil || len(c.Entry) != 24 {
			return 0, cmp.Or(err, record.ErrBad)
		}
		due, id := int64(keyNumber(c.Entry)), keyID(c.Entry[8:])
		switch {
		case due > record.Nanos(now):
			return due, nil
		case string(c.Value) == mapOpen:
			err = sweeper{o}.expire(id)
		case bytes.HasPrefix(c.Value, []byte(dueStop)):
			_, err = o.locked(func(*flow) (engine.Position, error) {
				return e.stopDue(engine.Stop{ID: id, Reason: string(c.Value[len(dueStop):])}, time.Unix(0, due))
			})
		case namesOffer(c.Value):
			err = sweeper{o}.lapseOffer(c, id.Lo)
		default:
			_, err = o.locked(func(*flow) (engine.Position, error) {
				return e.recordProgress(nil, record.OpLapsed, &record.ProgressOp{ID: id, Due: time.Unix(0, due)})
			})
		}
		if err != nil {
			return 0, err
		}
	}
	return 0, nil
}

// purgeAsleep cancels the invocations whose next step waits for an answer on an actor. mu is
// held, and released meanwhile.
func (e *Engine) purgeAsleep(ctx context.Context, id engine.Actor) error {
	for q := (engine.AskQuery{Type: id.Type, ID: id.ID, Joins: true}); e.mu.f.questions.open+e.mu.f.questions.joins > 0 && id.Check() == nil; {
		e.mu.Unlock()
		page, next, err := operator{e: e}.Questions(ctx, q)
		e.mu.Lock()
		for i := 0; i < len(page) && err == nil; i++ {
			err = e.purgeAsker(&page[i])
			e.rest()
		}
		if q.From = next; next == "" || err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) purgeAsker(a *engine.Ask) error {
	p, err := e.fetch(a.Invocation, a.ID)
	if err != nil || p == nil || p.status != asleep {
		return err
	}
	return e.purgeOne(p)
}

// purgeOne ends an invocation that is not in the flow, since its actor is purged. mu is held.
func (e *Engine) purgeOne(p *pending) error {
	w := record.NewEncoder()
	defer w.Free()
	part := &purgedPart{when: e.set.Now()}
	part.add(p)
	part.write(w)
	_, err := e.recordOp(w, func(at engine.Position) { part.apply(e.mu.f, at) })
	return err
}
