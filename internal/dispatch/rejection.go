package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// A validator of the application may reject an event that has the shape of its question. The sender of a request gets that reason as soon as the run
// goes on without the event. A run that is parked for the error sends nothing, since a corrected release may still take the event.

// Reject says that the code has got ErrBadPayload in place of the event of a question. It does nothing for a batch, and in edition 1, whose
// code may reply much later.
func (q *Question) Reject(reason string) {
	r, c := q.attempt.run, q.attempt.c
	if r == nil || q.sleep || q.IsDelegate() || q.TakesBatch() || q.attempt.Edition() < engine.Edition2 || c.lacksRequests(q.attempt.req.Actor) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if q.rejection == "" && q.attempt.e.history.find(q.rejectionNote()) == nil {
		q.rejection, r.rejected = engine.Fail(engine.ErrBadPayload, reason).Shortened(briefFailure).Message, append(r.rejected, q)
	}
}

func (q *Question) rejectionNote() engine.ID { return engine.Derive("rejection", q.ID().String()) }

// sendRejections is called before each wait of a run, which may be nil, and before its outcome. The code's own reply goes first.
func (r *Run) sendRejections() {
	if r == nil {
		return
	}
	r.c.mu.Lock()
	rejected := slices.DeleteFunc(r.rejected, func(q *Question) bool { return q.replied })
	r.rejected = nil
	r.c.mu.Unlock()
	for _, q := range rejected {
		o := engine.Offer{Actor: r.attempt.req.Actor, Name: q.Name(), Value: []byte(q.rejection), Kind: engine.OfferRejection, Question: q.ID()}
		note := engine.Result{ID: q.rejectionNote(), Name: "rejection " + q.step.Unique, Note: engine.NoteRead}
		_ = r.sendNoted(engine.Effects{Offers: []engine.Offer{o}}, engine.Progress{Results: []engine.Result{note}}) // if it is refused, so is the next record
	}
}
