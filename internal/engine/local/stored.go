package local

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// ledgerState implements ledger.State.
type ledgerState struct{ e *Engine }

func (s ledgerState) Lookup(field, key string) ([]byte, error) {
	return s.read(field, key, store.Value)
}

func (s ledgerState) Head(field, key string) ([]byte, error) { return s.read(field, key, store.Head) }

func (s ledgerState) read(field, key string, read store.Read) ([]byte, error) {
	b, _, err := s.e.lookupWith(ledger.Actor, engine.Key{Field: field, Entry: key, InMap: true}, read)
	return b, err
}

func (s ledgerState) Scan(field, from, end string, limit int) ([]engine.Field, error) {
	g := glance{e: s.e, actor: ledger.Actor, part: engine.Key{Field: field, InMap: true}, end: end}
	return g.scan(from, limit)
}

// find returns an invocation that is in memory, or a copy of a stored one, or nil. mu is held,
// and released while the store is read; the result is true when find returns.
func (e *Engine) find(id engine.ID) (*flow.Pending, error) {
	for f := e.mu.flow; ; {
		if p := f.Requests[id]; p != nil || f.Ledger.Stored.Len() == 0 {
			return p, nil
		}
		moves := f.Ledger.Stored.Moves(id)
		var p *flow.Pending
		var err error
		e.mu.without(func() { p, err = e.readStored(id) })
		if err != nil || f.Requests[id] == nil && moves == f.Ledger.Stored.Moves(id) {
			return p, err
		}
	}
}

// readStored returns a copy of a stored invocation, or nil. mu is not held.
func (e *Engine) readStored(id engine.ID) (*flow.Pending, error) {
	row, err := e.ledger.Row(id)
	if err != nil {
		return nil, err
	}
	return flow.DecodeStored(row)
}

// fetch is find for an invocation that is about to change: it loads a stored one. With a
// question, it returns nil unless the invocation has that question open.
func (e *Engine) fetch(id, question engine.ID) (*flow.Pending, error) {
	p, err := e.find(id)
	if p == nil || !question.IsZero() && p.OpenAsk(question) == nil {
		return nil, err
	}
	return e.takeIn(p)
}

// takeIn brings an invocation into memory that find has just returned. mu is held.
func (e *Engine) takeIn(p *flow.Pending) (_ *flow.Pending, err error) {
	f, id := e.mu.flow, p.Request.ID
	if f.Requests[id] == nil && e.usable() == nil {
		w := record.NewEncoder()
		defer w.Free()
		p.WriteLoaded(w)
		_, err = e.recordOp(w, func(at engine.Position) { f.TakeIn(p, at) })
		e.saver.bytes += f.Parts.TakeCost()
	}
	return f.Requests[id], cmp.Or(err, e.usable())
}

// restate records the whole row of a long run before the outcome of its step, since operators read the input and the steps
// of an ended run from the journal. The outcome does not depend on that record. mu is held.
func (e *Engine) restate(p *flow.Pending, end *record.Ending) {
	x := p.RestatingOp(views.LongestCopiedResult(end, e.set.history))
	if x == nil {
		return
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Progress(record.OpLoaded, x)
	if at, err := e.append(w); err == nil {
		e.mu.flow.ApplyProgress(w, at)
	}
}

// lookKeyed looks for the invocation of a key in the ledger and in the journal.
func (e *Engine) lookKeyed(r *engine.Request) (l *found, err error) {
	id := r.ID
	var p *flow.Pending
	var moves uint32
	var stored, counted, cancelsWait, departed bool
	e.mu.readAhead(func() { // classify sees a late tell with this id
		p, err = e.find(id)
		stored, moves = p != nil && e.mu.flow.Requests[id] == nil, e.mu.flow.Ledger.Stored.Moves(id)
		counted, cancelsWait = e.mu.flow.Ledger.Runs.Any(), e.mu.flow.Ledger.Offers.AnyCancels()
		departed = e.mu.flow.Ledger.Departures.Any()
	})
	if stored || err != nil {
		return &found{stored: p, moves: moves}, err
	}
	if l = (&found{moves: moves}); r.IsRun() {
		if err = e.lookRun(id, l); err == nil && cancelsWait && l.At == 0 {
			l.cancel, err = e.waitingCancel(r.Actor)
		}
		return l, err
	}
	ended, err := e.lookBack(id)
	if err != nil {
		return nil, err
	}
	l.EndedRecord = *ended
	if l.At == 0 && departed {
		err = e.lookDeparted(id, l)
	}
	if l.At == 0 && counted && err == nil {
		l.generation, err = e.ledger.Generation(id)
	}
	return l, err
}

// outcomeOf returns the outcome of an ended invocation; nil or a zero record if none is kept. The ledger has the outcome of
// a run in one block, while an old record of a shared journal takes a search. mu is not held.
func (e *Engine) outcomeOf(id engine.ID) (*views.EndedRecord, error) {
	if id.Derived() && e.set.shared != nil {
		if x, err := e.ledger.EndedRun(id); err != nil || x != nil && x.Request.IsRun() {
			return e.recordOfRun(x), err
		}
	}
	l, err := e.lookBack(id)
	if err == nil && l.At == 0 && id.Derived() {
		return e.resultOfRun(id)
	}
	return l, err
}

// storeFailed moves the failed tells that are too many from memory to the ledger. mu is held.
func (e *Engine) storeFailed(time.Time) (time.Duration, error) {
	f := e.mu.flow
	w := record.NewEncoder()
	defer w.Free()
	for n := 0; f.Count[flow.Failed] > flow.FailedInMemory && len(f.Failed) > 0; n++ {
		p := f.Failed[0]
		if n == firesPerTick || f.Purging[p.Request.Actor] > 0 {
			return firePause, nil
		}
		if f.HasFailed(p) && !p.AwaitsFix() { // a release finds only the firings in memory
			w.Reset()
			w.IDOp(record.OpStored, p.Request.ID)
			if _, err := e.recordOp(w, func(engine.Position) { f.StoreAway(p) }); err != nil {
				return 0, err
			}
		}
		f.Failed[0], f.Failed = nil, f.Failed[1:]
		e.shareMutex()
	}
	return never, nil
}

// fetchParked returns an invocation that waits for an operator, in memory, or nil. mu is held.
func (e *Engine) fetchParked(id engine.ID) (*flow.Pending, error) {
	p, err := e.find(id)
	if p != nil && p.Status == flow.Failed {
		p, err = e.fetch(id, engine.ID{})
	}
	if p == nil || p.Status != flow.Parked && p.Status != flow.Failed {
		return nil, err
	}
	return p, err
}
