package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// Requests counts the offers whose senders wait for a reply. Only the sweep changes their entries.
type Requests struct{ open int }

// AnyOpen reports whether a request has no outcome yet.
func (s *Requests) AnyOpen() bool { return s.open > 0 }

// Request is an offer whose reply is wanted or given.
type Request struct {
	ID      engine.ID // of engine.Origin.ReplyID
	Offer             // the first one with the key, without its value. Expires is the time at which the outcome lapses
	Outcome *engine.Outcome
	// Withdrawn is true if the request is to end as soon as its offer is unused again. For a start, only its report is withdrawn.
	Withdrawn bool
	// Void is true if the outcome says that the offer was removed, so that its key may be used again.
	Void bool
	// StartReply is zero unless the name is engine.StartName.
	StartReply StartReply
	stored     bool
}

// NewRequest returns the request for the key of an offer, given the number of the first offer with that key.
func NewRequest(id engine.ID, o *engine.Offer, number uint64) *Request {
	q := &Request{ID: id, Offer: Offer{Offer: engine.Offer{Actor: o.Actor, Name: o.Name, Key: o.Key, Sender: o.Sender}, Number: number}}
	if o.Kind == engine.OfferStart && o.NextRun != nil {
		q.StartReply = StartReply{Digest: fingerprint.OfStart(o.Actor, o.Value), Starter: o.NextRun.Starter}
	}
	return q
}

// Slot returns the slot of the request's offer.
func (q *Request) Slot() Slot { return q.slot() }

func (q *Request) index() string { return actorKey(q.Actor) + idKey(q.ID) }

func (q *Request) encode() []byte {
	var w record.Encoder
	w.Bytes(1, q.Envelope())
	w.Flag(2, q.Outcome != nil)
	if q.Outcome != nil {
		w.Bytes(3, q.Outcome.Value)
		w.Failure(4, q.Outcome.Failure)
	}
	w.Flag(5, q.Withdrawn)
	w.Flag(6, q.Void)
	if q.Name == engine.StartName {
		w.Bytes(7, q.StartReply.Encode())
	}
	return w.Buf
}

// OpenRequest stores a new request.
func (x *Changes) OpenRequest(q *Request) {
	x.Set(mapRequests, idKey(q.ID), q.encode())
	x.Set(mapUnreplied, q.index(), []byte(idKey(q.ID)))
}

// UpdateRequest stores the changes of a stored request that has no outcome.
func (x *Changes) UpdateRequest(q *Request) { x.Set(mapRequests, idKey(q.ID), q.encode()) }

// RenewRequest keeps the outcome of a request until a later time. The caller removes its entry of Due.
func (x *Changes) RenewRequest(q *Request, until time.Time) {
	q.Expires = until
	x.Set(mapRequests, idKey(q.ID), q.encode())
	x.Set(mapDue, dueKey(until, q.ID), []byte(mapRequests))
}

// PostponeRequest is RenewRequest for a request whose entry of Due has not come.
func (x *Changes) PostponeRequest(q *Request, until time.Time) {
	x.Set(mapDue, dueKey(q.Expires, q.ID), nil)
	x.RenewRequest(q, until)
}

// LookAtLeftRequests adds the chore RequestsLeft.
func (x *Changes) LookAtLeftRequests(run engine.Actor, requests []engine.ID) {
	x.Chore = (&Chore{Kind: RequestsLeft, Slot: Slot{Actor: run}, Awaits: requests}).Encode()
}

// CloseRequest gives a request without an outcome its outcome, which is kept until a time.
func (x *Changes) CloseRequest(q *Request, o *engine.Outcome, until time.Time) {
	if q.Outcome, q.Expires = o, until; q.stored {
		x.Set(mapUnreplied, q.index(), nil)
	}
	x.Set(mapRequests, idKey(q.ID), q.encode())
	x.Set(mapReplied, q.index(), []byte(idKey(q.ID)))
	x.Set(mapDue, dueKey(until, q.ID), []byte(mapRequests))
}

// RemoveRequest removes a stored request.
func (x *Changes) RemoveRequest(q *Request) {
	if x.Set(mapRequests, idKey(q.ID), nil); q.Outcome == nil {
		x.Set(mapUnreplied, q.index(), nil)
		return
	}
	x.Set(mapReplied, q.index(), nil)
	x.Set(mapDue, dueKey(q.Expires, q.ID), nil)
}

// Request returns the stored request with an id, or nil.
func (r Reader) Request(id engine.ID) (*Request, error) {
	b, err := r.state.Lookup(mapRequests, idKey(id))
	if b == nil {
		return nil, err
	}
	q, out, d := &Request{ID: id, stored: true}, &engine.Outcome{}, record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			d.Err = q.decode(d.Body)
		case 2:
			q.Outcome = out
		case 3:
			out.Value = d.Bytes()
		case 4:
			out.Failure, d.Err = record.DecodeFailure(d.Body, 0)
		case 5:
			q.Withdrawn = d.Num != 0
		case 6:
			q.Void = d.Num != 0
		case 7:
			d.Err = q.StartReply.Decode(d.Body)
		}
	}
	return q, d.Err
}

// OpenRequests yields the requests to an actor that have no outcome. It is for the sweep, like ClosedRequests.
func (r Reader) OpenRequests(a engine.Actor) iter.Seq2[*Request, error] {
	return r.requestsIn(mapUnreplied, a)
}

// ClosedRequests yields the requests to an actor that have their outcomes.
func (r Reader) ClosedRequests(a engine.Actor) iter.Seq2[*Request, error] {
	return r.requestsIn(mapReplied, a)
}

func (r Reader) requestsIn(index string, a engine.Actor) iter.Seq2[*Request, error] {
	return each(context.Background(), r, index, actorKey(a), "", smallPage, func(c engine.Field) (*Request, error) {
		q, err := r.Request(firstID(string(c.Value)))
		if q == nil && err == nil {
			err = record.ErrBad
		}
		return q, err
	})
}

// FirstWithKey returns the number of the first offer with the name and the key of o, and whether that offer was reported. If the
// key is unknown, o is the first.
func (r Reader) FirstWithKey(o *Offer) (number uint64, reported bool, _ error) {
	k, err := r.storedKey(o)
	if k == nil {
		return o.Number, false, err
	}
	return k.number, k.reported, nil
}
