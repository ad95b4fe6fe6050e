package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file has the offers that get a reply, and the checks of all offers that only a workflow can get.

func (o *Offer) misused(text string) error {
	return &engine.Error{Code: engine.ErrBadMethod, Actor: o.Actor.String(), Err: errors.New(text)}
}

// checkOptions returns an error if the options of an offer do not fit each other, or its kind.
func checkOptions(o *Offer) error {
	switch {
	case o.StartsNext && !o.Starts:
		return o.misused("an event can start the next run only if you also pass the input for that run")
	case o.StartsNext && o.UnlessEnded:
		return o.misused("an ended run cannot both reject an event and be followed by the next run: remove one of the two options")
	case o.Kind == engine.OfferRequest && o.UnlessEnded:
		return o.misused("an ended run always rejects a request: remove that option")
	}
	return nil
}

// checkEvent returns an error if an offer has options that do not fit, or a kind that its actor lacks.
func (c *Worker) checkEvent(o *Offer) error {
	switch err := checkOptions(o); {
	case err != nil:
		return err
	case o.Kind == engine.OfferStart, o.Kind == engine.OfferEvent, o.StartsNext:
		return nil
	}
	for _, t := range c.session.Members().Hosting(o.Actor.Type) {
		if t.Closed() && t.Method(engine.WorkflowMethod) == nil {
			return o.misused(o.Actor.Type + " is no workflow, and only a workflow can reply to an event, or be awaited by a cancellation")
		}
	}
	return nil
}

// Request makes an offer from outside of methods, and waits for its reply: see engine.OfferRequest.
func (c *Worker) Request(ctx context.Context, o Offer) (*engine.Outcome, error) {
	reply, err := c.SendRequest(ctx, o)
	if err != nil {
		return nil, err
	}
	return reply(ctx)
}

// SendRequest is Request up to the record. The function that it returns waits for the reply, whose commit includes that of the offer.
// An offer without a key gets one, so that it can be made again in the next incarnation.
func (c *Worker) SendRequest(ctx context.Context, o Offer) (reply func(context.Context) (*engine.Outcome, error), err error) {
	o.Kind = engine.OfferRequest
	response, err := c.sendAwaited(ctx, o)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (*engine.Outcome, error) {
		r, err := response(ctx)
		if err != nil {
			return nil, err
		}
		return c.replyFor(ctx, &o, r.Outcome)
	}, nil
}

// replyFor is forClient for the reply to a request.
func (c *Worker) replyFor(ctx context.Context, o *Offer, reply *engine.Outcome) (*engine.Outcome, error) {
	whole, err := c.forClient(ctx, o.Actor, reply)
	if err != nil {
		failed := unreadResult(ctx, fmt.Sprintf("the request %q", o.Name), reply, err)
		failed.Actor = o.Actor.String()
		return nil, failed
	}
	return whole, nil
}

// responseTo is Request, and sendAwaited is SendRequest, for an offer of any kind that awaits a reply.
func (c *Worker) responseTo(ctx context.Context, o Offer) (*engine.Response, error) {
	response, err := c.sendAwaited(ctx, o)
	if err != nil {
		return nil, err
	}
	return response(ctx)
}

func (c *Worker) sendAwaited(ctx context.Context, o Offer) (func(context.Context) (*engine.Response, error), error) {
	n, err := c.present(ctx)
	for err == nil {
		var p *Wait
		if p, err = n.trySendRequest(ctx, &o); err == nil {
			return func(ctx context.Context) (*engine.Response, error) { return p.awaitReply(ctx, o) }, nil
		}
		if !errors.Is(err, engine.ErrFenced) {
			return nil, err
		}
		if n, err = n.after(ctx); err != nil && p != nil {
			return nil, unknownReply(&o, err)
		}
	}
	return nil, err
}

// trySendRequest records a request, or its withdrawal, in this incarnation. No Wait with an error: it did not leave.
func (c *Worker) trySendRequest(ctx context.Context, o *Offer) (*Wait, error) {
	if err := c.open(); err != nil {
		return nil, err
	}
	if o.Key == "" {
		o.Key = c.session.NewID().String()
	}
	e, err := c.effectsOfOffer(ctx, o, LabelsOf(ctx))
	if err != nil {
		return nil, err
	}
	p := &Wait{c: c, id: c.session.Origin().ReplyID(&o.Offer), ready: make(chan struct{})}
	c.mu.Lock()
	c.addWait(p.id, p)
	c.mu.Unlock()
	e.Person = engine.PersonOf(ctx)
	if _, err = c.sendOutside(ctx, &e); err != nil {
		c.dropWait(p)
	}
	return p, err
}

// awaitReply returns the outcome of a request once it is committed. The engine forgets the wait when the request has its outcome.
func (p *Wait) awaitReply(ctx context.Context, o Offer) (*engine.Response, error) {
	c := p.c
	defer c.dropWait(p)
	var err error
	select {
	case <-p.ready:
		err = c.commit(ctx, p.resp.At)
	case <-c.ended:
		err = engine.ErrFenced
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err == nil {
		return &p.resp, nil
	}
	if errors.Is(err, engine.ErrFenced) {
		var reply *engine.Response
		if c, err = c.after(ctx); err == nil {
			reply, err = c.responseTo(ctx, o)
		}
		if err == nil || engine.CodeOf(err) == engine.ErrOutcomeUnknown {
			return reply, err
		}
	}
	return nil, unknownReply(&o, err)
}

func unknownReply(o *Offer, cause error) error {
	if o.Kind == engine.OfferStart {
		return &engine.Error{Code: engine.ErrOutcomeUnknown, Actor: o.Actor.String(), Err: fmt.Errorf(
			"the start has no answer yet, and may still begin a run when the last run and its undos have ended: repeat it with the key %q: %w", o.Key, cause)}
	}
	return &engine.Error{Code: engine.ErrOutcomeUnknown, Actor: o.Actor.String(), Err: fmt.Errorf(
		"the request %q has no reply yet, and the run may still receive it: repeat it with the key %q for its reply: %w", o.Name, o.Key, cause)}
}

// Reply replies, once, to the events that a question of a run has received. It is a step of the run, like an offer.
func (q *Question) Reply(value []byte) error {
	attempt, c := q.attempt, q.attempt.c
	r, err := attempt.RunFor("reply to an event", "return the result of a call")
	o := Offer{Offer: engine.Offer{Actor: attempt.req.Actor, Name: q.Name(), Value: value, Kind: engine.OfferReply, Question: q.ID()}}
	var e engine.Effects
	if err == nil {
		e, err = c.effectsOfOffer(attempt, &o, "")
	}
	if err = cmp.Or(err, attempt.writable("reply")); err != nil {
		return err
	}
	c.mu.Lock()
	received, again := !q.sleep && !q.IsDelegate() && q.taken != nil && q.taken.Failure == nil, q.replied
	q.replied = received
	c.mu.Unlock()
	switch {
	case !received:
		return attempt.errorf(engine.ErrBadMethod, "the workflow replies to %q, but has not received that event: wait for the event first", q.Name())
	case again:
		return attempt.errorf(engine.ErrBadMethod, "the workflow already replied to this event %q", q.Name())
	}
	// The sender has the first reply, so that one stays for as long as its event does.
	return r.sendOnce(replay.Offer, replay.ReplyPrefix+q.step.Unique, inputOf(&Call{Payload: value}), KeepStep, e)
}

// A validator of the application may reject an event that has the shape of its question. The sender of a request gets that reason as soon as the run
// continues without the event. A run that is parked for the error sends nothing, since a corrected release may still take the event.

// Reject says that the code has received ErrBadPayload in place of the event of a question. It does nothing for a batch.
func (q *Question) Reject(reason string) {
	r, c := q.attempt.run, q.attempt.c
	if r == nil || q.sleep || q.IsDelegate() || q.TakesBatch() {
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
