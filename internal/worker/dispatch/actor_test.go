package dispatch

import (
	"reflect"
	"testing"
)

// A process may have a million actors, and Go rounds 97 bytes up to 112.
func TestActorIsSmall(t *testing.T) {
	if size := reflect.TypeFor[actor]().Size(); size > 96 {
		t.Fatalf("an actor takes %d bytes, and should take at most 96", size)
	}
}
