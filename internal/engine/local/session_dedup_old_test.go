package local

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

func TestAKeyOfFormat47StillMatches(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "durability=process")
	s, p := w.join("c", "Wallet")
	deposit := func(input string) *engine.Request {
		r := keyed(s, "Wallet", "ann", "k")
		r.Method, r.Payload = "Deposit", []byte(input)
		return r
	}
	first := deposit(`{"Cents":500}`)
	w.send(s, engine.Attempt{}, first)
	w.e.mu.hold(func() { w.e.mu.flow.Requests[first.ID].Fingerprint = fingerprint.FromFormat47(0x052f6e4237ab24dd) })
	repeat := func(when string) {
		w.reopen()
		s, p = w.join("c", "Wallet")
		w.send(s, engine.Attempt{}, deposit(`{"Cents":500}`))
		_, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{deposit(`{"Cents":501}`)}})
		if !errors.Is(err, engine.ErrKeyReused) {
			t.Errorf("another input gives %v %s", err, when)
		}
	}
	repeat("before the outcome")
	p.until(t, "the request", func() bool { return len(p.deliveries) > 0 })
	w.finish(s, attempt(first, 2), nil, value(""))
	repeat("after the outcome")
}
