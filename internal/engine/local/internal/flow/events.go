package flow

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// An event is an offer or an answer to a run of a workflow. It belongs to the run until the code has received it, which
// the trail records. When a step ends or a question is closed, an answer that was not received goes back among the offers.
// When the run ends, the sweep turns its offers into reports.

// LeavesEvents reports whether the ending x of p needs record.FlagEvents.
func (f *Flow) LeavesEvents(p *Pending, x *record.Ending) bool {
	if !p.Request.IsRun() || x.Flags&record.FlagKept != 0 { // a failed tell may be resumed
		return false
	}
	return x.Outcome.Tail == nil && (f.MayHaveOffers(ledger.Slot{Actor: p.Request.Actor}) || f.Ledger.Requests.AnyOpen()) || p.unreceived() != nil
}

// unreceived returns the answers of p's step that its code has not received.
func (p *Pending) unreceived() (answers []*Kept) {
	var trail *replay.Run
	for i := range p.Keeps {
		k := &p.Keeps[i]
		if k.envelope == "" {
			continue
		}
		if trail == nil {
			trail = p.Trail()
		}
		if !trail.Fresh() && !trail.Received(k.ID) {
			answers = append(answers, k)
		}
	}
	return answers
}

// UnreceivedAmong returns report.Timeline.Unreceived for the steps of p.
func (p *Pending) UnreceivedAmong(steps []TimedStep) (names []string) {
	unreceived := map[engine.ID]bool{}
	for _, k := range p.unreceived() {
		unreceived[k.ID] = true
	}
	for i := range steps {
		if unreceived[steps[i].Awaited] {
			names = append(names, steps[i].Name)
		}
	}
	return names
}

// leaveEvents applies record.FlagEvents.
func (f *Flow) leaveEvents(p *Pending, x *record.Ending) {
	if x.Flags&record.FlagEvents == 0 {
		return
	}
	returned := map[engine.ID]bool{}
	for _, k := range p.unreceived() {
		f.returnAnswer(k)
		returned[k.ID] = true
	}
	if len(returned) > 0 { // a failed run that is opened again asks these questions anew
		f.Rows.touch(p)
		p.replaceKeeps(slices.DeleteFunc(slices.Clone(p.Keeps), func(k Kept) bool { return returned[k.ID] }))
	}
	if x.Outcome.Tail == nil {
		f.addChore(ledger.Chore{Kind: ledger.RunEnded, Slot: ledger.Slot{Actor: p.Request.Actor}, Index: int(f.offersBeforeCancel(p, x))})
	}
}

// returnAnswer makes an offer of an entry, which may be nil, if that is an event.
func (f *Flow) returnAnswer(k *Kept) {
	if k != nil && k.envelope != "" && k.succeeded() {
		f.addChore(f.Ledger.Offers.Return([]byte(k.envelope), k.Outcome.Value))
	}
}

// writeClose writes the op for engine.Progress.Close, unless the question is closed already.
func (f *Flow) writeClose(w *record.Encoder, p *Pending, question engine.ID) {
	r := p.Request
	x := &record.ProgressOp{Invocation: r.ID, ID: question, Out: engine.ClosedQuestion, When: f.Now(), Actor: r.Actor, Method: r.Method, Workflow: record.Closes}
	if a, k := p.OpenAsk(question), p.KeptOf(question); a != nil {
		x.Name = a.Name
		w.Progress(record.OpReply, x)
	} else if k != nil && k.kind == keptAnswer {
		w.Progress(record.OpWorkflow, x)
	}
}

// writeHastened writes the op for engine.Progress.Hastens.
func writeHastened(w *record.Encoder, open, again *engine.Ask) {
	if open.Expires.IsZero() || again.Expires.Before(open.Expires) {
		w.Progress(record.OpAsk, record.AskOp(again))
	}
}

// dropHastened closes the open question that an op ask replaces, if there is one. A wait for the question continues.
func (f *Flow) dropHastened(p *Pending, question engine.ID) {
	if a := p.OpenAsk(question); a != nil {
		f.Ledger.Questions.Close(a)
		rest := slices.DeleteFunc(slices.Clone(p.Asks()), func(x engine.Ask) bool { return x.ID == question })
		p.owing().asks = rest
	}
}

// IsWorkflow reports whether a living worker hosts a type as a workflow.
func (f *Flow) IsWorkflow(typ string) bool {
	return slices.ContainsFunc(f.Placement.Hosts[typ], func(h Hosting) bool { return h.methods[engine.WorkflowMethod] })
}

// EventReport returns the report of an offer that no run will receive. The value is the report's argument, and is not
// in its message, which the log and the role monitor show.
func (f *Flow) EventReport(o *ledger.Offer, why string) *engine.Request {
	run, event := f.Origin.RunID(o.Actor), fmt.Sprintf("the event %q sent at %s", o.Name, o.Made.UTC().Format(time.RFC3339))
	switch {
	case o.Kind == engine.OfferCancel:
		event = "the cancellation sent at " + o.Made.UTC().Format(time.RFC3339)
	case o.Kind == engine.OfferStart:
		event = fmt.Sprintf("the start of a new run sent at %s (key %q)", o.Made.UTC().Format(time.RFC3339), o.Key)
	case o.Key != "":
		event += fmt.Sprintf(" (key %q)", o.Key)
	}
	id := engine.Derive("event", run.String(), strconv.FormatUint(o.Number, 10))
	return &engine.Request{
		Frame: engine.Frame{ID: id, Actor: o.Actor}, Step: 1, Method: engine.WorkflowMethod, Payload: o.Value, Created: f.Now(),
		Undo: &engine.Undo{Of: id, When: engine.UndoNone},
		After: &engine.After{Name: o.Name, Failure: &engine.Failure{
			Code: engine.CodeUnusedEvent, Invocation: run.String(), Actor: o.Actor.String(), Method: engine.WorkflowMethod,
			Message: fmt.Sprintf("%s was not received: %s. Pawl saved its value (`pawl invocations show ID`). "+
				"Do by hand what it should have caused, and then dismiss this entry from `pawl problems` with `pawl invocations skip ID`", event, why),
		}},
	}
}

// reportedKey is the detail of the report of an event with a key.
type reportedKey struct {
	Key string `json:"key"`
}

// KeepKeyInReport lets the event of a report have its key again if its run is reopened, so that its sender can get a reply.
func KeepKeyInReport(report *engine.Request, key string) {
	report.After.Failure.Detail, _ = json.Marshal(reportedKey{key}) // a string always encodes
}

// WriteReportedEvents adds the ops to a record that turn the reports of a run's events back into offers, the oldest first, and
// returns the function that applies them. It finds only the reports in memory: see FailedInMemory.
func (f *Flow) WriteReportedEvents(w *record.Encoder, run *engine.Request) (apply func()) {
	var reports []*Pending
	for p := range f.about(run.Actor) {
		if r := p.Request; r.IsReport() && r.After != nil && !slices.Contains([]string{"", engine.CancelName, engine.StartName}, r.After.Name) && !r.Created.Before(run.Created) { // else it is of an earlier run
			reports = append(reports, p)
		}
	}
	InOrder(reports)
	offers := make([]engine.Offer, len(reports))
	for i, p := range reports {
		r := p.Request
		offers[i] = engine.Offer{Actor: r.Actor, Name: r.After.Name, Value: r.Payload, Made: r.Created, Expires: f.Now().Add(engine.DefaultKeep)}
		var detail reportedKey
		_ = json.Unmarshal(r.After.Failure.Detail, &detail)           // an event without a key has no detail
		offers[i].Key, offers[i].Kind = detail.Key, record.OfferAgain // the kind also keeps the event from the run of a waiting start
		w.IDOp(record.OpSettled, r.ID)
		w.Offer(&offers[i])
	}
	return func() {
		for i, p := range reports {
			f.settle(p)
			f.offer(&offers[i])
		}
	}
}

// offersBeforeCancel returns a number above those of the offers that were made before the last cancel of p, which ends with x. It returns
// 0 without a cancel. A deadline and a skip concern only the present run, and do not count.
func (f *Flow) offersBeforeCancel(p *Pending, x *record.Ending) uint64 {
	if m := p.CancelMark; m != nil && m.nextOffer != 0 {
		return m.nextOffer - 1
	}
	if fail := x.Outcome.Failure; x.Flags&record.FlagOperator != 0 && fail != nil && fail.Is(engine.ErrCanceled) && !fail.IsFor(engine.ReasonSkipped) {
		_, end := f.Ledger.Chores.Range()
		return end
	}
	return 0
}

// MissesRun reports whether a record with cancels is outdated: one of the canceled invocations is a run that has ended, or a run has
// started under one of the ids that were not open.
func (f *Flow) MissesRun(canceled []*Pending, unstarted []engine.ID) bool {
	isOpen := func(id engine.ID) bool {
		p := f.Requests[id]
		return p != nil && p.Status != Failed && p.Request.IsRun() && p.Request.Undo == nil
	}
	return slices.ContainsFunc(unstarted, isOpen) || slices.ContainsFunc(canceled, func(p *Pending) bool { return p.Request.IsRun() && !isOpen(p.Request.ID) })
}

// HasFailedByItself reports whether a run has ended with an error for which neither a cancel nor an operator has asked.
func HasFailedByItself(run *ledger.EndedRun) bool {
	canceled := run.Flags&(record.FlagStopped|record.FlagOperator) != 0
	return run.Outcome.Failure != nil && !canceled && run.Request.Actor.Type != "" // an erased run has no actor
}

// Events returns the events that a run has received since its last tail call.
func (p *Pending) Events() (events []*ledger.Offer) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.envelope != "" && k.succeeded() {
			events = append(events, ledger.Unpack([]byte(k.envelope), k.Outcome.Value)...)
		}
	}
	return events
}

// ReplacedRunReport returns the report of a failed run whose id the next run takes. Received is the report's argument.
func ReplacedRunReport(run *ledger.EndedRun, received []byte, now time.Time) *engine.Request {
	r := run.Request
	id := engine.Derive("replaced", run.ID.String(), strconv.FormatUint(r.Generation, 10), strconv.FormatInt(run.Ended.UnixNano(), 10))
	return &engine.Request{
		Frame: engine.Frame{ID: id, Actor: r.Actor}, Step: 1, Method: engine.WorkflowMethod, Payload: received, Labels: run.Labels, Created: now,
		Undo: &engine.Undo{Of: id, When: engine.UndoNone},
		After: &engine.After{Failure: &engine.Failure{
			Code: engine.CodeReplacedRun, Invocation: run.ID.String(), Actor: r.Actor.String(), Method: engine.WorkflowMethod,
			Message: fmt.Sprintf("a new run took the id of a run that failed at %s: %s. You can no longer redo the failed run. "+
				"Pawl saved its input and its events (`pawl invocations show ID`). Do its work by hand if you still need it, "+
				"and then dismiss this entry from `pawl problems` with `pawl invocations skip ID`",
				run.Ended.UTC().Format(time.RFC3339), CauseOf(run.Outcome.Failure).Text()),
		}},
	}
}
