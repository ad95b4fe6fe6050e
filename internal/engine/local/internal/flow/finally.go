package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// An undo with engine.Undo.Finally is sent at every end of its invocation. A run also sends it at the end of a round, which is a
// DropUndos or a tail call. The next round waits for it, since that round may take the same lock again.

// SendFinallys adds those undos to the effects of p that their DropUndos sends.
func (f *Flow) SendFinallys(p *Pending, ef *Effects) {
	if ef.Progress.DropUndos == nil {
		return
	}
	var sent []*engine.Request
	for _, u := range slices.Backward(p.undosToDrop(ef.Progress)) {
		if u.Undo.Finally {
			u = SentAs(p.WithResult(u), engine.UndoUnused)
			u.Created, sent = f.Now(), append(sent, u)
		}
	}
	if sent != nil {
		f.order(p, sent, false)
		more := *ef.Effects
		more.Requests = slices.Concat(more.Requests, sent)
		ef.Effects = &more
	}
}

// carryUndos prepares the undos of p for the step after a tail call, which has none of the present results. It returns the first
// entries of that step. The row is touched already.
func (f *Flow) carryUndos(p *Pending, tail *engine.Request) []Kept {
	var awaited []engine.ID
	if p.CancelMark != nil && p.Request.IsRun() { // it has not waited for them, and the next run with its id must
		awaited = p.Trail().AwaitedUndos()
	}
	if awaited == nil && !slices.ContainsFunc(p.Undos(), func(u *engine.Request) bool { return u.Undo.Finally || p.WithResult(u) != u }) {
		return nil
	}
	trail, sent := &replay.Run{}, map[engine.ID]bool{}
	for _, id := range awaited {
		trail.AwaitUndo(id)
	}
	for _, u := range p.UndosAt(&engine.Outcome{Tail: tail}) {
		sent[u.Undo.Of] = true
		for _, id := range replay.UndoInvocations(u, f.Origin) {
			trail.AwaitUndo(id)
		}
	}
	carried := p.Undos()
	p.replaceUndos(nil)
	for _, u := range carried {
		if !sent[u.Undo.Of] {
			p.appendUndo(p.WithResult(u))
		}
	}
	if page, ok := trail.CutPage(); ok {
		return []Kept{{ID: page.ID, Outcome: &page.Outcome, kind: keptRead}}
	}
	return nil
}
