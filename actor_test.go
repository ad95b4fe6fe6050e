package pawl

import "testing"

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
