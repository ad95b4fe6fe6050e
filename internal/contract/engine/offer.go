package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Offer is an answer that waits for its question: see [Effects].
//
//   - The offers to one actor and name are used in order, each once, by the oldest question that a step waits for.
//     One that the question's Check refuses is passed over.
//   - Of those with one Key the first counts, whatever its value.
//   - An offer and its key last until Expires. A purge of the actor drops both.
//   - The engine renews both while the actor is an open run of a workflow, and also the key of a received offer.
//     An offer that the run has not received by its end becomes a report with CodeUnusedEvent, and so does an offer that comes
//     while the ended run keeps its id.
type Offer struct {
	Actor Actor
	Name  string // of the question
	Key   string // may be empty
	Value []byte
	// UnlessEnded makes the engine refuse a client's offer to an ended run with ErrNotFound, unless the run has received an
	// offer with this name and key. It is not recorded.
	UnlessEnded bool `cbor:",omitempty"`

	Kind OfferKind `cbor:",omitempty"`
	// Question is the question whose answer an OfferReply replies to. The engine records the keys of that answer in its place.
	Question ID `cbor:",omitzero"`
	// Sender is the run whose step an OfferRequest is, or that waits behind an OfferWithdrawal. The response wakes that run, and is kept
	// while the run is open, if both are in one shard.
	Sender ID `cbor:",omitzero"`
	// NextRun, if set, is the run that starts if the actor's run has ended, or ends, without receiving the offer. The offer then waits
	// for that run. An offer starts at most one run, and the start in its own record counts. The next run starts when the undos of the
	// ended run have ended. An offer from before a cancel becomes a report instead.
	NextRun *NextRun `cbor:",omitempty"`

	Made, Expires time.Time // set by the engine
}

// OfferLimit bounds the offers of one record.
const OfferLimit = 100

// Check returns an error if a name of the offer is missing or too long, or its value is JSON that is too deep.
func (o *Offer) Check() error {
	missing := o.Actor.Check()
	if o.Name == "" {
		missing = errors.New("the event has no name: use the name that the run waits for")
	}
	if missing != nil {
		return &Error{Code: ErrBadMethod, Err: missing}
	}
	if TooDeep(o.Value) && json.Valid(o.Value) {
		return &Error{Code: ErrTooLarge, Err: fmt.Errorf(wording.OfferTooDeep, DepthLimit)}
	}
	return cmp.Or(CheckNames(o.Actor, ""), CheckName(wording.NameOfOffer, o.Name, KeyLimit), CheckName(wording.KeyOfOffer, o.Key, KeyLimit))
}

// Offers returns a page of unused offers, and the cursor of the next page; "" if there is none.
func Offers(ctx context.Context, op Operator, q AskQuery) (page []Offer, next string, err error) {
	q.Offers = true
	found, next, err := op.Questions(ctx, q)
	for i := range found {
		page = append(page, *found[i].Offer)
	}
	return page, next, err
}
