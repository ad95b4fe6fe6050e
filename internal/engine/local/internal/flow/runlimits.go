package flow

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The limit on the open runs of a workflow is recorded with the join of each worker that declares the limit. So the limit also holds
// while no such worker lives, as when a new release crashes beside an old release. tickets.go has the places under these limits.

// runLimit is the limit on the open runs of one workflow.
type runLimit struct {
	engine.Limit
	session uint64 // of the worker that has declared the limit
	version string // of that worker
	// since is Flow.Places at the time at which the workflow was given a limit. A later run cannot have begun without a ticket.
	since uint64
	// counted is true once all runs that have begun have tickets for the limit: see Recount.
	counted bool
}

// fieldRunLimit is the field of EncodeLedger for a runLimit.
const fieldRunLimit = 47

// op returns the op that gives a workflow the limit. A limit without a name removes the limit.
func (l runLimit) op(workflow string) *record.ProgressOp {
	w := record.NewValue()
	w.Str(1, l.Name)
	w.Uint(2, uint64(l.AtOnce))
	w.Str(3, l.Share)
	w.Uint(4, uint64(l.Each))
	w.Uint(5, l.session)
	w.Str(6, l.version)
	w.Uint(7, l.since)
	w.Flag(8, l.counted)
	return &record.ProgressOp{Name: workflow, Body: w.Value(), Workflow: record.LimitsRuns}
}

func decodeRunLimit(b []byte) (l runLimit, _ error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			l.Name = string(d.Body)
		case 2:
			l.AtOnce = int(d.Num)
		case 3:
			l.Share = string(d.Body)
		case 4:
			l.Each = int(d.Num)
		case 5:
			l.session = d.Num
		case 6:
			l.version = string(d.Body)
		case 7:
			l.since = d.Num
		case 8:
			l.counted = d.Num != 0
		}
	}
	return l, d.Err
}

// applyRunLimit applies the op workflow of the kind LimitsRuns.
func (f *Flow) applyRunLimit(x *record.ProgressOp) error {
	l, err := decodeRunLimit(x.Body)
	old := f.runLimits[x.Name]
	if l.Name == "" || !l.counted {
		f.Limits.OpenRuns = nil // its next load finds the outdated tickets
	}
	if f.runLimits[x.Name] = l; l.Name == "" {
		delete(f.runLimits, x.Name)
	}
	if f.EndOfRecount() == nil {
		f.Recount = nil
	} else if old.Name != l.Name || old.Share != l.Share {
		f.Recount = &Recount{}
	}
	f.LastSession = max(f.LastSession, l.session) // a backup has only the living sessions
	f.Limits.OpenRuns.FollowLimits()
	f.Alarm()
	return err
}

func (f *Flow) encodeRunLimits(w *record.Encoder) {
	for _, workflow := range slices.Sorted(maps.Keys(f.runLimits)) {
		w.Progress(fieldRunLimit, f.runLimits[workflow].op(workflow))
	}
}

// WriteRunLimits adds the limits of a worker to the record of its join.
func (f *Flow) WriteRunLimits(w *record.Encoder, m *Member) {
	for i := range m.Types {
		if t := &m.Types[i]; t.OpenRuns != nil {
			w.Progress(record.OpWorkflow, f.declaredBy(m, t))
		}
	}
}

func (f *Flow) declaredBy(m *Member, t *engine.Type) *record.ProgressOp {
	l := runLimit{Limit: *t.OpenRuns, session: m.Number, version: m.Version, since: f.Places}
	if old, had := f.runLimits[t.Name]; had {
		l.since, l.counted = old.since, old.counted && old.Name == l.Name && old.Share == l.Share
	}
	return l.op(t.Name)
}

// ChangesOfRunLimits returns the ops for the limits whose workers have ended. Another worker with a limit takes over. Without such
// a worker, the limit ends if a worker has joined later, or if an operator has barred or retired the release of the limit.
func (f *Flow) ChangesOfRunLimits() (ops []*record.ProgressOp) {
	for workflow, l := range f.runLimits {
		if _, lives := f.Sessions[l.session]; lives {
			continue
		}
		var heir Hosting
		ends := false
		for _, h := range f.Placement.Hosts[workflow] {
			if h.OpenRuns != nil && (heir.Member == nil || heir.Member.Number < h.Member.Number) {
				heir = h
			}
			ends = ends || h.Member.Number > l.session || f.Releases.bars(l.version) || f.Releases.standing(l.version) == Retiring
		}
		if heir.Member != nil {
			ops = append(ops, f.declaredBy(heir.Member, heir.Type))
		} else if ends {
			ops = append(ops, runLimit{}.op(workflow))
		}
	}
	slices.SortFunc(ops, func(x, y *record.ProgressOp) int { return cmp.Compare(x.Name, y.Name) })
	return ops
}

// RunLimit implements places.Flow. Of several workflows with the limit, that of the newest worker counts.
func (f *Flow) RunLimit(name string) (engine.Limit, engine.Override) {
	newest := runLimit{Limit: engine.Limit{Name: name}}
	for _, workflow := range slices.Sorted(maps.Keys(f.runLimits)) {
		if l := f.runLimits[workflow]; l.Name == name && l.session > newest.session {
			newest = l
		}
	}
	return newest.Limit, f.Limits.Overrides[name]
}

// IsParked implements places.Flow.
func (f *Flow) IsParked(run engine.ID) bool {
	p := f.Requests[run]
	return p != nil && p.awaitsOperator()
}

// NamesOfRunLimits returns the names of the limits on open runs, in order.
func (f *Flow) NamesOfRunLimits() (names []string) {
	for _, l := range f.runLimits {
		names = append(names, l.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
