package dispatch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Offer is an offer to make, from a method or from outside.
type Offer struct {
	engine.Offer
	// Starts is true if the same record starts the run of the offer's actor with the argument Input, unless there is a run.
	Starts bool
	Input  []byte
	// StartsNext is true, with Starts, for an offer with engine.Offer.NextRun.
	StartsNext bool
	// Declared says what going back does with the offer of a run.
	Declared Declaration
}

// effectsOfOffer checks an offer, and returns its effects. The labels are those of a start.
func (c *Worker) effectsOfOffer(ctx context.Context, o *Offer, labels engine.Labels) (engine.Effects, error) {
	e := engine.Effects{Offers: []engine.Offer{o.Offer}}
	err := cmp.Or(o.Check(), engine.CheckValue(wording.TheOffer, large.Size(o.Value), c.cfg.PayloadLimit))
	if err = cmp.Or(err, c.checkEvent(o)); o.StartsNext {
		e.Offers[0].NextRun = &engine.NextRun{Input: o.Input, Labels: labels, Release: c.cfg.Version}
	}
	if err != nil || !o.Starts {
		return e, err
	}
	start, p := Call{To: o.Actor, Method: engine.WorkflowMethod, Payload: o.Input, Tracked: true, labels: labels}, &Wait{c: c}
	if err = c.admitCall(ctx, &start); err == nil {
		c.request(p, &start, engine.KindTell)
		e.Requests = []*engine.Request{new(p.req)}
	}
	return e, err
}

// Offer makes an offer from outside of methods, and returns when that is committed.
func (c *Worker) Offer(ctx context.Context, o Offer) error {
	committed, err := c.SendOffer(ctx, o)
	if err != nil {
		return err
	}
	return committed(ctx)
}

// SendOffer is Offer up to the record. The function that it returns waits for the commit.
func (c *Worker) SendOffer(ctx context.Context, o Offer) (committed func(context.Context) error, err error) {
	n, err := c.present(ctx)
	for err == nil {
		var at engine.Position
		var e engine.Effects
		if err = n.open(); err == nil {
			e, err = n.effectsOfOffer(ctx, &o, LabelsOf(ctx))
		}
		if e.Person = engine.PersonOf(ctx); err == nil {
			at, err = n.sendOutside(ctx, &e)
			if o.Key == "" && errors.Is(err, engine.ErrFenced) {
				return nil, unknownOffer(&o, err)
			}
		}
		if err == nil {
			return func(ctx context.Context) error { return n.offered(ctx, o, at) }, nil
		}
		if errors.Is(err, engine.ErrFenced) {
			n, err = n.after(ctx)
		}
	}
	return nil, err
}

// offered waits for the commit of an offer. If the session ends first, one with a key is made again.
func (c *Worker) offered(ctx context.Context, o Offer, at engine.Position) error {
	err := c.commit(ctx, at)
	if errors.Is(err, engine.ErrFenced) && o.Key != "" {
		if next, gone := c.after(ctx); gone == nil {
			return next.Offer(ctx, o)
		}
	}
	if err != nil {
		return unknownOffer(&o, err)
	}
	return nil
}

func unknownOffer(o *Offer, cause error) error {
	return &engine.Error{Code: engine.ErrOutcomeUnknown, Actor: o.Actor.String(), Err: errors.Join(
		errors.New("the event may or may not be recorded: sending it again is safe only if it has a key"), cause)}
}

// Offer makes an offer with the outcome of the attempt. That of a run leaves now, and once.
func (attempt *Attempt) Offer(ctx context.Context, o Offer) error {
	if o.UnlessEnded {
		return attempt.errorf(engine.ErrBadMethod, "%s cannot be used inside a workflow or an actor. Remove it from this call of %s. "+
			"An event that arrives after its run has ended is then listed in pawl problems", attempt.spelling().UnlessEnded, attempt.spelling().Offer)
	}
	if o.Kind == engine.OfferRequest {
		return attempt.errorf(engine.ErrBadMethod, "a method cannot send a request directly, because a retry of the method would send it again: send it inside an action, or in a workflow")
	}
	e, err := attempt.c.effectsOfOffer(ctx, &o, attempt.labels(ctx))
	if err = cmp.Or(attempt.writable("send events"), err, attempt.BeforeEffect(o.Declared, shielded(ctx))); err != nil {
		return err
	}
	for _, start := range e.Requests {
		attempt.passOnLostTime(start)
	}
	if attempt.run != nil {
		return attempt.run.sendOnce(replay.Offer, nameOf(o.Actor, o.Name), inputOf(&Call{Payload: o.Value}), o.Declared, e)
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	x := attempt.extras()
	if len(x.offers) >= engine.OfferLimit {
		return attempt.errorf(engine.ErrTooLarge, "the step sends %d events, which is the limit: continue with a tail call", len(x.offers))
	}
	if o.Starts && slices.ContainsFunc(attempt.mu.held, func(r *engine.Request) bool { return r.ID == e.Requests[0].ID }) {
		e.Requests = nil // the first start counts
	}
	x.offers, attempt.mu.held = append(x.offers, e.Offers...), append(attempt.mu.held, e.Requests...)
	return nil
}

// extras are the effects of an outcome that few attempts have. Attempt.mu guards them.
type extras struct {
	offers    []engine.Offer
	starts    map[engine.ID]startsOfRun
	givenUp   []engine.Write // see Attempt.dropForeign
	activated *engine.ActivatedFields
}

func (attempt *Attempt) extras() *extras {
	if attempt.mu.extras == nil {
		attempt.mu.extras = &extras{}
	}
	return attempt.mu.extras
}

// collectExtras adds the extras to the effects of the outcome. Attempt.mu is held.
func (attempt *Attempt) collectExtras() {
	if x := attempt.mu.extras; x != nil {
		attempt.eff.Offers, attempt.eff.Activated = x.offers, x.activated
		attempt.eff.Writes = append(attempt.eff.Writes, x.givenUp...)
	}
}
