package pawltest

import (
	"context"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

var _ probe.Mortal = observer{}

// UntilDeath implements probe.Mortal.
func (observer) UntilDeath(ctx context.Context, attempt *dispatch.Attempt) (context.Context, context.CancelFunc) {
	_, s := runOf(attempt)
	if s == nil {
		return ctx, func() {}
	}
	ctx, end := context.WithCancel(ctx)
	stop := context.AfterFunc(s.life, end)
	return ctx, func() { stop(); end() }
}

// mortal wraps the code of an attempt so that it does not return after the death of its worker. The session may be nil.
func (s *session) mortal(code func() (any, error)) func() (any, error) {
	return func() (any, error) {
		v, err := code()
		if s != nil && s.killed.Load() {
			s.c.w.bury()
		}
		return v, err
	}
}
