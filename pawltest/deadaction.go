package pawltest

import (
	"context"

	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/probe"
)

var _ probe.Mortal = observer{}

// endsActions reports whether the death of a session, which may be nil, ends the actions of an attempt. Tests of earlier
// editions may count on an action that continues.
func (s *session) endsActions(try *dispatch.Attempt) bool {
	return s != nil && try.Edition().Has(edition.TriesFinish)
}

// UntilDeath implements probe.Mortal.
func (observer) UntilDeath(ctx context.Context, try *dispatch.Attempt) (context.Context, context.CancelFunc) {
	_, s := runOf(try)
	if !s.endsActions(try) {
		return ctx, func() {}
	}
	ctx, end := context.WithCancel(ctx)
	stop := context.AfterFunc(s.life, end)
	return ctx, func() { stop(); end() }
}

// mortal wraps the code of an attempt so that it does not return after the death of its worker.
func (s *session) mortal(try *dispatch.Attempt, code func() (any, error)) func() (any, error) {
	return func() (any, error) {
		v, err := code()
		if s.endsActions(try) && s.killed.Load() {
			s.c.w.bury()
		}
		return v, err
	}
}
