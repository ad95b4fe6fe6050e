package dispatch

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// Fault reports that the action has happened, and that the code cannot record or read its result.
// The invocation is parked with its undos, whatever its method returns, so that a corrected release
// can go on. Fault returns err.
func (a *Action) Fault(err error) error {
	f := failureOf(err)
	f.Message = fmt.Sprintf("the action %q has happened, but its result cannot be kept: %s", a.name, f.Message)
	a.try.c.mu.Lock()
	defer a.try.c.mu.Unlock()
	if g := a.try.progress.Load(); g.fault == nil {
		g.fault = f
	}
	return err
}

// fault returns the reason to park an invocation whose code has returned, or nil: the rule fault.
// f is the error of the code, if there is one.
func (try *Attempt) fault(f *engine.Failure) *engine.Failure {
	g := try.progress.Load()
	if g == nil && f == nil {
		return nil
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	switch {
	case g != nil && g.fault != nil:
		return g.fault
	case f == nil:
	case f.Is(engine.ErrBadState), try.e.actor.typ.ParkOnPanic && try.e.d.Undos && hasPanic(f):
		return f
	}
	return nil
}

// hasPanic reports whether f is a panic, or passes on that of a callee. A callee that is parked does
// not count: a caller that is resumed would make the call a second time.
func hasPanic(f *engine.Failure) bool {
	return f.Kind == engine.FailurePanic || !f.Is(engine.ErrParked) && slices.ContainsFunc(f.Causes, hasPanic)
}

// park parks the invocation of an attempt whose code has returned.
func (c *Component) park(try *Attempt, f *engine.Failure) *entry {
	if try.confirm() != nil {
		return c.undone(try)
	}
	try.noteProgress()
	try.discard()
	return c.unable(try.e, f)
}

// briefFailure is the size to which a failure is shortened, in bytes.
const briefFailure = 16 << 10

// shortened returns f, or its beginning if it exceeds the limit of a value. f may be nil.
func (c *Component) shortened(f *engine.Failure) *engine.Failure {
	if f == nil || f.Size() <= c.cfg.PayloadLimit {
		return f
	}
	return f.Shortened(briefFailure)
}
