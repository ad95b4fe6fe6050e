package flow

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// This file has the rules for the answer to a start, and for its start reply (engine.Starter). See decision 222.

// FoundRun describes the run that has the id of a start.
type FoundRun struct {
	Token, Fingerprint uint64    // of the start that has begun the run
	IsOver             bool      // the run has ended, has failed or is canceled
	Ended              time.Time // is zero unless the run has an outcome
}

// AsFound describes p, which may be a copy of a stored run.
func (f *Flow) AsFound(p *Pending) FoundRun {
	return FoundRun{Token: p.Request.StartToken, Fingerprint: p.Fingerprint, IsOver: p.Status == Failed || p.Ending != nil || f.CancelOf(p) != nil}
}

// JoinOpenRun gives a new firing the start token of the open run that has its id and its input, so that the firing counts as a repetition of
// that run's start. A firing waits for its turn behind a run in memory, and its start would otherwise be dropped because the run has ended.
func (f *Flow) JoinOpenRun(firing *engine.Request) {
	if firing.Method != engine.WorkflowMethod || firing.Repeats {
		return
	}
	run := f.Requests[f.Origin.RunID(firing.Actor)]
	if run == nil {
		return
	}
	if found := f.AsFound(run); !found.IsOver && fingerprint.Repeats(firing, fingerprint.Of(firing), found.Fingerprint) {
		firing.StartToken = found.Token
	}
}

// AnswerStart returns the answer to a start with a fingerprint, and its start reply. Found is nil if the id is free.
func AnswerStart(start *engine.Request, finger uint64, found *FoundRun) (engine.StartAnswer, ledger.StartReply) {
	if found == nil || found.Token == start.StartToken {
		return engine.StartBegan, ledger.StartReply{Token: start.StartToken, Starter: start.Starter}
	}
	r := ledger.StartReply{Token: found.Token, Starter: start.Starter, Input: start.Payload, Labels: start.Labels}
	switch {
	case start.Starter == nil: // a client gets the answer
		r.ForgetReport()
	case found.IsOver:
		r.Drop = ledger.RunHasEnded
	case !fingerprint.Repeats(start, finger, found.Fingerprint):
		r.Drop = ledger.OtherInput
	default:
		r.ForgetReport()
	}
	return engine.StartFound, r
}

// OfferOfStartReply returns the offer that takes a start reply to the sweep. Its value is the answer, and then the start reply.
func OfferOfStartReply(start *engine.Request, answer engine.StartAnswer, r *ledger.StartReply, now time.Time) engine.Offer {
	return engine.Offer{
		Kind: engine.OfferReply, Actor: start.Actor, Name: engine.StartName, Key: engine.StartReplyKey(start.StartToken),
		Value: append([]byte{byte(answer)}, r.Encode()...), Made: now, Expires: now.Add(engine.DefaultKeep),
	}
}

// DroppedStartID returns the id of the report of a start. The starts with one key and different inputs have different reports.
func DroppedStartID(reply engine.ID, digest uint64) engine.ID {
	return engine.Derive("dropped start", reply.String(), fmt.Sprint(digest))
}

// DroppedStartReport returns the report of a start reply with a Drop.
func (f *Flow) DroppedStartReport(q *ledger.Request) *engine.Request {
	id, r := DroppedStartID(q.ID, q.StartReply.Digest), &q.StartReply
	why := "that run had already ended, or was canceled"
	if r.Drop == ledger.OtherInput {
		why = "that run already exists with a different input"
	}
	return &engine.Request{
		Frame: engine.Frame{ID: id, Actor: q.Actor}, Step: 1, Method: engine.WorkflowMethod, Payload: r.Input, Labels: r.Labels, Created: f.Now(),
		Undo: &engine.Undo{Of: id, When: engine.UndoNone},
		After: &engine.After{Failure: &engine.Failure{
			Code: engine.CodeDroppedStart, Invocation: f.Origin.RunID(q.Actor).String(), Actor: q.Actor.String(), Method: engine.WorkflowMethod,
			Message: fmt.Sprintf("%s (invocation %v) tried to start %v, but created no run, because %s. Pawl saved the ignored input (`pawl invocations show ID`). "+
				"If you want that work done, start it under a new id. Then dismiss this entry with `pawl invocations skip ID`. "+
				"To prevent this, give each start its own id, or check the start's result",
				r.Starter.Type, r.Starter.Invocation, q.Actor, why),
		}},
	}
}
