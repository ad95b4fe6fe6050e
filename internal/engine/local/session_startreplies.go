package local

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// startAnswers has the answers to the starts of one record. A client gets its answer with the acknowledgement, and other starters get a start reply.
type startAnswers struct {
	found   *flow.FoundRun     // by the request that was classified last; nil for none
	last    engine.StartAnswer // to the last start
	replies []engine.Offer
	begun   map[engine.ID]*flow.FoundRun // by the earlier starts of the record that have a starter
}

// findsRunOfRecord reports whether an earlier start of the same record has taken the free id of a start.
func (a *startAnswers) findsRunOfRecord(r *engine.Request, finger uint64) bool {
	if r.Starter == nil || a.found != nil {
		return false
	}
	if a.found = a.begun[r.ID]; a.found != nil {
		return true
	}
	if a.begun == nil {
		a.begun = map[engine.ID]*flow.FoundRun{}
	}
	a.begun[r.ID] = &flow.FoundRun{Token: r.StartToken, Fingerprint: finger}
	return false
}

// answerStart decides on a request that was just classified, if that is a start. mu is held.
func (s *session) answerStart(a *startAnswers, r *engine.Request, finger uint64, ofClient bool) error {
	if !r.IsRun() || r.StartToken == 0 {
		return nil
	}
	answer, reply := flow.AnswerStart(r, finger, a.found)
	a.last = answer
	switch {
	case a.found == nil || s.arrival != nil:
	case answer == engine.StartBegan && ofClient && !fingerprint.Repeats(r, finger, a.found.Fingerprint):
		return engine.StartKeyReused(r.Actor)
	case answer == engine.StartFound && asksForResult(r) && fingerprint.Differ(finger, a.found.Fingerprint) && showsValue(r.Payload):
		return engine.OtherInput(r.ID, r.Actor)
	}
	if by := r.Starter; by != nil && (by.Step != 0 || reply.Drop != ledger.NotDropped) {
		a.replies = append(a.replies, flow.OfferOfStartReply(r, answer, &reply, s.e.set.Now()))
	}
	return nil
}

// asksForResult reports whether a start is a call. For other starts the worker compares the input, when it is asked for the result.
func asksForResult(start *engine.Request) bool {
	return start.Kind != engine.KindTell && start.Undo == nil && start.Delegation == nil
}

// withStartReplies returns the effects with the offers of the start replies.
func (a *startAnswers) withStartReplies(ef *engine.Effects) *engine.Effects {
	if a.replies == nil {
		return ef
	}
	with := *ef
	with.Offers = slices.Concat(ef.Offers, a.replies)
	return &with
}

// answerClient sets engine.Effects.Started.
func (a *startAnswers) answerClient(sent *engine.Effects) {
	if !sent.AsksStartAnswer() {
		return
	}
	if sent.Started = a.last; a.last == engine.StartFound {
		sent.FoundToken = a.found.Token
	}
}
