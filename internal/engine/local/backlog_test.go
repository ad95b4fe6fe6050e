package local

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func TestPendingBytesLimit(t *testing.T) {
	w := prepareWorld(t, "durability=process&cycle=64KiB")
	w.opts.PendingBytes = 2500
	w.open()
	defer func() { w.h.Close() }()
	s, _ := w.join("c", "A")
	sized := func(id string, delay time.Duration) *engine.Request {
		r := tell(s, "A", id)
		if r.Payload = make([]byte, 1000); delay > 0 {
			r.NotBefore = w.e.set.Now().Add(delay)
		}
		return r
	}
	refused := func(when string, rs ...*engine.Request) {
		t.Helper()
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: rs}); engine.CodeOf(err) != engine.ErrOverloaded {
			t.Errorf("%s: %v", when, err)
		}
	}
	w.send(s, engine.Attempt{}, sized("later", time.Hour), sized("later", time.Hour))
	refused("a third delayed tell", sized("later", time.Hour))
	first := sized("1", 0)
	w.send(s, engine.Attempt{}, first)
	refused("two more in one send", sized("2", 0), sized("3", 0))
	w.send(s, engine.Attempt{}, sized("2", 0))
	refused("a third tell", sized("3", 0))
	w.finish(s, attempt(first, 1), nil, &engine.Outcome{Tail: first.Tail(first.Actor, "next", nil, false)})
	w.send(s, engine.Attempt{}, sized("3", 0))

	w.h.Close()
	w.open()
	s, _ = w.join("c", "A")
	refused("after a restart", sized("4", 0))
	refused("a delayed tell after a restart", sized("later", time.Hour))
}
