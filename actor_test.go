package pawl

import (
	"errors"
	"strings"
	"testing"
	"time"
)

type optioned struct{}

// The options of a type reach the dispatcher, whose tests show their effects.
func TestTypeOptions(t *testing.T) {
	app, err := Open(t.Context(), "local:"+t.TempDir(), Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := app.Close(); err != nil {
			t.Error(err)
		}
	}()
	Register[optioned](app, PassWhileRetrying(), IdleAfter(time.Hour), MaxLive(7), MaxAttempts(3))
	got := app.reg.list[0].rt
	if !got.PassWhileRetrying || got.IdleAfter != time.Hour || got.MaxLive != 7 || got.MaxAttempts != 3 {
		t.Errorf("registered as %+v", got)
	}
}

func TestMisplacedOptionIsNamed(t *testing.T) {
	app, err := Open(t.Context(), "local:"+t.TempDir(), Config{App: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	const order Workflow[int, int] = "order"
	const refund UndoFunc[int, int] = "refund"
	ctx := app.Context(t.Context())
	for want, err := range map[string]error{
		"an event cannot have the option Once":            Offer(ctx, order.Ref("a"), "paid", 1, Key("k"), Once("x")),
		"an event cannot have the option Within":          Offer(ctx, order.Ref("a"), "paid", 1, Within(time.Hour)),
		"an event cannot have the option After or At":     Offer(ctx, order.Ref("a"), "paid", 1, After(time.Hour)),
		"an event cannot have the option Undo or Finally": Offer(ctx, order.Ref("a"), "paid", 1, refund.Undo()),
		"NextRun is an option of Offer":                   order.Start(ctx, "a", 1, NextRun()).Err(),
		"OrStart is an option of Offer":                   order.Start(ctx, "a", 1, order.OrStart(1)).Err(),
		"UnlessEnded is an option of Offer":               Publish(ctx, Topic[int]("news"), 1, UnlessEnded()),
	} {
		if !errors.Is(err, ErrBadMethod) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

type (
	named      struct{}
	namer      interface{ Name() string }
	box[T any] struct{}
)

func TestTypeNames(t *testing.T) {
	if r := Actor[*named]("x"); r.Type != "named" || r.String() != "named/x" || r.IsZero() {
		t.Errorf("Actor: %#v", r)
	}
	if r := Actor[named]("x"); r.Type != "named" {
		t.Errorf("of a value type: %#v", r)
	}
	if r := Actor[*renamed]("x"); r.Type != "new name" {
		t.Errorf("ActorType: %#v", r)
	}
	if r := Actor[*box[int]]("x"); r.Type != "box[int]" {
		t.Errorf("generic: %#v", r)
	}
	const rooms Type[namer] = "Room"
	if r := rooms.Actor("x"); r != (Ref[namer]{Type: "Room", ID: "x"}) {
		t.Errorf("Type: %#v", r)
	}
}

type renamed struct{}

func (*renamed) ActorType() string { return "new name" }
