package flow

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The reply to an offer is an offer too, so that the sweep meets a request, its reply and the end of its run in the order of the
// journal. The sweep keeps the first outcome of each request in the ledger, and sends it to the workers that wait.

// AwaitReply notes that m waits for the outcome of a request. That is not recorded: a worker that resumes says it again.
func (f *Flow) AwaitReply(id engine.ID, m *Member) {
	f.Unwatch(id, m)
	f.Watchers[id] = append(f.Watchers[id], m)
}

// SendReply ends the waits for the outcome of a request.
func (f *Flow) SendReply(r engine.Response) {
	for _, m := range f.Watchers[r.ID] {
		m.Respond(r)
	}
	delete(f.Watchers, r.ID)
}

// WaitsForOperator reports whether p is parked, or is kept as a failed tell.
func (p *Pending) WaitsForOperator() bool { return p.Status == Parked || p.Status == Failed }

// NudgeIfParked has the sweep end the waits for the replies of p, if that is a run which waits for an operator.
func (f *Flow) NudgeIfParked(p *Pending) {
	if len(f.Watchers) > 0 && p.Request.IsRun() && p.WaitsForOperator() && f.Ledger.Offers.Any() {
		f.Nudged = append(f.Nudged, ledger.Slot{Actor: p.Request.Actor})
		f.Alarm()
	}
}

// Replies returns a copy of a reply for each event with a key in the answer to its question.
func (p *Pending) Replies(reply *engine.Offer) (replies []engine.Offer, _ error) {
	k := p.KeptOf(reply.Question)
	if k == nil || k.envelope == "" {
		return nil, nil
	}
	for _, event := range ledger.Unpack([]byte(k.envelope), nil) {
		if event.Key != "" {
			replies = append(replies, engine.Offer{Actor: event.Actor, Name: event.Name, Key: event.Key, Value: reply.Value, Kind: reply.Kind})
		}
	}
	if size := len(replies) * len(reply.Value); len(replies) > 1 && size > engine.AnswersLimit {
		return nil, &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf(
			"the replies to the %d events of the batch have %d bytes, the limit is %d", len(replies), size, engine.AnswersLimit)}
	}
	return replies, nil
}

// HeldRequests returns the id that a request has or would have for each event with a key among the answers of p.
func (p *Pending) HeldRequests(origin engine.Origin) (ids []engine.ID) {
	for i := range p.Keeps {
		if envelope := p.Keeps[i].envelope; envelope != "" {
			for _, event := range ledger.Unpack([]byte(envelope), nil) {
				if event.Key != "" {
					ids = append(ids, origin.ReplyID(&event.Offer))
				}
			}
		}
	}
	return ids
}

// UntakenReport returns the report of a request that has waited for long, and that stays open.
func (f *Flow) UntakenReport(o *ledger.Offer) *engine.Request {
	r := f.EventReport(o, "")
	r.ID = engine.Derive("untaken", r.ID.String())
	r.Undo.Of, r.After.Name = r.ID, "" // a redo makes no offer of it
	r.After.Failure.Message = fmt.Sprintf("the request %q sent at %s (key %q) still waits for a reply, because the run does not wait for a request with that name. "+
		"Pawl saved its value (`pawl invocations show ID`). If the run will never wait for that name, deploy code that rejects requests with this name. "+
		"Then dismiss this entry from `pawl problems` with `pawl invocations skip ID`", o.Name, o.Made.UTC().Format(time.RFC3339), o.Key)
	return r
}

// A run may refuse the requests with a name (engine.Progress.Refuses). That outlasts its tail calls, and ends with its next question of that name.

// fieldRefused is the field of a row for each such name.
const fieldRefused = 49

func (p *Pending) refusedNames() []string {
	if p.owed == nil {
		return nil
	}
	return p.owed.refused
}

// Refuses reports whether p is a run that refuses the requests with a name.
func (p *Pending) Refuses(name string) bool { return slices.Contains(p.refusedNames(), name) }

// writeRefusal adds the op for engine.Progress.Refuses to a record.
func writeRefusal(w *record.Encoder, p *Pending, name string) error {
	if name == "" || p.Refuses(name) {
		return nil
	}
	if n := len(p.refusedNames()); n >= engine.OpenLimitOfRun {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the run refuses the requests with %d names, which is the limit", n)}
	}
	w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Name: name, Workflow: record.Refuses})
	return nil
}

// refuse applies that op. The row is touched already, as for acceptAgain.
func (f *Flow) refuse(p *Pending, name string) {
	p.addRefused(name)
	f.addChore(ledger.Chore{Kind: ledger.NameRefused, Slot: ledger.Slot{Actor: p.Request.Actor, Name: name}})
}

func (p *Pending) addRefused(name string) {
	names := append(slices.Clip(p.refusedNames()), name)
	p.owing().refused = names
}

// acceptAgain is called for each new question.
func (p *Pending) acceptAgain(name string) {
	if p.Refuses(name) {
		names := slices.DeleteFunc(slices.Clone(p.refusedNames()), func(x string) bool { return x == name })
		p.owing().refused = names
	}
}
