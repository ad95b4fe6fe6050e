package divide

import (
	"slices"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// entryMerger lays the changes of a ledger over the entries of its checkpoint. The entries of runs come in no order of their keys, so
// those of a run with changes wait for the end.
type entryMerger struct {
	to      partVisitor
	saved   int            // the records of the checkpoint that are still to come
	changes []record.Entry // of the other maps, that are still to be passed on

	changedRuns map[string]bool
	runChanges  []record.Entry
	held        []record.Entry // the unchanged entries of those runs
}

func newEntryMerger(p *copiedShard, to partVisitor) entryMerger {
	m := entryMerger{to: to, saved: p.saved, changedRuns: map[string]bool{}}
	for _, e := range p.changes {
		if run, isOfRun := ledger.RunInTimeOrder(e); isOfRun {
			m.runChanges, m.changedRuns[run] = append(m.runChanges, e), true
		} else {
			m.changes = append(m.changes, e)
		}
	}
	return m
}

func (m *entryMerger) add(x *flow.CopyRecord) error {
	if m.saved == 0 {
		return nil
	}
	m.saved--
	entries, _, err := x.Entries()
	for i := 0; i < len(entries) && err == nil; i++ {
		err = m.addEntry(entries[i])
	}
	return err
}

func (m *entryMerger) addEntry(e record.Entry) error {
	if run, isOfRun := ledger.RunInTimeOrder(e); isOfRun {
		if !m.changedRuns[run] {
			return m.to.entry(e)
		}
		if _, isChanged := slices.BinarySearchFunc(m.runChanges, e, compareEntries); !isChanged {
			m.held = append(m.held, e)
		}
		return nil
	}
	before, isChanged := slices.BinarySearchFunc(m.changes, e, compareEntries)
	err := m.pass(m.changes[:before])
	if m.changes = m.changes[before:]; err != nil || isChanged {
		return err
	}
	return m.to.entry(e)
}

// finish passes on all that is left.
func (m *entryMerger) finish() error {
	left := slices.Concat(m.changes, m.runChanges, m.held)
	slices.SortFunc(left, compareEntries)
	return m.pass(left)
}

// pass passes entries on, apart from deletions.
func (m *entryMerger) pass(entries []record.Entry) error {
	for _, e := range entries {
		if e.Value == nil {
			continue
		}
		if err := m.to.entry(e); err != nil {
			return err
		}
	}
	return nil
}
