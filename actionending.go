package pawl

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime/debug"
	"slices"
	"syscall"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// describe returns the ending of an attempt whose code has failed, and the error of that code. Package fate decides what follows.
func (a *action) describe(err error) (e fate.Ending, _ error) {
	if t, ok := errors.AsType[*dispatch.TransactionError](err); ok {
		if e = (fate.Ending{Place: fate.Transaction, RolledBack: t.RolledBack, ForKey: t.ForKey, KeyClosed: t.KeyClosed}); err == error(t) { //nolint:errorlint // a hook's wrapper stays
			err = t.Err
		}
	}
	v, after := judge(err, errcodec.MaxCauses)
	if e.Selected = v == undecided && selects(&a.Backoff, err); v == undecided || e.Place == fate.Transaction {
		e.SQLState = sqlstate.Of(err)
	}
	switch metParked := a.MetParkedRun(); {
	case v == asked && isNotDone(err):
		e.Kind, e.RetryAfter = fate.NotDone, &after
	case v == again || v == asked:
		if e.Kind, e.TimedOut = fate.Retry, isOfNetwork(err); after >= 0 {
			e.Wait = &after
		}
	case isFinal(err):
		e.Kind, e.ForKey = fate.Refusal, e.ForKey || e.Place == "" && holdsForKey(err)
	case metParked && errors.Is(err, ErrParked):
		e.Kind = fate.Retry
	case v == undecided && isOfNetwork(err):
		e.Kind = fate.Network
	case isRegistered(err):
		e.Kind = fate.Refusal
	default:
		e.Kind = fate.Unknown
	}
	return e, err
}

func isFinal(err error) bool { return errors.As(err, new(*finalError)) }

func holdsForKey(err error) bool {
	final, ok := errors.AsType[*finalError](err)
	return ok && (final.forKey || holdsForKey(final.err))
}

func isDeclared(err error) bool { return isFinal(err) || isRegistered(err) }

// withoutPanics wraps f so that a panic becomes an undeclared error, like an exception in the other languages.
func (a *action) withoutPanics(f func(context.Context) (any, error)) func(context.Context) (any, error) {
	return func(ctx context.Context) (v any, err error) {
		defer func() {
			switch cause := recover().(type) {
			case nil:
			case *Error:
				err = cause
			default:
				if err = fmt.Errorf("panic: %v", cause); a.Try()&(a.Try()-1) == 0 { // attempts 1, 2, 4, 8 and so on are enough in a log
					a.app.cfg.Logger.Error("an action has panicked", "actor", a.attempt.Request().Actor.String(), "action", a.Name(),
						"invocation", a.attempt.ID(), "panic", cause, "stack", string(debug.Stack()))
				}
			}
		}()
		return f(ctx)
	}
}

func isRegistered(err error) bool {
	f := failureOf(err)
	return f.Kind == engine.FailureApp && f.Code != ""
}

// interruptions are errors of a connection that has ended before the answer.
var interruptions = []error{io.EOF, io.ErrUnexpectedEOF, context.Canceled, driver.ErrBadConn, syscall.ECONNRESET, syscall.ECONNREFUSED, syscall.EPIPE}

func isOfNetwork(err error) bool {
	if e, ok := errors.AsType[net.Error](err); ok {
		if _, bare := e.(syscall.Errno); !bare { // the error of any file is a net.Error by this cause
			return true
		}
	}
	return slices.ContainsFunc(interruptions, func(target error) bool { return errors.Is(err, target) })
}
