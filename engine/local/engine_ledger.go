package local

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// booked returns an entry of the ledger, or nil. mu is not held.
func (e *Engine) booked(cell, entry string) ([]byte, error) {
	b, _, err := e.lookup(ledger, engine.Key{Cell: cell, Entry: entry, InMap: true})
	return b, err
}

// find returns an invocation that is in memory, or a copy of a stored one, or nil. mu is held,
// and released while the store is read; the result is true when find returns.
func (e *Engine) find(id engine.ID) (*pending, error) {
	for f := e.mu.f; ; {
		if p := f.reqs[id]; p != nil || f.questions.stored == 0 {
			return p, nil
		}
		moves := f.questions.moves[stripe(id)]
		e.mu.Unlock()
		p, err := e.readStored(idKey(id))
		e.mu.Lock()
		if err != nil || f.reqs[id] == nil && moves == f.questions.moves[stripe(id)] {
			return p, err
		}
	}
}

func (e *Engine) readStored(key string) (*pending, error) {
	row, err := e.booked(mapStored, key)
	if place, queued := bytes.CutPrefix(row, []byte(queuedMark)); queued {
		row, err = e.booked(mapQueued, string(place))
	}
	if err != nil {
		return nil, err
	}
	return decodeStored(row)
}

// fetch is find for an invocation that is about to change: it loads a stored one. With a
// question, it returns nil unless the invocation has that question open.
func (e *Engine) fetch(id, question engine.ID) (*pending, error) {
	p, err := e.find(id)
	if p == nil || !question.IsZero() && p.openAsk(question) == nil {
		return nil, err
	}
	if e.mu.f.reqs[id] == nil {
		row := p.taken()
		_, err = e.recordProgress(nil, record.OpLoaded, &record.ProgressOp{Invocation: id, Body: row.encode()})
	}
	return e.mu.f.reqs[id], cmp.Or(err, e.usable())
}

// lookKeyed looks for the invocation of a key in the ledger and in the journal.
func (e *Engine) lookKeyed(id engine.ID) (l *found, err error) {
	e.mu.lockAhead() // classify sees a late tell with this id
	p, err := e.find(id)
	stored, moves := p != nil && e.mu.f.reqs[id] == nil, e.mu.f.questions.moves[stripe(id)]
	counted := e.mu.f.questions.runs
	e.mu.Unlock()
	if stored || err != nil {
		return &found{stored: p, moves: moves}, err
	}
	if l, err = e.lookBack(id); err != nil {
		return nil, err
	}
	if l.moves = moves; l.at == 0 && counted {
		l.generation, err = e.generationOf(id)
	}
	return l, err
}

// generationOf returns the generation of a new run of a key. mu is not held.
func (e *Engine) generationOf(id engine.ID) (uint64, error) {
	b, err := e.booked(mapRuns, idKey(id))
	n, _ := binary.Uvarint(b) // 0 for none
	return n, err
}

// storeFailed moves the failed tells that are too many from memory to the ledger. mu is held.
func (e *Engine) storeFailed(time.Time) (time.Duration, error) {
	f := e.mu.f
	if f.count[failed] > failedInMemory && !e.mayWrite(record.OpStored) {
		return lookEvery, nil
	}
	w := record.NewEncoder()
	defer w.Free()
	for n := 0; f.count[failed] > failedInMemory; n++ {
		p := f.failed[0]
		if n == firesPerTick || f.purging[p.req.Actor] > 0 {
			return firePause, nil
		}
		if f.hasFailed(p) {
			w.Reset()
			w.IDOp(record.OpStored, p.req.ID)
			if _, err := e.recordOp(w, func(engine.Position) { f.storeAway(p) }); err != nil {
				return 0, err
			}
		}
		f.failed[0], f.failed = nil, f.failed[1:]
		e.rest()
	}
	return never, nil
}

// fetchParked returns an invocation that waits for an operator, in memory, or nil. mu is held.
func (e *Engine) fetchParked(id engine.ID) (*pending, error) {
	p, err := e.find(id)
	if p != nil && p.status == failed {
		p, err = e.fetch(id, engine.ID{})
	}
	if p == nil || p.status != parked && p.status != failed {
		return nil, err
	}
	return p, err
}

// purgeFailed ends the stored failed tells of an actor. mu is held, and released while the store is read.
func (e *Engine) purgeFailed(ctx context.Context, a engine.Actor) error {
	for prefix := actorPrefix(a); e.mu.f.questions.failed > 0 && ctx.Err() == nil; {
		e.mu.Unlock()
		next, err := e.scan(ledger, mapFailed, prefix, 1)
		var p *pending
		there := len(next) > 0 && strings.HasPrefix(next[0].Entry, prefix)
		if there {
			p, err = e.readStored(string(next[0].Value))
		}
		e.mu.Lock()
		if p != nil {
			p, err = e.fetchParked(p.req.ID)
		}
		if p != nil && err == nil {
			err = e.purgeOne(p)
		}
		if err != nil || !there {
			return err
		}
	}
	return context.Cause(ctx)
}
