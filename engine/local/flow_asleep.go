package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// An invocation whose next step waits for an answer is asleep: it is on no actor. A nested one
// stays in memory, among the callees of its caller, which is in memory too. Any other is
// stored: it is a row in the ledger and nothing else. The op loaded, which contains the row,
// brings it back before anything happens to it.

// sleep takes p, which has left its line, out of the flow. Its row is touched already.
func (f *flow) sleep(p *pending) {
	f.tally(p, inFlow, -1)
	p.status, p.actor = asleep, nil
	f.invite(p)
	if p.nested() {
		f.count[asleep]++
		return
	}
	parent := p.parent
	p.disown()
	f.calleeLeft(parent)
	f.store(p)
}

// store moves p from memory to the ledger.
func (f *flow) store(p *pending) (row []byte) {
	id, taken := p.req.ID, p.taken()
	row = taken.encode()
	f.book(mapStored, idKey(id), row)
	f.book(mapRecent, recentKey(p.cursor())+idKey(id), []byte(idKey(id)))
	f.questions.moved(id, 1)
	if p.waiter != nil {
		f.questions.watchers[id] = append(p.waiters, p.waiter)
	}
	f.rows.gone(p)
	f.list.remove(p)
	delete(f.reqs, id)
	return row
}

func recentKey(c engine.Cursor) string { return numberKey(^uint64(c.At)) + numberKey(^uint64(c.N)) }

func stripe(id engine.ID) uint16 { return uint16((id.Hi ^ id.Lo) * 0x9e3779b97f4a7c15 >> 52) }

func (q *questions) moved(id engine.ID, by int) {
	q.stored += by
	q.moves[stripe(id)]++
}

// decodeStored returns the invocation of a row of the ledger; nil for no row.
func decodeStored(row []byte) (*pending, error) {
	if row == nil {
		return nil, nil
	}
	var s savedRequest
	if err := s.decode(row, &record.Names{}); err != nil {
		return nil, err
	}
	if r := s.p.req; s.p.status == inFlow { // a tell of the backlog is in no line
		s.p.actor = &actor{typ: &r.Actor.Type, id: r.Actor.ID}
	}
	return s.p, nil
}

// load applies the op loaded.
func (f *flow) load(row []byte, at engine.Position) error {
	p, err := decodeStored(row)
	if p == nil || f.reqs[p.req.ID] != nil {
		return err
	}
	f.takeIn(p, at)
	return nil
}

// takeIn moves an invocation from the ledger to memory.
func (f *flow) takeIn(p *pending, at engine.Position) {
	id := p.req.ID
	f.book(mapStored, idKey(id), nil)
	f.book(mapRecent, recentKey(p.cursor())+idKey(id), nil)
	f.questions.moved(id, -1)
	for _, m := range f.questions.watchers[id] {
		p.wait(m)
	}
	delete(f.questions.watchers, id)
	p.asked, p.req.Waiter = at, engine.ID{}
	f.rows.add(p)
	f.list.stand(p, at)
	switch f.reqs[id] = p; p.status {
	case failed:
		f.loadFailed(p)
	case asleep:
		f.count[asleep]++
	default:
		f.pageIn(p)
	}
}

// rouse puts p, which is asleep in memory, at the end of the flow, and does not deliver it.
func (f *flow) rouse(p *pending, at engine.Position) {
	f.rows.touch(p)
	f.count[asleep]--
	f.tally(p, inFlow, 1)
	f.places++
	p.status, p.place, p.actor = inFlow, f.places, f.entry(p.req.Actor)
	f.list.stand(p, at)
	p.actor.line.Add(p)
}

// watch notes that m waits for p, which may be a copy of a stored invocation.
func (f *flow) watch(p *pending, m *member) {
	id := p.req.ID
	if f.reqs[id] == p {
		p.wait(m)
		return
	}
	f.questions.unwatch(id, m)
	f.questions.watchers[id] = append(f.questions.watchers[id], m)
}

func (q *questions) unwatch(id engine.ID, m *member) {
	if rest := slices.DeleteFunc(q.watchers[id], func(x *member) bool { return x == m || x.gone }); len(rest) > 0 {
		q.watchers[id] = rest
	} else {
		delete(q.watchers, id)
	}
}

// loadedRequest returns the request in an op loaded.
func loadedRequest(b []byte) (*engine.Request, error) {
	x, err := record.DecodeProgress(b)
	if err != nil {
		return nil, err
	}
	p, err := decodeStored(x.Body)
	if p == nil {
		return nil, err
	}
	return p.req, nil
}
