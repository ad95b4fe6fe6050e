package views

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// followRecords selects the children, calls and undos of the selected invocations. A request follows that of its sender, so one pass
// finds them at any depth. Of the invocations on named actors it follows only the undos that need the result of a transaction.
func (s *tracker) followRecords(ctx context.Context) error {
	var keys []chronicle.Key
	for _, l := range s.selected {
		keys = append(keys, KeyOfID(l.id))
	}
	for id := range s.onActors {
		keys = append(keys, KeyOfID(id))
	}
	undoable := map[engine.ID]bool{} // the steps of selected invocations
	return s.scan(ctx, anyOf(&keys), func(o *recordedOp) {
		if o.kind != record.OpRequest {
			s.noteStep(o, undoable)
			return
		}
		d := o.senders.detail(o.body, o.rest)
		if d.Link == "" {
			d.Sender = idIn(o.body, 7) // the caller
		}
		follows := d.Link != report.LinkTell && d.Link != report.LinkReminder && s.lifeAt(d.Sender, o.at).chosen() || undoable[d.Key]
		_, isOfActor := s.onActors[d.Sender]
		if isOfActor = isOfActor && d.Link == report.LinkUndo; !follows && !isOfActor && s.lives[o.id] == nil {
			return
		}
		r := o.request()
		if r == nil {
			return
		}
		if follows = follows || isOfActor && r.Undo != nil && r.Undo.OfTransaction; follows || s.lives[o.id] != nil {
			if l := s.begin(o.id, r, o.at); follows && !l.isSelected {
				l.isChild, keys = true, append(keys, KeyOfID(o.id))
				s.choose(l)
			}
		}
	})
}

func (s *tracker) noteStep(o *recordedOp, undoable map[engine.ID]bool) {
	l, step := s.lifeAt(o.id, o.at), idIn(o.body, 3)
	if !l.chosen() || step.IsZero() || o.kind != record.OpUndo && o.kind != record.OpResult {
		return
	}
	if o.kind == record.OpUndo {
		undoable[step] = true
	}
	if l.keys == nil && l.isRun {
		l.keys = map[engine.ID]bool{}
	}
	if l.isRun {
		l.keys[step] = true
	}
}

// followLedger selects the ended children of the selected runs, and what those runs have left open. It reads the ledger once for each level.
func (s *tracker) followLedger(ctx context.Context) error {
	for len(s.selected) > 0 {
		var found []engine.ID
		for x, err := range s.v.src.EndedRuns(ctx) {
			if err == nil && s.last(x.ID).chosen() {
				found, err = s.addAftermath(found, x)
			} else if err == nil && s.isOfSelected(x) {
				found = append(found, x.ID)
			}
			if err != nil {
				return err
			}
		}
		before := len(s.selected)
		if err := s.track(ctx, found); err != nil {
			return err
		}
		for _, id := range found {
			if l := s.last(id); l != nil && !l.isSelected {
				l.isChild = true
				s.choose(l)
			}
		}
		if len(s.selected) == before {
			break
		}
	}
	return nil
}

// isOfSelected reports whether the parent of an ended child is selected. The child may also be that of an earlier run of the parent's id.
func (s *tracker) isOfSelected(child *ledger.EndedRun) bool {
	parent := s.last(child.Parent)
	if !parent.chosen() {
		return false
	}
	if len(s.lives[parent.id]) > 1 {
		return child.At >= parent.from
	}
	return parent.generation == 0 || !child.Ended.Before(parent.created)
}

func (s *tracker) addAftermath(found []engine.ID, run *ledger.EndedRun) ([]engine.ID, error) {
	for _, id := range run.Aftermath {
		if s.last(id).chosen() {
			continue
		}
		in, _, err := s.v.src.DescribeRun(id)
		if err != nil {
			return nil, err
		}
		if r := in.Request; r != nil && (r.Undo != nil || r.Delegation != nil && r.Delegation.For == run.ID) { // else a stranger has the id by now
			found = append(found, id)
		}
	}
	return found, nil
}
