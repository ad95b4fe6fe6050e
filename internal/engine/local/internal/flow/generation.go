package flow

import "github.com/pawl-go/pawl/internal/contract/engine"

// A key that comes again after its retention begins a new run with the same id. The outside must not
// take the actions of that run for those of the earlier one. So the ledger counts the runs of each key
// that have had derived ids. A count of the key itself, unlike a random number or a count of
// all keys, is the same again when a request is repeated after a restore. So it stays for good.

// countRun notes the generation of the next run with the key of p, whose step ends.
func (f *Flow) countRun(p *Pending, unrecorded bool) {
	if p.Request.Keyed && (len(p.Keeps) > 0 || p.owed != nil || p.cut || unrecorded || p.Request.IsRun()) {
		f.Ledger.Runs.SetNext(p.Request)
	}
}

// GenerationOf returns the generation of a new request, given the count of its key.
func (f *Flow) GenerationOf(r *engine.Request, counted uint64) uint64 {
	if !r.IsRun() {
		return counted
	}
	return max(counted, f.Ledger.Eras.First(r.Actor.Type))
}
