package dispatch

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// No type has a MaxLive. The type with the large state gives way, and the engine hears of it.
func TestIdleActorsShareTheirRoom(t *testing.T) {
	const small, large, room = 100, 50, 1 << 20
	c, err := New(Config{Name: "c", Types: []*Type{{Name: "small"}, {Name: "large"}}})
	if err != nil {
		t.Fatal(err)
	}
	s := &released{}
	c.session, c.mu.idleRoom.size = s, room
	for i := range small + large {
		typ, state := "small", 0
		if i >= small {
			typ, state = "large", 32<<10
		}
		e := testEntry(uint64(i), nil)
		e.d.Request.Actor = engine.Actor{Type: typ, ID: fmt.Sprint(i)}
		e.actor = c.place(&e.d)
		c.noteStateOf(e.actor, state)
		e.actor.box.line.Add(e)
		c.leaveLine(e)
	}
	if !c.crowded.Load() {
		t.Error("the callers do not let the sweeper catch up")
	}
	for c.sweepSome() {
	}
	left := c.types["large"].idle
	if used := c.mu.idleRoom.used; used > room || used < room/2 || c.types["small"].idle != small {
		t.Errorf("%d small and %d large actors are left, with %d bytes", c.types["small"].idle, left, used)
	}
	if s.actors != large-left {
		t.Errorf("%d actors are released, and %d are left", s.actors, left)
	}
}
