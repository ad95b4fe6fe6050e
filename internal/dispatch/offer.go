package dispatch

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

func (c *Component) checkOffer(o *engine.Offer) error {
	return cmp.Or(o.Check(), engine.CheckSize("the offer", len(o.Value), c.cfg.PayloadLimit), c.Needs("an offer"))
}

// Offer makes an offer from outside of methods, and returns when that is committed.
func (c *Component) Offer(ctx context.Context, o engine.Offer) error {
	committed, err := c.SendOffer(ctx, o)
	if err != nil {
		return err
	}
	return committed(ctx)
}

// SendOffer is Offer up to the record. The function that it returns waits for the commit.
func (c *Component) SendOffer(ctx context.Context, o engine.Offer) (committed func(context.Context) error, err error) {
	n, err := c.present(ctx)
	for err == nil {
		var at engine.Position
		if err = cmp.Or(n.open(), n.checkOffer(&o)); err == nil {
			at, err = n.sendOutside(ctx, &engine.Effects{Offers: []engine.Offer{o}, Person: engine.PersonOf(ctx)})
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
func (c *Component) offered(ctx context.Context, o engine.Offer, at engine.Position) error {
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

func unknownOffer(o *engine.Offer, cause error) error {
	return &engine.Error{Code: engine.ErrOutcomeUnknown, Actor: o.Actor.String(), Err: errors.Join(
		errors.New("the offer may or may not be recorded: only one with a key is safe to repeat"), cause)}
}

// Offer makes an offer with the outcome of the attempt. That of a run leaves now, and once.
func (attempt *Attempt) Offer(_ context.Context, o engine.Offer) error {
	if err := cmp.Or(attempt.writable("offer"), attempt.c.checkOffer(&o)); err != nil {
		return err
	}
	if attempt.run != nil {
		_, err := attempt.run.sendOnce(replay.Offer, nameOf(o.Actor, o.Name), inputOf(&Call{Payload: o.Value}), nil, engine.Effects{Offers: []engine.Offer{o}})
		return err
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	x := attempt.extras()
	if len(x.offers) >= engine.OfferLimit {
		return attempt.errorf(engine.ErrTooLarge, "the step has %d offers, which is the limit: continue with a tail call", len(x.offers))
	}
	x.offers = append(x.offers, o)
	return nil
}

// extras are the effects of an outcome that few attempts have. Attempt.mu guards them.
type extras struct {
	offers    []engine.Offer
	delegates []*engine.Request // they are among the held tells too
}

func (attempt *Attempt) extras() *extras {
	if attempt.mu.extras == nil {
		attempt.mu.extras = &extras{}
	}
	return attempt.mu.extras
}

// collectExtras adds the offers to the effects of the outcome, and refuses delegates that no step waits for.
// Attempt.mu is held.
func (attempt *Attempt) collectExtras() *engine.Failure {
	x := attempt.mu.extras
	if x == nil {
		return nil
	}
	attempt.eff.Offers = x.offers
	for _, r := range x.delegates {
		if g := r.Delegation; g.Join.IsZero() {
			return failureOf(attempt.errorf(engine.ErrTailMisuse,
				"the method has ended without waiting for the delegate %q: end it with a wait for all or any of its delegates, or use a tell", g.Name))
		}
	}
	return nil
}
