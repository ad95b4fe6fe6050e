package views

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// History reads the history of the outermost caller of an invocation.
func (v *Views) History(ctx context.Context, id engine.ID) (*report.History, error) {
	return v.historyOf(ctx, treeOf{id: id})
}

// Story reads the history of an invocation's outermost caller, and of all that this caller has caused.
func (v *Views) Story(ctx context.Context, id engine.ID) (*report.History, error) {
	return v.historyOf(ctx, treeOf{id, true})
}

// historyOf is history, or with its story the same for all that the outermost caller has caused.
func (v *Views) historyOf(ctx context.Context, of treeOf) (*report.History, error) {
	own, err := v.stepsOf(of.id)
	if err != nil || own == nil {
		return nil, cmp.Or(err, NotFound(of.id))
	}
	first := own[len(own)-1]
	if first.Nested() {
		above, err := v.stepsOf(first.Root().ID)
		if err != nil {
			return nil, err
		}
		if above != nil {
			h, err := v.readTree(ctx, above[len(above)-1], of.story)
			if err != nil || addInputs(h, own) {
				return h, err
			}
		}
	}
	h, err := v.readTree(ctx, first, of.story)
	if err == nil {
		addInputs(h, own)
		h.Partial = h.Partial || first.Nested()
	}
	return h, err
}

// addInputs sets the inputs of the first and the ten newest steps of one invocation, and reports
// whether h has that invocation.
func addInputs(h *report.History, own []recordedStep) (found bool) {
	h.ID = own[0].ID.String()
	for i := range h.Steps {
		if s := &h.Steps[i]; s.Invocation == own[0].ID {
			found = true
			if k := int(own[0].Step) - int(s.Step); k >= 0 && k < len(own) && (k < 10 || s.Step == 1) {
				s.Input, s.InputLarge = view.Show(own[k].Payload, view.MostShown)
			}
		}
	}
	return found
}

// diaryRecords is the number of records that the history of an actor looks back, unless all are asked for.
const diaryRecords = 50_000

// ActorHistory returns a report.ActorHistory as JSON, since its steps belong to the reading.
func (v *Views) ActorHistory(ctx context.Context, a engine.Actor, all bool) (json.RawMessage, error) {
	r := v.readings.of(a)
	r.Lock()
	defer r.Unlock()
	first, from := engine.Position(v.src.First()), v.Back(diaryRecords)
	if all {
		from = first
	}
	if r.reader == nil || r.next < from || r.from > from {
		v.beginDiary(r, a, from)
	}
	if err := r.readTo(ctx, v.src.Applied()); err != nil {
		return nil, err
	}
	h := r.reader.(*report.Diary).History(v.now())
	h.Partial = r.from > first
	for _, s := range h.Steps {
		v.nameCaller(s)
	}
	if v.src.DescribeLine(a, h) {
		v.watch.Lock()
		defer v.watch.Unlock()
		h.Parked = report.Count(&engine.Query{Type: a.Type, ID: a.ID, Status: engine.StatusParked}, v.src.Origin(), v.census().Calls).Total
	}
	return json.Marshal(h)
}

func (v *Views) beginDiary(r *reading, a engine.Actor, from engine.Position) {
	name := record.PutString(record.PutString(nil, 3, a.Type), 4, a.ID) // as in requests, tail calls and the writes of operators
	d := report.NewDiary(a)
	// A request in line may be older than from. The diary follows it from its next event on.
	waiting := map[engine.ID]bool{}
	for _, id := range v.src.Line(a) {
		waiting[id] = true
	}
	r.begin(v, from, d, func(op protowire.Number, b []byte) bool {
		return op == record.OpPurged || bytes.Contains(b, name) || len(waiting) > 0 && waiting[idIn(b, 1)]
	})
}

// nameCaller looks up the step that has called s, once.
func (v *Views) nameCaller(s *report.Step) {
	if s.Caller != nil || s.CallerID.IsZero() {
		return
	}
	s.Caller = &report.Name{ID: s.CallerID.String()}
	steps, _ := v.stepsOf(s.CallerID) // without them the id must do
	for _, c := range steps {
		if c.at <= s.Asked {
			*s.Caller = report.NameOf(c.Request)
			return
		}
	}
}
