package dispatch

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Use is a limit of an action, with the cost of each attempt for its rates; 0 is 1.
type Use struct {
	engine.Limit
	Cost int
}

// permitOf returns the permit for some limits, or nil for none.
func permitOf(uses []Use, invocation engine.ID, labels engine.Labels) (first *engine.Permit) {
	for _, u := range slices.Backward(uses) {
		p := u.Permit(invocation, labels)
		p.Cost, p.With = u.Cost, first
		first = &p
	}
	return first
}

// CheckLimits returns an error unless an action can have the limits.
func (attempt *Attempt) CheckLimits(uses []Use) error {
	p := permitOf(uses, attempt.req.ID, "")
	if p != nil && (p.With != nil || p.Cost > 1 || p.Limit.RateEach > 0) {
		return p.Check()
	}
	return p.Check()
}

// acquire returns when an attempt that is due may run.
func (a *Action) acquire(ctx context.Context) error {
	if err := a.awaitPermit(ctx); err != nil {
		return err
	}
	if err := a.awaitBinding(); err != nil {
		return err
	}
	return a.enter(ctx)
}

// awaitBinding calls BeforeRetry.
func (a *Action) awaitBinding() error {
	if a.BeforeRetry == nil {
		return nil
	}
	a.BeforeRetry(func(wait func()) {
		defer a.becomeWaiter(nil, true, false)()
		a.attempt.c.idly(a.attempt.e.actor, wait)
	})
	return a.attempt.Check()
}

func (a *Action) awaitPermit(ctx context.Context) error {
	if a.permit == nil {
		return nil
	}
	c, e := a.attempt.c, a.attempt.e
	c.mu.Lock()
	kept := e.takeClaim(a.id)
	if a.claim = kept; kept == nil {
		a.claim = &claim{Permit: *a.permit, action: a.id}
	}
	c.mu.Unlock()
	if k, granted := a.claim, make(chan struct{}); kept == nil && c.acquire(a.attempt.req.Actor, &k.Permit, c.granting(k, granted)) == engine.GrantLater {
		return a.await(ctx, granted, false)
	}
	return nil
}

// granting returns the function that takes the grant of a claim. It does not refer to the attempt,
// which may rest.
func (c *Worker) granting(k *claim, granted chan struct{}) func(engine.Grant) {
	return func(engine.Grant) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.grant(k)
		close(granted)
	}
}

// mayRestForPermit reports whether the next attempt could use the permit for which the action waits:
// it has not let one lapse, and needs none of the same limit to begin. Worker.mu is held.
func (a *Action) mayRestForPermit() bool {
	l := a.attempt.m.Limit
	return !a.claim.granted && !a.attempt.e.permitLapsed && (l == nil || !a.claim.Under(l.Name))
}

// free ends the action's permit, or the wait for it, unless its attempt rests for that.
func (a *Action) free() {
	if a.permit == nil {
		return
	}
	c := a.attempt.c
	c.mu.Lock()
	k := a.claim
	own := k != nil && k.resting == nil
	a.claim = nil
	c.mu.Unlock()
	if own {
		c.session.Free(&k.Permit)
	}
}
