package views

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/queue"
)

// recordOfRun returns a run with its steps, and the row that has its undos. Both are nil if they are no longer kept.
func (v *Views) recordOfRun(ctx context.Context, id engine.ID) (in engine.Info, run, row *flow.Pending, err error) {
	in, run, err = v.src.DescribeRun(id)
	if in.Request == nil && err == nil {
		in, err = v.endedInvocation(id)
	}
	if err != nil {
		return in, nil, nil, err
	}
	if !in.Request.IsRun() {
		return in, nil, nil, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("it is not a run of a workflow: `pawl invocations history` shows what a method did")}
	}
	if run == nil && in.Status != engine.StatusDone { // the history also has the failed attempts
		run, err = v.src.EndedRow(id)
	}
	if run == nil && err == nil {
		run, err = v.recollect(ctx, in.Request)
	}
	row = run
	if in.Status == engine.StatusDone && err == nil {
		row, err = v.src.EndedRow(id)
		run.CompleteFrom(row)
		run = cmp.Or(run, row)
	}
	return in, run, row, err
}

// Timeline returns the steps of a run.
func (v *Views) Timeline(ctx context.Context, id engine.ID) (*report.Timeline, error) {
	in, run, row, err := v.recordOfRun(ctx, id)
	if err != nil {
		return nil, err
	}
	t := &report.Timeline{Name: report.NameOf(in.Request), Status: in.Status, Steps: []report.RunStep{}, Partial: run == nil}
	if run == nil {
		return t, nil
	}
	steps := run.Timeline(v.src.Origin())
	if !in.Status.Over() {
		t.Unreceived = run.UnreceivedAmong(steps)
	}
	err = v.addEndedDelegates(steps)
	for i := range steps {
		t.Steps = append(t.Steps, v.present(steps[i].RunStep, &in))
	}
	if row != nil && err == nil {
		t.Undos, err = v.undosOf(row, &in, t.Steps)
	}
	return t, err
}

// mostUndosRead bounds the sent undos of a timeline that are looked up in the journal and the history. Open ones are always read.
const mostUndosRead = 50

// undosOf returns the undos that the row of a run has for some steps.
func (v *Views) undosOf(row *flow.Pending, run *engine.Info, steps []report.RunStep) (list []report.StepUndo, err error) {
	index := map[[2]string]int{}
	for i := range steps {
		index[[2]string{steps[i].Form, steps[i].Name}] = i
	}
	hasEnded := run.Status.Over() || run.Status == engine.StatusParked && !run.GivenUp
	for _, s := range row.Timeline(v.src.Origin()) {
		i, shown := index[[2]string{s.Form, s.Name}]
		if s.Undo == nil || !shown {
			continue
		}
		u := report.StepUndo{Name: report.NameOf(s.Undo), Step: i, Finally: s.Undo.Undo.Finally}
		if u.ID = ""; hasEnded && run.Outcome != nil && flow.IsSentAt(s.Undo, run.Outcome) {
			err = cmp.Or(err, v.describeSentUndo(&u, replay.UndoInvocations(s.Undo, v.src.Origin()), len(list) < mostUndosRead))
		}
		list = append(list, u)
	}
	return list, err
}

// describeSentUndo describes a sent undo by the last of its invocations that exists. An undo that fails is parked, so one that is not known is done.
func (v *Views) describeSentUndo(u *report.StepUndo, invocations []engine.ID, lookBack bool) error {
	u.ID, u.Status = invocations[0].String(), engine.StatusDone
	for _, id := range invocations {
		in, _, err := v.src.Describe(id)
		if in.Request == nil && err == nil && lookBack {
			in, err = v.endedInvocation(id)
		}
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		}
		if in.Request == nil {
			continue
		}
		if u.ID, u.Status, u.Began, u.Ended = id.String(), in.Status, cmp.Or(in.Began, in.Request.Created), in.Ended; in.LastError != nil {
			u.Error = in.LastError.Text()
		}
		if in.Status != engine.StatusDone {
			break
		}
	}
	return nil
}

// addEndedDelegates adds the results that the ledger holds until the other delegates of a wait have ended.
func (v *Views) addEndedDelegates(steps []flow.TimedStep) error {
	open, joins := map[string]*flow.TimedStep{}, map[engine.ID]bool{}
	for i := range steps {
		if s := &steps[i]; s.Form == replay.Delegate.String() && !s.Status.Over() {
			open[s.Name], joins[s.Awaited] = s, true
		}
	}
	for join := range joins {
		for result, err := range v.src.ResultsOf(join) {
			var ended *record.ProgressOp
			if err == nil {
				ended, err = record.DecodeProgress(result.Encoded)
			}
			if err != nil {
				return err
			}
			if s := open[ended.Name]; s != nil {
				s.End(&ended.Out)
			}
		}
	}
	return nil
}

// present gives a step its form for people. A step that the run has left open stops with the run.
func (v *Views) present(s report.RunStep, run *engine.Info) report.RunStep {
	if json.Valid([]byte(s.Excerpt)) {
		s.Input, s.Excerpt = json.RawMessage(s.Excerpt), ""
	}
	s.Progress, _ = report.Short(s.Progress)
	s.Value, s.Size, s.Head = report.ShortResult(s.Value, s.Size)
	switch {
	case s.Status.Over():
	case v.hasRunOut(&s, run):
		s.Status, s.Ended, s.Until = engine.StatusDone, s.Until, time.Time{}
	case run.Status.Over() || run.Status == engine.StatusParked && !run.GivenUp:
		s.Status, s.Ended, s.Until, s.Doubt = engine.StatusCanceled, run.Ended, time.Time{}, s.Form == replay.Action.String()
	case run.Waits != nil && s.Status == engine.StatusRunning: // it is renewed, and the code has not come to it again
		s.Status = engine.StatusQueued
	case run.Status == engine.StatusParked && s.Status != engine.StatusWaiting:
		s.Status, s.Until = engine.StatusParked, time.Time{}
	}
	return s
}

// hasRunOut reports whether a step is a sleep whose time is over, and for which the run no longer waits. No record ends such a sleep.
func (v *Views) hasRunOut(s *report.RunStep, run *engine.Info) bool {
	return s.Form == replay.Sleep.String() && !s.Until.IsZero() && s.Until.Before(cmp.Or(run.Ended, v.now())) &&
		!slices.ContainsFunc(run.Waits, func(w engine.Wait) bool { return w.Sleep && w.Name == s.Name })
}

// recollect reads the records of an ended run, from the last one that has all its earlier steps. It returns nil if they
// are no longer kept.
func (v *Views) recollect(ctx context.Context, run *engine.Request) (*flow.Pending, error) {
	end, err := v.FindEnded(run.ID)
	if end == 0 || err != nil {
		return nil, err
	}
	from := v.askedOf(run.ID, end)
	if from == 0 || from >= end { // a restore has brought only the outcome
		return nil, nil
	}
	if first, err := v.readRequest(run.ID, from); first == nil {
		return nil, err
	}
	r := &recollection{Recollection: flow.Recollect(run), calls: map[engine.ID]bool{}}
	var damage error
	for err = errJournalMoved; errors.Is(err, errJournalMoved); {
		err = v.scanRecords(ctx, chronicle.Scan{From: queue.Index(from), To: queue.Index(end), Wants: r.wants}, func(b []byte, at engine.Position) bool {
			from, damage = at+1, r.read(b)
			return damage == nil
		})
	}
	return r.Run, cmp.Or(err, damage)
}

// recollection selects the ops for a flow.Recollection.
type recollection struct {
	*flow.Recollection
	calls map[engine.ID]bool // that have not ended
	begun bool
}

func (r *recollection) wants(b *chronicle.Block) bool {
	for id := range r.calls {
		if b.MayHave(KeyOfID(id)) {
			return true
		}
	}
	return b.MayHave(KeyOfID(r.Run.Request.ID)) || !r.begun // no key marks an op imported
}

func (r *recollection) read(ops []byte) error {
	r.begun = true
	d, run := record.Decoder{Rest: ops}, r.Run.Request.ID
	for d.NextOp() {
		switch {
		case d.Field == record.OpImported:
			d.Err = r.TakeImported(d.Body)
		case !aboutInvocation(d.Field):
		case idIn(d.Body, 1) == run:
			d.Err = r.Take(d.Field, d.Body)
		case d.Field == record.OpRequest && idIn(d.Body, 7) == run:
			r.calls[idIn(d.Body, 1)] = true
		case d.Field == record.OpOutcome && r.calls[idIn(d.Body, 1)] && requestIn(d.Field, d.Body) == nil:
			delete(r.calls, idIn(d.Body, 1))
			d.Err = r.Take(d.Field, d.Body)
		}
	}
	return d.Err
}

// mostReported bounds the bytes of the values in the report of a run.
const mostReported = 1 << 20

// InputAndEvents returns the JSON of all that a run has received since its last tail call. A value for which there is no room is left out.
// A value that is stored apart stays so, in the form that jsonstream.HasParts finds.
func InputAndEvents(run *flow.Pending) []byte {
	type event struct {
		Name  string          `json:"name"`
		Key   string          `json:"key,omitempty"`
		Value json.RawMessage `json:"value,omitempty"`
		Apart string          `json:"apart,omitempty"`
	}
	var all struct {
		Input   json.RawMessage `json:"input,omitempty"`
		Apart   string          `json:"input_apart,omitempty"`
		Events  []event         `json:"events,omitempty"`
		Omitted int             `json:"omitted,omitempty"`
	}
	room := mostReported
	fits := func(size int) bool {
		if size > room {
			all.Omitted++
			return false
		}
		room -= size
		return true
	}
	if fits(len(run.Request.Payload)) {
		all.Input, all.Apart = view.JSON(run.Request.Payload), referenceText(run.Request.Payload)
	}
	for _, o := range run.Events() {
		if fits(len(o.Name) + len(o.Key) + len(o.Value)) {
			all.Events = append(all.Events, event{o.Name, o.Key, view.JSON(o.Value), referenceText(o.Value)})
		}
	}
	text, _ := json.Marshal(all) // view.JSON returns valid JSON
	return text
}

// referenceText returns a value if that is a reference, and otherwise "".
func referenceText(value []byte) string {
	if large.Is(value) {
		return string(value)
	}
	return ""
}
