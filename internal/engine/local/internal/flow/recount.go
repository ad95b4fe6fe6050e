package flow

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Recount is the sweep's search for the runs that were open when their workflow got a new limit. Only the end of a recount is recorded,
// so after an opening the search begins again.
type Recount struct {
	// SearchFrom is the key of the next stored invocation. A run that is stored during the search is noted at that time.
	SearchFrom  string
	SearchedAll bool
	// Found lists the runs that may still need a ticket.
	Found []engine.ID
}

// IsUncounted reports whether p, which may be a copy of a stored invocation, is a run that has begun and has no place under its limit.
func (f *Flow) IsUncounted(p *Pending) bool {
	pool, misses := f.MissingPlace(p)
	return misses && pool.Limit != "" && p.WaitingTicket() == nil && (p.hasBegunWithoutPlace() || p.Worker != nil || p.awaitsOperator())
}

// NoteIfUncounted adds such a run to the recount, if a recount is under way.
func (f *Flow) NoteIfUncounted(p *Pending) {
	if f.Recount != nil && f.Live && f.IsUncounted(p) {
		f.Recount.Found = append(f.Recount.Found, p.Request.ID)
	}
}

// EndOfRecount returns the ops that end a recount.
func (f *Flow) EndOfRecount() (ops []*record.ProgressOp) {
	for _, workflow := range slices.Sorted(maps.Keys(f.runLimits)) {
		if l := f.runLimits[workflow]; !l.counted {
			l.counted = true
			ops = append(ops, l.op(workflow))
		}
	}
	return ops
}
