package pawl

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// TypeOption is an option of [Register] and [RegisterFunc].
type TypeOption interface {
	typeOption(*registration)
}

type typeFunc func(*registration)

func (f typeFunc) typeOption(r *registration) { f(r) }

// Register makes the app host actors of type T, which are created as zero values. Call it
// between [Open] and [App.Start]:
//
//	pawl.Register[Account](app)
//
// All methods of *T with this form can be called; [None] stands for a missing argument or
// result:
//
//	func (a *T) M(ctx context.Context, in In) (Out, error)
//
// Fields of type [Value], [Map] and [Log], also in nested structs, are the durable state. Other fields
// are kept in memory only, and are lost with the instance: after a crash, when the writes of a
// method are discarded, and when the actor is idle. Three methods are optional:
//
//   - Activate(context.Context) error runs when an instance was created and its state loaded,
//     as part of the first invocation. If that fails, the writes of Activate are discarded
//     with the instance. See docs/guides/failing-methods.md.
//   - Deactivate() or Deactivate(context.Context) runs when an instance is dropped. The
//     actor's next Activate in this process waits for it, for up to 5 seconds.
//   - ActorType() string returns the name of the type. It must not depend on the receiver.
//
// [App.Start] returns all mistakes in registered types. Register is not safe for concurrent
// use, and panics after Start.
func Register[T any, P interface{ *T }](app *App, opts ...TypeOption) {
	app.reg.add(app, reflect.TypeFor[P](), func(string) any { return P(new(T)) }, opts)
}

// RegisterFunc is like [Register], but creates instances with newActor, for example to give
// them a client of an outside service. P is a pointer to a struct, and newActor must return a
// new one for each call.
func RegisterFunc[P any](app *App, newActor func(id string) P, opts ...TypeOption) {
	app.reg.add(app, reflect.TypeFor[P](), func(id string) any { return newActor(id) }, opts)
}

// IdleAfter sets the time after which an idle instance is dropped from memory. The default is 5
// minutes.
func IdleAfter(d time.Duration) TypeOption {
	return typeFunc(func(r *registration) {
		if d <= 0 {
			r.mistake("IdleAfter: %v is not positive", d)
		}
		r.t.rt.IdleAfter = d
	})
}

// MaxLive sets the maximum number of idle instances in memory. The default is 0, for no limit.
func MaxLive(n int) TypeOption {
	return typeFunc(func(r *registration) {
		if n < 0 {
			r.mistake("MaxLive: %d is negative", n)
		}
		r.t.rt.MaxLive = n
	})
}

// MaxAttempts parks an invocation after n attempts during which the process has died, with no progress in between. The
// default is 16. From half of that on, such invocations run one at a time in a component, so that one
// which kills the process does not take others with it.
func MaxAttempts(n int) TypeOption {
	return typeFunc(func(r *registration) {
		if n <= 0 {
			r.mistake("MaxAttempts: %d is not positive", n)
		}
		r.t.rt.MaxAttempts = n
	})
}

// RetryErrors runs a method again after any error, with the waits and limits of b. Exceptions
// are errors marked [Final] and errors of type [Error] that a retry cannot change. By default,
// a method runs again only after a [Temporary] error.
func RetryErrors(b Backoff) TypeOption {
	return typeFunc(func(r *registration) {
		b.typeOption(r)
		r.t.retryErrors = true
	})
}

// PassWhileRetrying lets other requests of an actor run while an invocation waits for its next
// attempt. The invocation moves to the end of the flow, except for a step that was begun by a
// tail call to the same actor. By default the invocation keeps the actor's lock.
func PassWhileRetrying() TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.PassWhileRetrying = true })
}

// ActionsOnly declares that the methods of the type, and its Activate, touch the outside world only
// in actions ([Act]). They may compute, change cells, call, tell and ask. A call then needs one commit
// instead of two, since the method begins before its request is committed.
//
// A crash may so lose a request whose method has run, as it may lose one that has not. Its caller
// has received no answer, and no action has begun. Methods of other types that it calls wait for the
// commit. A commit is saved only in the process that has the engine open.
//
// In any process, such a method may leave memory while it waits in [Act], and run again afterwards.
func ActionsOnly() TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.ActionsOnly = true })
}

// WithCodec sets the codec for the state of the type. Arguments and results always use
// [Config].Codec.
func WithCodec(c Codec) TypeOption {
	return typeFunc(func(r *registration) {
		if c == nil {
			r.mistake("WithCodec: the codec is nil")
			return
		}
		r.t.codec = c
	})
}

// Formerly also runs method m for requests that use its old name: those recorded before the
// method was renamed, and those of callers that have not been upgraded.
func Formerly[A, In, Out any](old string, m func(A, context.Context, In) (Out, error)) TypeOption {
	return typeFunc(func(r *registration) {
		named, ok := namedMethod(r, "Formerly", m)
		switch {
		case !ok:
		case old == "" || len(old) > engine.NameLimit:
			r.mistake("Formerly(%q): the name must have 1 to %d bytes", old, engine.NameLimit)
		case r.t.rt.Methods[old] != nil:
			r.mistake("Formerly(%q): the type has a method with this name", old)
		default:
			r.t.rt.Methods[old] = named
		}
	})
}

// FormerType declares the former Go type of an actor type that was renamed or moved to another
// package, such as "github.com/acme/shop.Order". Components with the old and the new Go type
// can then run side by side; otherwise the second one cannot join. Keep the option in later
// releases. If the name of the type has changed, ActorType() must return the old one.
func FormerType(was string) TypeOption {
	return typeFunc(func(r *registration) {
		if !strings.Contains(was, ".") {
			r.mistake("FormerType(%q): want the package path and the name of the type, as in %q", was, r.t.rt.Identity)
		}
		r.t.rt.Identity = was
	})
}

// ReadOnly declares that a method does not write or send. Such a method runs at once on a copy
// of the recorded state, even while another method holds the actor. It may run any number of
// times, and can be called only with [Call] and [Go]. If it tries to write or send, it fails
// with [ErrReadOnly]. Activate does not run for it.
func ReadOnly[A, In, Out any](m func(A, context.Context, In) (Out, error)) TypeOption {
	return typeFunc(func(r *registration) {
		if named, ok := namedMethod(r, "ReadOnly", m); ok {
			if named.ReadOnly = true; named.Limit != nil {
				r.mistake("ReadOnly: %s has a limit, but a read-only method runs at once", named.Name)
			}
		}
	})
}

// namedMethod returns the method of the type that an option names. It reports a mistake if
// there is none.
func namedMethod[A, In, Out any](r *registration, option string, m func(A, context.Context, In) (Out, error)) (*dispatch.Method, bool) {
	a := reflect.TypeFor[A]()
	ref := methodOf(m)
	if ref.err != nil {
		r.errs = append(r.errs, at(r.where, fmt.Errorf("%s: %s: %w", r.t.goName(), option, ref.err.Err)))
		return nil, false
	}
	if a != r.t.goType && (a.Kind() != reflect.Interface || !r.t.goType.Implements(a)) {
		r.mistake("%s: %v.%s is a method of another type", option, a, ref.name)
		return nil, false
	}
	named := r.t.rt.Methods[ref.name]
	if named == nil {
		r.mistake("%s: %s is not callable: see pawl.Register for the signature", option, ref.name)
	}
	return named, named != nil
}
