package pawl

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// TypeOption is an option of [Register] and [RegisterFunc].
type TypeOption interface {
	typeOption(*registration)
}

// Register makes this app host the actors of type T. Call it between [Open] and [App.Start]:
//
//	pawl.Register[Account](app)
//
// Callers can then call every exported method of *T that has this form. Use [None] if a method needs no argument or no
// result:
//
//	func (a *T) M(ctx context.Context, in In) (Out, error)
//
// An actor starts as the zero value of T. Its fields of type [Value], [Map] and [Log] are durable, also in nested
// structs. Other fields live only in memory. They are lost after a crash, when the writes of a method are discarded,
// and when the actor is idle. So Register refuses a field with plain data, such as a number, a string, a time or a
// collection of those, unless its tag says that it may be lost:
//
//	total int `pawl:"cache"`
//
// Clients, functions, channels, interfaces and locks need no tag.
//
// The type may have three optional methods:
//
//   - Activate(context.Context) error runs after the actor is loaded into memory, as part of the first invocation. If
//     that invocation fails, the writes of Activate are discarded with the instance. See
//     docs/guides/failing-methods.md.
//   - Deactivate() or Deactivate(context.Context) runs when the actor leaves memory. The actor's next Activate in this
//     process waits for it, for up to 5 seconds.
//   - ActorType() string returns the stored name of the type. It must not depend on the receiver.
//
// Register returns no error: [App.Start] returns all mistakes in the registered types. Register is not safe for
// concurrent use, and panics after Start.
func Register[T any, P interface{ *T }](app *App, opts ...TypeOption) {
	app.reg.add(app, reflect.TypeFor[P](), func(string) any { return P(new(T)) }, true, opts)
}

// RegisterFunc is like [Register], but creates instances with newActor, for example to give
// them a client of an outside service. P is a pointer to a struct, and newActor must return a
// new one for each call.
//
// Plain data that only newActor or Activate sets, such as configuration, needs no tag. A method that assigns such a
// field fails with [ErrBadMethod], unless the field has the tag `pawl:"cache"`.
func RegisterFunc[P any](app *App, newActor func(id string) P, opts ...TypeOption) {
	app.reg.add(app, reflect.TypeFor[P](), func(id string) any { return newActor(id) }, false, opts)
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

// MaxLive sets the maximum number of idle instances in memory. The default is 0, for no fixed number.
// Pawl also drops the oldest idle instances when they outgrow their share of the process's memory.
func MaxLive(n int) TypeOption {
	return typeFunc(func(r *registration) {
		if n < 0 {
			r.mistake("MaxLive: %d is negative", n)
		}
		r.t.rt.MaxLive = n
	})
}

// MaxAttempts protects you from a request that crashes its process every time: Pawl parks an invocation after n such
// crashes with no progress in between. The default is 16. After n/2 crashes, a worker runs such invocations one at a
// time, so that the guilty one does not get others parked. To limit retries after errors, use [Backoff] instead.
func MaxAttempts(n int) TypeOption {
	return typeFunc(func(r *registration) {
		if n <= 0 {
			r.mistake("MaxAttempts: %d is not positive", n)
		}
		r.t.rt.MaxAttempts = n
	})
}

// RetryErrors makes Pawl retry the methods of the type after any error, with the waits and limits of b. By default a
// method is retried only after a [Temporary] error. Errors marked [Final], and an [Error] that a retry cannot change,
// are still not retried.
func RetryErrors(b Backoff) TypeOption {
	return typeFunc(func(r *registration) {
		b.typeOption(r)
		r.t.retryErrors = true
	})
}

// PassWhileRetrying lets an actor serve other requests while a failed invocation waits for its retry. By default the
// invocation keeps the actor locked. With this option it moves to the end of the queue, unless its step was started by
// a tail call to the same actor.
func PassWhileRetrying() TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.PassWhileRetrying = true })
}

// ActionsOnly makes calls faster, if you promise that the type's methods and its Activate have side effects only inside
// actions ([Act]). They may still compute, change durable fields, call, tell and wait for events. A method can then
// start before its request is committed, so a call needs one commit instead of two. That saving applies only in the
// process that has the engine open.
//
// A crash may therefore lose a request whose method has already run. That is harmless, because its caller has received
// no result and no action has started. Methods of other types that it calls wait for the commit.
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
		r.t.state.Codec = c
	})
}

// Formerly declares that the method m used to be named old. Use it when you rename a method, so that stored requests,
// and callers that have not been upgraded, still reach m.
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

// Removed declares fields that the code lacks on purpose. Without it, Pawl does not run the code on a value that has such a field,
// because that may be a rename or a rollback: the request goes to another release, or waits.
//
//	pawl.Register[Wallet](app, pawl.Removed("note", "money.Coupon", "Deposit.Source"))
//
// A name is that of a durable field, of a JSON field inside its value, or of a JSON field of a method's argument. A removed durable field stays
// stored. A field inside a value is lost with the next write.
func Removed(names ...string) TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.Removed = append(r.t.rt.Removed, names...) })
}

// FormerType declares the former Go type of an actor type that you renamed or moved to another package, such as
// "github.com/acme/shop.Order". Without it, a worker with the new type cannot join while workers with the old type are
// running. Keep the option in later releases. If the name of the type has changed, ActorType() must return the old
// name.
func FormerType(was string) TypeOption {
	return typeFunc(func(r *registration) {
		if !strings.Contains(was, ".") {
			r.mistake("FormerType(%q): want the package path and the name of the type, as in %q", was, r.t.rt.Identity)
		}
		r.t.rt.Identity = was
	})
}

// ReadOnly declares that a method only reads. Such a method skips the actor's queue: it runs at once on a copy of the
// recorded state, even while another method holds the actor.
//
//	pawl.Register[Account](app, pawl.ReadOnly((*Account).Balance))
//
// If the method tries to write or send, it fails with [ErrReadOnly]. It may run any number of times, and you can call
// it only with [Call] and [Go], also in an action. Activate does not run for it.
func ReadOnly[A, In, Out any](m func(A, context.Context, In) (Out, error)) TypeOption {
	return typeFunc(func(r *registration) {
		if named, ok := namedMethod(r, "ReadOnly", m); ok {
			if named.ReadOnly = true; named.Limit != nil {
				r.mistake("ReadOnly: %s has a limit, but a read-only method runs at once", named.Name)
			}
		}
	})
}

// Ref is the address of an actor or a run: its type and id. Get one from [Actor] or [Workflow.Ref]. It is a plain value
// that you can compare, store and send.
//
// A is the Go type whose methods you can call: the actor's own type, such as *Account, or an interface with some of its
// methods ([Type]). The type name has at most 128 bytes and the id at most 1 KiB. Both may contain any bytes.
type Ref[A any] struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

// Actor returns the address of the actor of type A with the given id, for [Call] and [Tell]. You never create an actor:
// it exists as soon as you call it.
//
//	alice := pawl.Actor[*Account]("alice")
//
// The name of the type is the result of its method ActorType() string, or else its name in Go.
func Actor[A any](id string) Ref[A] {
	return Ref[A]{Type: scan.TypeName(reflect.TypeFor[A]()), ID: id}
}

// Self returns the address of the current actor, as in pawl.Self(ctx, a). Pass the method's receiver, which only
// determines the type of the [Ref]. Self panics with [ErrNotInMethod] outside of methods.
func Self[A any](ctx context.Context, _ A) Ref[A] {
	self := misuse.InMethod(ctx, "Self").Self()
	return Ref[A]{Type: self.Type, ID: self.ID}
}

// String returns "Type/ID", for messages.
func (r Ref[A]) String() string { return r.actor().String() }

// IsZero reports whether r is the zero Ref.
func (r Ref[A]) IsZero() bool { return r.Type == "" && r.ID == "" }

// Type is the name of an actor type, with an interface A of its methods. Use it to call actors
// without importing their implementation:
//
//	const Rooms pawl.Type[RoomAPI] = "Room"
//	pawl.Call(ctx, Rooms.Actor("lobby"), RoomAPI.Join, Guest{"Ada"})
type Type[A any] string

// Actor returns a [Ref] to the actor of this type with the given id.
func (k Type[A]) Actor(id string) Ref[A] { return Ref[A]{Type: string(k), ID: id} }

type typeFunc func(*registration)

func (f typeFunc) typeOption(r *registration) { f(r) }

// namedMethod returns the method of the type that an option names. It reports a mistake if
// there is none.
func namedMethod[A, In, Out any](r *registration, option string, m func(A, context.Context, In) (Out, error)) (*dispatch.Method, bool) {
	a := reflect.TypeFor[A]()
	ref := methodOf(m)
	if ref.Err != nil {
		r.errs = append(r.errs, misuse.At(r.where, fmt.Errorf("%s: %s: %w", r.t.goName(), option, ref.Err.Err)))
		return nil, false
	}
	if a != r.t.goType && (a.Kind() != reflect.Interface || !r.t.goType.Implements(a)) {
		r.mistake("%s: %v.%s is a method of another type: name a method of the type that you register here", option, a, ref.Name)
		return nil, false
	}
	named := r.t.rt.Methods[ref.Name]
	if named == nil {
		r.mistake("%s: %s is not callable: see pawl.Register for the signature", option, ref.Name)
	}
	return named, named != nil
}

func (r Ref[A]) actor() engine.Actor { return engine.Actor{Type: r.Type, ID: r.ID} }
