package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// longStep is the number of kept entries, or of undos, from which a search costs more than an index.
const longStep = 32

// keptIndex indexes Pending.Keeps, so that an action in a step of 10,000 takes no longer than in a step of 100. It is
// derived from the entries, and is not stored.
type keptIndex struct {
	// count is the number of entries that the index covers, from the first.
	count int
	// position has the position of each entry by the ID.Hi that all its attempts share.
	position map[uint64]int
	// failing has, in ascending order, the positions of all entries with a failed attempt, and perhaps of others.
	failing []int
}

// indexed returns the index if it covers all entries of p, and otherwise nil.
func (p *Pending) indexed() *keptIndex {
	if p.index != nil && p.index.count == len(p.Keeps) {
		return p.index
	}
	return nil
}

// reindex brings the index up to date after the entry at a position was added or replaced.
func (p *Pending) reindex(changed int) {
	if len(p.Keeps) < longStep {
		return
	}
	if p.index == nil {
		p.index = &keptIndex{position: map[uint64]int{}}
	}
	x := p.index
	for ; x.count < len(p.Keeps); x.count++ {
		x.note(x.count, &p.Keeps[x.count])
	}
	x.note(changed, &p.Keeps[changed])
}

func (x *keptIndex) note(position int, k *Kept) {
	x.position[k.ID.Hi] = position
	switch i, listed := slices.BinarySearch(x.failing, position); {
	case k.failing != nil && !listed:
		x.failing = slices.Insert(x.failing, i, position)
	case k.failing == nil && listed:
		x.failing = slices.Delete(x.failing, i, i+1)
	}
}

// replaceKeeps gives p the entries of its next step.
func (p *Pending) replaceKeeps(entries []Kept) { p.Keeps, p.index = entries, nil }

// undoIndex indexes owed.undos when there are many. Only the newest copy of an owed may use it.
type undoIndex struct {
	// of has the ids of the actions and calls that have an undo.
	of map[engine.ID]bool
	// bytes is the sum of undoBytes over all undos.
	bytes int
}

// undoBytes is the size with which an undo counts towards engine.UndoLimit.
func undoBytes(u *engine.Request) int {
	return len(u.Payload) + len(u.Undo.Result) + len(u.Undo.Progress) + len(u.Labels) + len(u.Actor.ID)
}

// appendUndo adds an undo behind the others. The row is touched already.
func (p *Pending) appendUndo(u *engine.Request) {
	o := p.owing()
	o.undos = append(o.undos, u)
	if len(o.undos) < longStep {
		return
	}
	added := o.undos[len(o.undos)-1:]
	if o.index == nil {
		o.index, added = &undoIndex{of: map[engine.ID]bool{}}, o.undos
	}
	for _, u := range added {
		o.index.of[u.Undo.Of] = true
		o.index.bytes += undoBytes(u)
	}
}

// replaceUndos gives p another list of undos. The next appendUndo indexes it. The row is touched already.
func (p *Pending) replaceUndos(undos []*engine.Request) {
	o := p.owing()
	o.undos, o.index = undos, nil
}
