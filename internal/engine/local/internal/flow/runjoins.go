package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// runJoins has the open joins of a run. There may be thousands, so it changes in place, unlike the rest of owed.
// A copy of a Pending calls unshareJoins.
type runJoins struct {
	open   map[engine.ID]*runJoin
	opened int // counts the joins so far
}

type runJoin struct {
	engine.Ask
	number int
}

func (p *Pending) runJoins() map[engine.ID]*runJoin {
	if p.owed == nil {
		return nil
	}
	return p.owed.joins.open
}

// unshareJoins gives the copy of a run its own open joins, so that they can be read without the engine's mutex.
func (p *Pending) unshareJoins() {
	if open := p.runJoins(); open != nil {
		p.owing().joins.open = maps.Clone(open)
	}
}

// joinsInOrder returns the open joins of a run, the oldest first.
func (p *Pending) joinsInOrder() []*runJoin {
	if len(p.runJoins()) == 0 {
		return nil
	}
	return slices.SortedFunc(maps.Values(p.runJoins()), func(x, y *runJoin) int { return cmp.Compare(x.number, y.number) })
}

// addRunJoin opens a join. The row is touched already, as for closeRunJoin and closeRunJoins.
func (p *Pending) addRunJoin(a engine.Ask) {
	joins := &p.owing().joins
	if joins.open == nil {
		joins.open = map[engine.ID]*runJoin{}
	}
	joins.opened++
	joins.open[a.ID] = &runJoin{a, joins.opened}
}

func (f *Flow) closeRunJoin(p *Pending, id engine.ID) {
	if j := p.runJoins()[id]; j != nil {
		delete(p.owed.joins.open, id)
		delete(f.Awaited, id)
		f.Ledger.Questions.Close(&j.Ask)
		f.addChore(ledger.Chore{Kind: ledger.JoinClosed, Join: id})
	}
}

// unwanted is the answer to a join that the end of its run has closed.
var unwanted = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, UnwantedReason)}

// LossOf returns the encoded chore that cancels the delegates of a join which have lost a wait for any. The join stays open until they have ended.
func LossOf(join engine.ID) []byte {
	return (&ledger.Chore{Kind: ledger.JoinCanceled, Join: join, Text: UnwantedReason, Lost: true}).Encode()
}

// closeRunJoins closes the joins of a run whose step ends. Each keeps an answer, which a resume renews.
func (f *Flow) closeRunJoins(p *Pending) {
	for _, j := range p.joinsInOrder() {
		f.closeRunJoin(p, j.ID)
		p.Keeps = append(p.Keeps, Kept{ID: j.ID, Outcome: unwanted, At: p.At, kind: keptJoin})
		p.reindex(len(p.Keeps) - 1)
	}
}

// writeJoin adds the op that opens a join of a run to a record.
func (f *Flow) writeJoin(w *record.Encoder, p *Pending, j *engine.Delegated) error {
	if n := len(p.runJoins()); n >= engine.JoinLimit {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the run has %d open waits for child workflows, which is the limit: "+
			"start the children in batches, and wait for each batch", n)}
	}
	x := &record.ProgressOp{Invocation: p.Request.ID, ID: j.Question, When: f.Now(), Body: record.PackIDs(j.Delegates), Workflow: record.OpensAny, Shielded: j.Shielded}
	if j.All {
		x.Workflow = record.OpensAll
	}
	w.Progress(record.OpWorkflow, x)
	return nil
}

// JoinsToCancel returns the open joins that a cancel of p reaches. The newest is first, since a delegate that ends would
// otherwise let the next delegate of its actor begin.
func (p *Pending) JoinsToCancel() []engine.ID {
	joins := slices.DeleteFunc(p.OpenJoins(), p.shieldsJoin)
	slices.Reverse(joins)
	return joins
}

func (p *Pending) shieldsJoin(id engine.ID) bool {
	j := p.runJoins()[id]
	return j != nil && j.Shielded
}

// hasTrail is false for a method, and for a run of format 42, which does not record whether its code has seen an answer.
func (p *Pending) hasTrail() bool { return p.keptAs(replay.PageID(0)) != nil }
