package flow

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run continues only when the undos have ended that could take back its next effect: its own undos, and the Finallys of a child
// whose result it waits for. The chore that lets the run continue lists these undos, and the sweep sets it aside until they have ended.

// Watches knows for which undo each chore that is set aside waits at present. It is not recorded: after an opening the sweep looks at
// each such chore again.
type Watches struct {
	// Listed is true once the sweep has put the chores of earlier openings into Due.
	Listed bool
	// Due lists the chores at which the next sweep has to look.
	Due []Watch
	// byID has Watch.Passed of the chores that wait for the end of an undo, or for the cancel of a join.
	byID map[engine.ID]map[ledger.ChoreKey]int
}

// Watch is the progress of a chore that is set aside.
type Watch struct {
	Chore  ledger.ChoreKey
	Passed int // counts the first of ledger.Chore.Awaits that have ended
}

// WatchUndo makes a chore due when an undo ends, or when the delegates of the chore's join are canceled.
func (f *Flow) WatchUndo(undo engine.ID, x Watch) {
	f.Watches.add(undo, x)
	if !x.Chore.Delegate.IsZero() {
		f.Watches.add(x.Chore.Join, x)
	}
}

func (w *Watches) add(id engine.ID, x Watch) {
	if w.byID == nil {
		w.byID = map[engine.ID]map[ledger.ChoreKey]int{}
	}
	if w.byID[id] == nil {
		w.byID[id] = map[ledger.ChoreKey]int{}
	}
	w.byID[id][x.Chore] = x.Passed
}

// endWatches makes the chores due that watch an undo or a join.
func (f *Flow) endWatches(id engine.ID) {
	w := &f.Watches
	watches := w.byID[id]
	if watches == nil {
		return
	}
	delete(w.byID, id)
	for _, key := range slices.SortedFunc(maps.Keys(watches), compareChoreKeys) { // so that a simulation repeats
		w.Due = append(w.Due, Watch{key, watches[key]})
	}
	f.Alarm()
}

func compareChoreKeys(x, y ledger.ChoreKey) int {
	return cmp.Or(x.Join.Compare(y.Join), x.Delegate.Compare(y.Delegate))
}

func (f *Flow) hasDueWatches() bool {
	return len(f.Watches.Due) > 0 || !f.Watches.Listed && f.Ledger.SetAside.Any()
}

// JoinIsCanceled reports whether the delegates of a join are canceled, and the sweep has not removed the join yet.
func (f *Flow) JoinIsCanceled(join engine.ID) bool { return f.canceledJoins[join] != nil }

// JoinIsLost reports whether the delegates of a join are canceled only because they have lost a wait for any, and their run waits for their end.
func (f *Flow) JoinIsLost(join engine.ID) bool {
	return f.JoinIsCanceled(join) && f.canceledJoins[join].lost
}

// finallysOf returns the invocations that do the work of the Finallys which the outcome of p sends.
func (f *Flow) finallysOf(p *Pending, o *engine.Outcome) (ids []engine.ID) {
	if !slices.ContainsFunc(p.Undos(), func(u *engine.Request) bool { return u.Undo.Finally }) {
		return nil
	}
	for _, u := range p.UndosAt(o) {
		if u.Undo.Finally {
			ids = append(ids, replay.UndoInvocations(u, f.Origin)...)
		}
	}
	return ids
}
