package views

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/local/internal/runindex"
)

// runIndex has the fields by which filters select the open runs and reports of the ledger, in 64 bytes and a text for each. The first inquiry
// reads all their rows, and each later one only the rows that have changed. So a run costs no further write, and no memory
// unless an operator is looking.
type runIndex struct {
	turn chan struct{} // is full during an inquiry, which may wait for the disk
	runTable
	unsaved runindex.Cache
	used    time.Time // is zero while the index is not built
}

// indexIdle is the time without an inquiry after which the index is dropped.
const indexIdle = time.Hour

// runTable has invocations in no order. All that many of them share is in their group, so a filter tests it only once.
type runTable struct {
	entries []runEntry
	groups  []runGroup
	numbers map[groupKey]uint32
}

type runEntry struct {
	id      engine.ID
	at      engine.Position // with n the place in lists; for an ended run, see placer
	n       uint32
	group   uint32
	created int64
	changed int64  // when it has ended or was parked, or else when its present step has begun
	text    string // the actor's id and the labels: see textOf
}

type groupKey struct {
	typ, method, release, at, cause, problem string
	status                                   engine.Status
	kind                                     engine.Kind
	isRun, isReport, givenUp                 bool
}

// runGroup describes the first invocation of a group, without the fields of runEntry.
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
	r, key := in.Request, groupOf(in)
	n, known := t.numbers[key]
	if !known {
		if n = uint32(len(t.groups)); t.numbers == nil {
			t.numbers = map[groupKey]uint32{}
		}
		shared := &engine.Request{Frame: engine.Frame{Actor: engine.Actor{Type: r.Actor.Type}}, Method: r.Method, Kind: r.Kind, Keyed: r.Keyed}
		if r.IsReport() {
			shared.Undo = &engine.Undo{When: r.Undo.When}
		}
		t.numbers[key] = n
		t.groups = append(t.groups, runGroup{engine.Info{Request: shared, Status: in.Status, At: in.At, Release: in.Release, GivenUp: in.GivenUp}, key.cause, key.problem})
	}
	t.entries = append(t.entries, runEntry{
		id: r.ID, at: in.Cursor.At, n: in.Cursor.N, group: n, text: textOf(in),
		created: record.Nanos(r.Created), changed: record.Nanos(cmp.Or(in.Ended, in.AtSince, r.Created)),
	})
}

// labelMark ends the actor's id and each label in runEntry.text. It is no UTF-8.
const labelMark = "\xff\x00"

func labelText(key, value string) string { return key + "\xfe" + value + labelMark }

// labelTexts yields the labelText of each label by which filters find an invocation.
func labelTexts(in *engine.Info) iter.Seq[string] {
	return func(yield func(string) bool) {
		for key, value := range in.Labels.All {
			if !yield(labelText(key, value)) {
				return
			}
		}
		for key, value := range in.Request.Labels.All {
			if in.Labels.Get(key) == "" && !yield(labelText(key, value)) {
				return
			}
		}
	}
}

func textOf(in *engine.Info) string {
	return in.Request.Actor.ID + labelMark + strings.Join(slices.Collect(labelTexts(in)), "")
}

func (e *runEntry) actor() string {
	id, _, _ := strings.Cut(e.text, labelMark)
	return id
}

// readIndex calls read while the index has the ledger of a new snapshot, which the caller must close.
func (v *Views) readIndex(ctx context.Context, q *engine.Query, details bool, read func()) (Snapshot, error) {
	x := &v.runs
	select {
	case x.turn <- struct{}{}:
		defer func() { <-x.turn }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if err := v.src.IndexEndedRuns(); err != nil {
		return nil, err
	}
	s, moved, err := v.src.FollowedSnapshot(q, details)
	if err != nil {
		return nil, err
	}
	const few = 1000
	if r, _ := s.Ledger(); moved == nil || x.used.IsZero() || len(moved) > len(x.entries)/2+few || len(x.groups) > 2*len(x.entries)+few {
		err = v.buildIndex(r)
	} else {
		err = v.updateIndex(r, moved)
	}
	if err == nil {
		err = s.EndedRuns().Load(&x.unsaved, DescribeForIndex(v.src.Origin()))
	}
	if x.used = v.now(); err != nil {
		x.drop()
		s.Close()
		return nil, err
	}
	read()
	return s, nil
}

func (x *runIndex) drop() { x.runTable, x.unsaved, x.used = runTable{}, runindex.Cache{}, time.Time{} }

// DropIdleIndex frees the index of the runs if no inquiry has used it for some time.
func (v *Views) DropIdleIndex() {
	select {
	case v.runs.turn <- struct{}{}:
		if used := v.runs.used; !used.IsZero() && v.now().Sub(used) > indexIdle {
			v.runs.drop()
			v.src.StopFollowing()
		}
		<-v.runs.turn
	default:
	}
}

// buildIndex reads all rows. It outlasts an impatient client, so that the next request finds the index.
func (v *Views) buildIndex(r ledger.Reader) error {
	var pacer pace.Pacer
	v.runs.drop()
	for row, err := range r.Rows(v.life) {
		if pacer.Step(); err != nil {
			return err
		}
		if err := v.indexRow(row); err != nil {
			return err
		}
	}
	return nil
}

// updateIndex reads some invocations again.
func (v *Views) updateIndex(r ledger.Reader, moved map[engine.ID]struct{}) error {
	if len(moved) == 0 {
		return nil
	}
	x := &v.runs
	var mayHaveMoved [1 << 16]bool // spares most entries the look into the map
	for id := range moved {
		mayHaveMoved[uint16(id.Hi)] = true
	}
	x.entries = slices.DeleteFunc(x.entries, func(e runEntry) (hasMoved bool) {
		if mayHaveMoved[uint16(e.id.Hi)] {
			_, hasMoved = moved[e.id]
		}
		return hasMoved
	})
	var pacer pace.Pacer
	for id := range moved {
		pacer.Step()
		row, err := r.Row(id)
		if err == nil {
			err = v.indexRow(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// indexRow adds a stored invocation, unless the row is nil or of another sort.
func (v *Views) indexRow(row []byte) error {
	p, err := flow.DecodeStored(row)
	if p == nil || !isIndexed(p.Request) {
		return err
	}
	in := p.Brief(v.now())
	if p.Request.IsRun() {
		p.DescribeSteps(&in, v.src.Origin())
	}
	v.runs.add(&in)
	return nil
}
