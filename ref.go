package pawl

import (
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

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

func (r Ref[A]) actor() engine.Actor { return engine.Actor{Type: r.Type, ID: r.ID} }

// Type is the name of an actor type, with an interface A of its methods. Use it to call actors
// without importing their implementation:
//
//	const Rooms pawl.Type[RoomAPI] = "Room"
//	pawl.Call(ctx, Rooms.Actor("lobby"), RoomAPI.Join, Guest{"Ada"})
type Type[A any] string

// Actor returns a [Ref] to the actor of this type with the given id.
func (k Type[A]) Actor(id string) Ref[A] { return Ref[A]{Type: string(k), ID: id} }
