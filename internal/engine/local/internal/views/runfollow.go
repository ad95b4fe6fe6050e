package views

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// runIndex indexes the runs that the index in the store lacks. The first inquiry that needs a part reads all its runs, and each later
// one only the runs that have changed. So a run costs no further write, and no memory unless somebody is looking.
type runIndex struct {
	turn chan struct{} // is full while an inquiry updates the index, which may wait for the disk
	indexedRuns
}

type indexedRuns struct {
	stored   runTable                       // the open runs and reports of the ledger; zero until an inquiry needs them
	inMemory *runindex.Table[*flow.Pending] // the runs with labels in the flow; nil unless byLabel
	unsaved  runindex.Cache                 // the runs that have ended since the checkpoint
	used     time.Time                      // is zero while the index is not built
	// byLabel is true after a filter by label. An application may show such lists to its users, who must not wait for the
	// index. So it then stays, and follows the changes between inquiries too.
	byLabel bool
}

// indexIdle is the time without an inquiry after which the index is dropped, unless it is used byLabel.
const indexIdle = time.Hour

func (x *runIndex) drop() { x.indexedRuns = indexedRuns{} }

// indexUse says what an inquiry reads.
type indexUse struct{ details, openRuns bool }

// readIndex returns a new snapshot with the index of that moment. The caller must close it.
func (v *Views) readIndex(ctx context.Context, q *engine.Query, use indexUse) (result *indexedSnapshot, _ error) {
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
	if x.used.IsZero() {
		v.src.StopFollowing()
	}
	x.byLabel = x.byLabel || q.Labels != ""
	var s Snapshot
	defer func() {
		if result != nil {
			return
		}
		if x.drop(); s != nil { // after an error or a panic, the index may have missed changes
			s.Close()
		}
	}()
	s, moves, err := v.src.FollowedSnapshot(q, use.details, x.byLabel)
	if err != nil {
		return nil, err
	}
	if err := v.updateIndex(s, &moves, use); err != nil {
		return nil, err
	}
	x.used = v.now()
	return &indexedSnapshot{Snapshot: s, filter: filterOf(q, v.src.Origin()), stored: x.stored.snapshot(), inMemory: x.inMemory.Snapshot(), next: runindex.Behind(q.Behind)}, nil
}

// RefreshIndex applies the changes of runs to their index.
func (v *Views) RefreshIndex() error {
	s, err := v.readIndex(v.life, &engine.Query{Limit: 1}, indexUse{})
	if err == nil {
		s.Close()
	}
	return err
}

// DropIdleIndex frees the index of the runs if no inquiry has used it for some time.
func (v *Views) DropIdleIndex() {
	x := &v.runs
	select {
	case x.turn <- struct{}{}:
		defer func() { <-x.turn }()
		if !x.used.IsZero() && !x.byLabel && v.now().Sub(x.used) > indexIdle {
			x.drop()
			v.src.StopFollowing()
		}
	default:
	}
}

func (v *Views) updateIndex(s Snapshot, m *Moves, use indexUse) (err error) {
	const few = 1000
	x := &v.runs
	x.updateInMemory(m)
	switch r, _ := s.Ledger(); {
	case x.stored.entries != nil && m.Stored != nil && len(m.Stored) <= x.stored.entries.Len()/2+few:
		err = v.updateStored(r, m.Stored)
	case use.openRuns || x.byLabel:
		err = v.buildStored(r)
	default:
		x.stored = runTable{}
	}
	if err != nil {
		return err
	}
	return s.EndedRuns().Load(&x.unsaved, m.Ended, v.IndexRules(v.src.Origin()))
}

func (x *runIndex) updateInMemory(m *Moves) {
	if m.InMemory == nil {
		x.inMemory = nil
	} else if m.AllInMemory {
		x.inMemory = runindex.NewTable[*flow.Pending]()
	}
	for id, r := range m.InMemory {
		if x.inMemory.Remove(id); r.Run != nil {
			x.inMemory.Add(&runindex.Entry[*flow.Pending]{Place: runindex.Place{At: r.At, N: r.N, ID: id}, Terms: termsOf(r.Own, r.OfRequest), Value: r.Run})
		}
	}
}

// buildStored reads all rows. It outlasts an impatient client, so that the next request finds the index.
func (v *Views) buildStored(r ledger.Reader) error {
	var pacer pace.Pacer
	v.runs.stored = newRunTable()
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

// updateStored reads some invocations again. It does not yield for a few, since other inquiries wait for their turn.
func (v *Views) updateStored(r ledger.Reader, moved map[engine.ID]struct{}) error {
	var pacer pace.Pacer
	n := 0
	for id := range moved {
		n++
		pacer.Beyond(n)
		v.runs.stored.entries.Remove(id)
		row, err := r.RowToView(id)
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
	v.runs.stored.add(&in)
	return nil
}
