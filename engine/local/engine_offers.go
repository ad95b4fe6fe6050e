package local

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// offers yields the offers whose entries begin with a prefix, in their order, from an entry on. An error ends them.
func (e *Engine) offers(ctx context.Context, prefix, from string) iter.Seq2[*booking, error] {
	return func(yield func(*booking, error) bool) {
		for c, err := range e.under(ctx, mapOffers, prefix, from) {
			var b *booking
			if err == nil {
				b, err = decodeBooking(c.Entry, c.Value)
			}
			if !yield(b, err) || err != nil {
				return
			}
		}
	}
}

func decodeBooking(entry string, value []byte) (*booking, error) {
	o, err := record.DecodeOffer(value)
	if err != nil || len(entry) < 8 {
		return nil, cmp.Or(err, record.ErrBad)
	}
	return &booking{o, keyNumber(entry[len(entry)-8:])}, nil
}

// offer returns the offer with an entry, or nil.
func (e *Engine) offer(entry string) (*booking, error) {
	value, err := e.booked(mapOffers, entry)
	if value == nil {
		return nil, err
	}
	return decodeBooking(entry, value)
}

// remove adds the removal of an offer to x. Its key stays.
func (s sweeper) remove(b *booking, x *record.BookedOp) {
	s.e.offerBytes.drop(b)
	x.Set(mapOffers, b.entry(), nil)
	x.Set(mapDue, dueKey(b.Expires, b.due()), nil)
}

// admit drops the offer with the number n if its key is known, and else looks for its question.
func (s sweeper) admit(at slot, n uint64, last *record.BookedOp) error {
	b, err := s.e.offer(at.prefix() + numberKey(n))
	if b != nil {
		s.e.offerBytes.add(b)
	}
	if b != nil && b.Key != "" {
		var first []byte
		if first, err = s.e.booked(mapOfferKeys, b.keyEntry()); first != nil && string(first) != numberKey(n) {
			s.remove(b, last)
			last.Set(mapDue, dueKey(b.Expires, b.keyDue()), nil)
			return nil
		}
		last.Set(mapOfferKeys, b.keyEntry(), []byte(numberKey(n)))
	}
	if err != nil {
		return err
	}
	return s.match(at, n+1, last)
}

// match gives the offers of a slot with numbers below end to the questions that steps wait for. The changes
// in last are recorded with the first answer.
func (s sweeper) match(at slot, end uint64, last *record.BookedOp) error {
	for fresh := false; !fresh; {
		if b, err := s.firstOffer(at, end, nil); b == nil {
			return err
		}
		line, known := s.e.askers[at]
		if fresh = !known; fresh {
			var err error
			if line, err = s.askers(at); err != nil {
				return err
			}
		}
		delete(s.e.askers, at)
		if usedUp, err := s.serve(at, line, end, last); usedUp || err != nil {
			return err
		}
	}
	return nil
}

// serve gives offers to a line of questions, and reports whether they are used up. It then remembers a long rest
// of the line: later questions are younger, so the next offer need not list them all again.
func (s sweeper) serve(at slot, line []string, end uint64, last *record.BookedOp) (usedUp bool, err error) {
	for i := 0; i < len(line); i++ {
		if b, err := s.firstOffer(at, end, nil); b == nil {
			if len(line) > ledgerPage {
				s.e.askers.keep(at, line)
			}
			return true, err
		}
		a, err := s.e.question(line[i])
		closed := a == nil
		if a != nil {
			closed, err = s.give(a, end, last)
		}
		if err != nil {
			return false, err
		}
		if closed {
			copy(line[1:], line[:i])
			line, i = line[1:], i-1
		}
	}
	return false, nil
}

// askers holds long lines of open questions for the sweep, the oldest first. Some of them may be closed by now.
type askers map[slot][]string

// mostLines bounds the lines that are remembered.
const mostLines = 64

func (m *askers) keep(at slot, line []string) {
	if len(*m) == 0 || len(*m) >= mostLines {
		*m = askers{}
	}
	(*m)[at] = line
}

// askers returns the keys of the open questions of a slot, the oldest first.
func (s sweeper) askers(at slot) (line []string, err error) {
	type asker struct {
		key   string
		asked time.Time
		at    engine.Position
	}
	var all []asker
	for c, err := range s.e.under(context.Background(), mapByActor, at.prefix(), "") {
		var a *engine.Ask
		if err == nil {
			a, err = s.e.question(string(c.Value))
		}
		if a != nil && a.Name == at.name {
			x := asker{key: string(c.Value), asked: a.Asked}
			err = s.look(a.Invocation, func(p *pending) { x.at = p.at })
			all = append(all, x)
		}
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(x, y asker) int { return cmp.Or(x.asked.Compare(y.asked), cmp.Compare(x.at, y.at)) })
	for _, x := range all {
		line = append(line, x.key)
	}
	return line, nil
}

// look calls see under the mutex, unless the invocation has ended. It does not load a stored one.
func (s sweeper) look(id engine.ID, see func(*pending)) error {
	_, err := s.locked(func(*flow) (engine.Position, error) {
		p, err := s.e.find(id)
		if p != nil {
			see(p)
		}
		return 0, err
	})
	return err
}

// nextOffer returns the first offer of a slot whose entry, without the slot's prefix, is not below from; or nil.
func (e *Engine) nextOffer(at slot, from string) (*booking, error) {
	next, err := e.scan(ledger, mapOffers, at.prefix()+from, 1)
	if len(next) == 0 || !strings.HasPrefix(next[0].Entry, at.prefix()) {
		return nil, err
	}
	return decodeBooking(next[0].Entry, next[0].Value)
}

// firstOffer returns the oldest offer of a slot below end that fits a question, or any if that is nil; or nil.
func (s sweeper) firstOffer(at slot, end uint64, a *engine.Ask) (*booking, error) {
	var shape shapeIn
	if a != nil {
		shape = shapeOf(a)
	}
	for {
		from := ""
		if last, ok := s.e.passed[shape]; ok {
			from = numberKey(last + 1)
		}
		b, err := s.e.nextOffer(at, from)
		switch {
		case b == nil || b.number >= end:
			return nil, err
		case a == nil:
			return b, nil
		}
		reason := misfit(a, b)
		if reason == "" {
			return b, nil
		}
		s.e.passed.note(shape, b.number)
		s.e.again.Warn("an offer is passed over: it does not fit its question", "actor", b.Actor.String(), "name", b.Name, "key", b.Key, "reason", reason)
	}
}

// give answers a question with its first offer, if a step waits for it. It reports whether the question is closed.
func (s sweeper) give(a *engine.Ask, end uint64, last *record.BookedOp) (closed bool, err error) {
	b, err := s.firstOffer(slotOf(a), end, a)
	if b != nil {
		a, b, err = s.earliest(a, b)
	}
	if b == nil || err != nil {
		return false, err
	}
	s.e.awaitRoom(len(b.Value))
	_, err = s.locked(func(f *flow) (engine.Position, error) {
		p, err := s.e.fetch(a.Invocation, a.ID)
		if closed = p == nil; closed || err != nil || !f.takesOffers(p, a.ID) {
			return 0, err
		}
		x := record.BookedOp{Entries: last.Entries}
		s.remove(b, &x)
		closed, last.Entries = true, nil
		return s.reply(p, a, engine.Answered{Name: a.Name, Outcome: engine.Outcome{Value: b.Value}}, x.Entries)
	})
	return closed, err
}

// earliest returns a question and its offer, or an older offer with its question if a step waits for any of both.
func (s sweeper) earliest(a *engine.Ask, b *booking) (*engine.Ask, *booking, error) {
	var rivals []engine.Part
	err := s.look(a.Invocation, func(p *pending) {
		if j := p.join(); j != nil && !j.All && partOf(j, a.ID) != nil {
			rivals = j.Questions
		}
	})
	for i := 0; i < len(rivals) && err == nil; i++ {
		var rival *engine.Ask
		var older *booking
		if rival, err = s.e.question(idKey(rivals[i].ID)); rival != nil {
			older, err = s.firstOffer(slotOf(rival), b.number, rival)
		}
		if older != nil {
			a, b = rival, older
		}
	}
	return a, b, err
}
