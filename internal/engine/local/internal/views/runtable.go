package views

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// runTable has the fields by which filters select open runs and reports. All that many of them share is in their group, so a
// filter tests it only once.
type runTable struct {
	entries   *runindex.Table[runFields]
	groups    map[groupKey]*runGroup // for new entries
	workflows []string               // that have had entries
}

type runEntry = runindex.Entry[runFields]

type runFields struct {
	group   *runGroup
	created int64
	changed int64 // when it has ended or was parked, or else when its present step has begun
	actor   string
}

func newRunTable() runTable {
	return runTable{entries: runindex.NewTable[runFields](), groups: map[groupKey]*runGroup{}}
}

// snapshot returns a table that can be read while t changes.
func (t *runTable) snapshot() runTable {
	return runTable{entries: t.entries.Snapshot(), workflows: t.workflows}
}

type groupKey struct {
	typ, method, release, at, cause, problem string
	status                                   engine.Status
	kind                                     engine.Kind
	isRun, isReport, givenUp                 bool
}

// runGroup describes the first invocation of a group, without its runFields.
type runGroup struct {
	engine.Info
	cause   string // is empty without an error
	problem string // see engine.ProblemOf; empty unless the group is parked
}

// isIndexed reports whether the index has a stored invocation.
func isIndexed(r *engine.Request) bool { return r.Method == engine.WorkflowMethod || r.IsReport() }

func groupOf(in *engine.Info) groupKey {
	r := in.Request
	key := groupKey{r.Actor.Type, r.Method, in.Release, strings.Join(in.At, stepMark), "", "", in.Status, r.Kind, r.IsRun(), r.IsReport(), in.GivenUp}
	if in.LastError != nil {
		key.cause = engine.CauseOf(r, in.LastError)
	}
	if in.Status == engine.StatusParked {
		key.problem, _ = engine.ProblemOf(r, in.LastError, in.Passed)
	}
	return key
}

// stepMark separates the steps in groupKey.at.
const stepMark = "\x00"

func (t *runTable) add(in *engine.Info) {
	r := in.Request
	t.entries.Add(&runEntry{
		Place: runindex.Place{At: in.Cursor.At, N: in.Cursor.N, ID: r.ID}, Terms: termsOf(in.Labels, r.Labels),
		Value: runFields{t.groupFor(in), record.Nanos(r.Created), record.Nanos(cmp.Or(in.Ended, in.AtSince, r.Created)), strings.Clone(r.Actor.ID)},
	})
}

func (t *runTable) groupFor(in *engine.Info) *runGroup {
	r, key := in.Request, groupOf(in)
	if g := t.groups[key]; g != nil {
		return g
	}
	const few = 1000
	if len(t.groups) > 2*t.entries.Len()+few { // most have no entry any more
		clear(t.groups)
	}
	if r.IsRun() && !slices.Contains(t.workflows, r.Actor.Type) {
		t.workflows = append(t.workflows, r.Actor.Type)
	}
	shared := &engine.Request{Frame: engine.Frame{Actor: engine.Actor{Type: r.Actor.Type}}, Method: r.Method, Kind: r.Kind, Keyed: r.Keyed}
	if r.IsReport() {
		shared.Undo = &engine.Undo{When: r.Undo.When}
	}
	t.groups[key] = &runGroup{engine.Info{Request: shared, Status: in.Status, At: in.At, Release: in.Release, GivenUp: in.GivenUp}, key.cause, key.problem}
	return t.groups[key]
}

// termsOf returns the terms of the labels by which filters find a run.
func termsOf(own, ofRequest engine.Labels) (terms []runindex.Term) {
	for key, value := range own.All {
		terms = append(terms, runindex.TermOf(key, value))
	}
	for key, value := range ofRequest.All {
		if own.Get(key) == "" {
			terms = append(terms, runindex.TermOf(key, value))
		}
	}
	return terms
}
