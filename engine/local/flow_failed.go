package local

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A tell that has ended with an error is kept until an operator acts. The newest ones are in memory.
// The others are stored in the ledger, like invocations that wait for an answer (flow_asleep.go).

// failedInMemory is the number of failed tells above which the oldest are stored.
const failedInMemory = 10_000

// keepFailed keeps a tell that ended with an error for an operator.
func (f *flow) keepFailed(p *pending, x *record.Ending, at engine.Position) {
	end := *x // x stays off the heap for those that are not kept
	p.end, p.component, p.attempts = &end, nil, x.Attempts()
	f.reqs[p.req.ID] = p
	f.list.stand(p, at)
	f.rows.add(p)
	f.addFailed(p)
}

func (f *flow) addFailed(p *pending) {
	if len(f.failed) > 2*f.count[failed]+fewListed {
		seen := map[*pending]bool{}
		f.failed = slices.DeleteFunc(f.failed, func(x *pending) (stale bool) {
			stale, seen[x] = seen[x] || !f.hasFailed(x), true
			return stale
		})
	}
	f.setAside(p, failed)
	if f.failed = append(f.failed, p); f.count[failed] > failedInMemory {
		f.alarm()
	}
}

func (f *flow) hasFailed(p *pending) bool { return p.status == failed && f.reqs[p.req.ID] == p }

// storeFailed moves the failed tells that are too many from memory to the ledger. mu is held.
func (e *Engine) storeFailed(time.Time) (time.Duration, error) {
	f := e.mu.f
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

func failedKey(r *engine.Request) string { return failedPrefix(r.Actor) + idKey(r.ID) }

func failedPrefix(a engine.Actor) string {
	return string(keys.AppendPart(keys.AppendPart(nil, a.Type), a.ID))
}

// storeAway applies the op stored.
func (f *flow) storeAway(p *pending) {
	f.takeUp(p)
	f.questions.failed++
	f.book(mapFailed, failedKey(p.req), []byte(idKey(p.req.ID)))
	f.store(p)
}

// loadFailed undoes storeAway, as a part of the op loaded.
func (f *flow) loadFailed(p *pending) {
	f.questions.failed--
	f.book(mapFailed, failedKey(p.req), nil)
	f.addFailed(p)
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
	for prefix := failedPrefix(a); e.mu.f.questions.failed > 0 && ctx.Err() == nil; {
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
