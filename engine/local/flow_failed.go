package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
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

func failedKey(r *engine.Request) string { return actorPrefix(r.Actor) + idKey(r.ID) }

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
