package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A tell that has ended with an error is kept until an operator acts. The newest ones are in memory.
// The others are stored in the ledger, like invocations that wait for an answer (asleep.go).

// FailedInMemory is the number of failed tells above which the oldest are stored.
const FailedInMemory = 10_000

// keepFailed keeps a tell that ended with an error for an operator.
func (f *Flow) keepFailed(p *Pending, x *record.Ending, at engine.Position) {
	end := *x // x stays off the heap for those that are not kept
	p.End, p.Component, p.Attempts = &end, nil, x.Attempts()
	if p.Request.IsRun() { // Balance has left the suspensions out, and an attempt after a resume needs a new number
		p.Attempts += p.rests
	}
	f.Requests[p.Request.ID] = p
	f.list.stand(p, at)
	f.Rows.add(p)
	f.addFailed(p)
	f.NudgeIfParked(p)
}

func (f *Flow) addFailed(p *Pending) {
	if len(f.Failed) > 2*f.Count[Failed]+fewListed {
		seen := map[*Pending]bool{}
		f.Failed = slices.DeleteFunc(f.Failed, func(x *Pending) (stale bool) {
			stale, seen[x] = seen[x] || !f.HasFailed(x), true
			return stale
		})
	}
	f.setAside(p, Failed)
	f.Failed = append(f.Failed, p)
	if f.Count[Failed] > FailedInMemory {
		f.Alarm()
	}
}

// HasFailed reports whether p is still a failed tell in memory.
func (f *Flow) HasFailed(p *Pending) bool { return p.Status == Failed && f.Requests[p.Request.ID] == p }

// StoreAway applies the op stored.
func (f *Flow) StoreAway(p *Pending) {
	f.takeUp(p)
	f.Ledger.Failed.Add(p.Request)
	f.store(p)
}

// loadFailed undoes StoreAway, as a part of the op loaded.
func (f *Flow) loadFailed(p *Pending) {
	f.Ledger.Failed.Remove(p.Request)
	f.addFailed(p)
}
