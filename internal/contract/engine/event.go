package engine

import (
	"errors"
	"fmt"
	"time"
)

// OfferKind says what an [Offer] to the run of a workflow means. The numbers are stored.
type OfferKind uint8

// The kinds of offers.
const (
	// OfferEvent is an answer for a question.
	OfferEvent OfferKind = iota
	// OfferRequest is an event with a key whose sender waits, from Session.Send on, for a response under Origin.ReplyID. That is the
	// first reply to the key. It is ErrNotFound, in place of a report, if no run receives the event, and ErrNoReply if the run has
	// received it and ends or makes a tail call. A repetition gets the same response. While the run is parked the response is ErrParked,
	// which is not kept. A request that fits no open question with its name is removed, with the response ErrBadPayload.
	// After that, and after a withdrawal, a request without a Sender may use the key again.
	OfferRequest
	// OfferReply is the reply of a run to the event with this name and key. No question takes it.
	OfferReply
	// OfferCancel is a [Stop] of the actor's run, whose reason is the value, a JSON string. If there is no run, it waits for the next start, whose
	// record has the Stop. If the run has ended otherwise than by a cancel, it becomes a report. Its name is CancelName.
	OfferCancel
	// OfferWithdrawal removes the request with this name and key, with the response ErrCanceled, unless the run has received it. Its
	// sender waits for the response of that request. With StartName it withdraws only the report of a start, and so asks for the start reply (see Starter).
	// Its value is then fingerprint.OfNewRun for an OfferStart, as decimal numbers with a space between them.
	OfferWithdrawal
	// OfferRejection is an OfferReply that gives the response ErrBadPayload. Its value is the reason.
	OfferRejection
	// OfferStart starts its NextRun unless the actor has an open run that is not canceled. Its value is the input, and its name is StartName. It
	// waits for the end of a canceled run, and for the undos of the last run. Its sender waits as for an OfferRequest. The response is one byte,
	// a StartAnswer, or ErrCanceled if a later cancel has withdrawn the offer.
	OfferStart
)

// IsReply reports whether an offer of the kind gives a request its response.
func (k OfferKind) IsReply() bool { return k == OfferReply || k == OfferRejection }

// AwaitsReply reports whether the sender of such an offer waits under Origin.ReplyID.
func (k OfferKind) AwaitsReply() bool {
	return k == OfferRequest || k == OfferWithdrawal || k == OfferStart
}

// CancelName is the name of an offer of the kind OfferCancel.
const CancelName = "@cancel"

// NextRun is the start that an [Offer] makes after the end of a run.
type NextRun struct {
	Input   []byte
	Labels  Labels
	Release string `cbor:",omitempty"`

	// Only an OfferStart has these fields of a Request. Within counts from the creation of the run, or from a later NotBefore.
	NotBefore time.Time     `cbor:",omitzero"`
	Within    time.Duration `cbor:",omitempty"`
	Starter   *Starter      `cbor:",omitempty"`
}

// replyMark is in the upper half of ID.Lo of each ReplyID.
const replyMark = 0x7265706c

// ReplyID returns the id under which the reply to an offer is kept and sent.
func (o Origin) ReplyID(to *Offer) ID {
	id := o.Derive("reply", to.Actor.Type, to.Actor.ID, to.Name, to.Key)
	return ID{Hi: id.Hi, Lo: replyMark<<32 | id.Lo>>32}
}

// MayBeReply is true for each ReplyID, and for one in 2^32 of the other derived ids.
func (id ID) MayBeReply() bool { return id.Derived() && id.Lo>>32 == replyMark }

// Batch lets a question of a run take several offers. Its answer is their [EncodeAnswers], and comes when the first of these
// holds: the batch is full, one of the two times is over, the question expires. Without both times it comes with the first offer.
// The offers stay unused until then, and the times count from their Offer.Made.
type Batch struct {
	Most    int           // offers; 0 for a question that takes no batch
	Quiet   time.Duration // since the newest offer; 0 for no such limit
	Longest time.Duration // since the oldest offer; 0 for no such limit
}

// Limits of a Batch.
const (
	BatchLimit = 1000    // offers
	BatchBytes = 1 << 20 // a batch is full with the offer that reaches this size
)

// Check returns ErrBadMethod unless b describes a batch.
func (b Batch) Check() error {
	switch {
	case b.Most < 1 || b.Most > BatchLimit:
		return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the most events of a batch must be from 1 to %d, and not %d", BatchLimit, b.Most)}
	case b.Quiet < 0 || b.Longest < 0:
		return &Error{Code: ErrBadMethod, Err: errors.New("the times of a batch must not be negative")}
	}
	return nil
}

// Due returns the time at which a batch that is not full ends, given the times of its oldest and its newest offer.
func (b Batch) Due(oldest, newest time.Time) time.Time {
	quiet, longest := newest.Add(b.Quiet), oldest.Add(b.Longest)
	if b.Quiet == 0 || b.Longest != 0 && longest.Before(quiet) {
		return longest
	}
	return quiet
}
