package local

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// history reads the history of the outermost caller of an invocation.
func (e *Engine) history(ctx context.Context, id engine.ID) (*report.History, error) {
	return e.historyOf(ctx, treeOf{id: id})
}

// historyOf is history, or with its story the same for all that the outermost caller has caused.
func (e *Engine) historyOf(ctx context.Context, of treeOf) (*report.History, error) {
	own, err := e.stepsOf(of.id)
	if err != nil || own == nil {
		return nil, cmp.Or(err, notFound(of.id))
	}
	first := own[len(own)-1]
	if first.Nested() {
		above, err := e.stepsOf(first.Root().ID)
		if err != nil {
			return nil, err
		}
		if above != nil {
			h, err := e.readTree(ctx, above[len(above)-1], of.story)
			if err != nil || addInputs(h, own) {
				return h, err
			}
		}
	}
	h, err := e.readTree(ctx, first, of.story)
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
				s.Input = view.JSON(own[k].Payload)
			}
		}
	}
	return found
}

// diaryRecords is the number of records that the history of an actor looks back, unless all are asked for.
const diaryRecords = 50_000

// actorHistory returns a report.ActorHistory as JSON, since its steps belong to the reading.
func (e *Engine) actorHistory(ctx context.Context, a engine.Actor, all bool) (json.RawMessage, error) {
	r := e.readings.of(a)
	r.Lock()
	defer r.Unlock()
	first, from := engine.Position(e.log.First()), e.back(diaryRecords)
	if all {
		from = first
	}
	if r.reader == nil || r.next < from || r.from > from {
		e.beginDiary(r, a, from)
	}
	if err := r.readTo(ctx, engine.Position(e.last.Load())); err != nil {
		return nil, err
	}
	h := r.reader.(*report.Diary).History(e.set.Now())
	h.Partial = r.from > first
	for _, s := range h.Steps {
		e.nameCaller(s)
	}
	if e.describeLine(a, h) {
		e.watch.Lock()
		h.Parked = report.Count(&engine.Query{Type: a.Type, ID: a.ID, Status: engine.StatusParked}, e.origin, e.census().Calls).Total
		e.watch.Unlock()
	}
	return json.Marshal(h)
}

func (e *Engine) beginDiary(r *reading, a engine.Actor, from engine.Position) {
	name := record.PutString(record.PutString(nil, 3, a.Type), 4, a.ID) // as in requests, tail calls and the writes of operators
	d := report.NewDiary(a)
	// A request in line may be older than from. The diary follows it from its next event on.
	waiting := map[engine.ID]bool{}
	e.mu.Lock()
	for x, i := e.mu.f.actors.Get(a), 0; x != nil && i < x.line.Len(); i++ {
		waiting[x.line.At(i).req.ID] = true
		e.rest()
	}
	e.mu.Unlock()
	r.begin(e, from, d, func(op protowire.Number, b []byte) bool {
		return op == record.OpPurged || bytes.Contains(b, name) || len(waiting) > 0 && waiting[idIn(b, 1)]
	})
}

// nameCaller looks up the step that has called s, once.
func (e *Engine) nameCaller(s *report.Step) {
	if s.Caller != nil || s.CallerID.IsZero() {
		return
	}
	s.Caller = &report.Name{ID: s.CallerID.String()}
	steps, _ := e.stepsOf(s.CallerID) // without them the id must do
	for _, c := range steps {
		if c.at <= s.Asked {
			*s.Caller = report.NameOf(c.Request)
			return
		}
	}
}

// describeLine adds the line of an actor, and reports whether the actor has requests beside the flow.
func (e *Engine) describeLine(id engine.Actor, h *report.ActorHistory) (beside bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	h.Paused = e.mu.f.paused[id]
	if a := e.mu.f.actors.Get(id); a != nil {
		h.Pending = a.line.Len()
		for i := range min(h.Pending, 10) {
			p := a.line.At(i)
			h.Line = append(h.Line, report.WaiterOf(p.req, p.since()))
		}
	}
	return e.mu.f.beside[id] != nil
}
