package views

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/queue"
)

// Value finds a value of an invocation, of which other views may have only the size and the beginning.
func (v *Views) Value(ctx context.Context, id engine.ID, name engine.ValueName) (report.Recorded, error) {
	in, err := v.Invocation(id)
	if err != nil {
		return report.Recorded{}, err
	}
	if name.Part == engine.PartInput {
		return v.inputOf(&in, name.Number)
	}
	if in.Request.IsRun() {
		if found, err := v.valueOfStep(ctx, id, name); !found.IsUnknown || err != nil {
			return found, err
		}
	}
	return v.valueInRecords(ctx, id, name)
}

// inputOf returns the input of a step of a chain of tail calls, or for 0 that of the last one.
func (v *Views) inputOf(in *engine.Info, number uint32) (report.Recorded, error) {
	recorded := func(r *engine.Request) report.Recorded {
		return report.Recorded{Value: r.Payload, MayHaveParts: r.Step > 1 && !r.IsRun() || report.AsReport(r) != nil}
	}
	if number == 0 || number == in.Request.Step && len(in.Request.Payload) > 0 {
		return recorded(in.Request), nil
	}
	steps, err := v.stepsOf(in.Request.ID)
	for _, s := range steps {
		if s.Step == number {
			return recorded(s.Request), nil
		}
	}
	return report.Recorded{IsUnknown: true}, err
}

// valueOfStep looks into the timeline of a run.
func (v *Views) valueOfStep(ctx context.Context, id engine.ID, name engine.ValueName) (report.Recorded, error) {
	_, run, row, err := v.recordOfRun(ctx, id)
	if name.Part == engine.PartUndo {
		run = row
	}
	var steps []flow.TimedStep
	if run != nil && err == nil {
		steps = run.Timeline(v.src.Origin())
		err = v.addEndedDelegates(steps)
	}
	for i := range steps {
		switch s := &steps[i]; {
		case s.Name != name.Step && (s.ID == "" || s.ID != name.Step), name.Kind != "" && s.Form != name.Kind:
		case name.Part == engine.PartUndo && s.Undo != nil:
			return report.Recorded{Value: s.Undo.Payload}, err
		case name.Part == engine.PartResult && s.Status == engine.StatusDone:
			return report.Recorded{Value: s.Value, IsDropped: s.Value == nil && s.Size > 0, MayHaveParts: s.Form == replay.Question.String()}, err
		}
	}
	return report.Recorded{IsUnknown: true}, err
}

// valueInRecords looks for the last record of an action or an answer. It serves methods, and the steps of a run before its last tail call.
func (v *Views) valueInRecords(ctx context.Context, id engine.ID, name engine.ValueName) (report.Recorded, error) {
	found := report.Recorded{IsUnknown: true}
	steps, err := v.stepsOf(id)
	if len(steps) == 0 || err != nil {
		return found, err
	}
	var damage error
	scan := chronicle.Scan{From: queue.Index(steps[len(steps)-1].at), Wants: func(b *chronicle.Block) bool { return b.MayHave(KeyOfID(id)) }}
	for err = errJournalMoved; errors.Is(err, errJournalMoved); {
		err = v.scanRecords(ctx, scan, func(b []byte, _ engine.Position) bool {
			d := record.Decoder{Rest: b}
			for d.NextOp() {
				if (d.Field == record.OpResult || d.Field == record.OpReply || d.Field == record.OpUndo) && idIn(d.Body, 1) == id {
					d.Err = takeValue(&found, &d, name)
				}
			}
			damage = d.Err
			return damage == nil
		})
	}
	return found, cmp.Or(err, damage)
}

// takeValue replaces found if an op has the value with a name.
func takeValue(found *report.Recorded, op *record.Decoder, name engine.ValueName) error {
	x, err := record.DecodeProgress(op.Body)
	if err != nil || (op.Field == record.OpUndo) != (name.Part == engine.PartUndo) {
		return err
	}
	if op.Field == record.OpUndo {
		u, err := x.Undo(nil)
		if err == nil && u.Undo.Of.String() == name.Step {
			*found = report.Recorded{Value: u.Payload}
		}
		return err
	}
	if x.Out.Failure == nil && (x.Name != "" && x.Name == name.Step || x.ID.String() == name.Step) {
		*found = report.Recorded{Value: x.Out.Value, IsDropped: x.Omitted > 0, MayHaveParts: op.Field == record.OpReply}
	}
	return nil
}
