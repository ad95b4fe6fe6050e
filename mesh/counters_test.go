package mesh_test

import (
	"context"
	"errors"
	"testing"

	"github.com/pawl-go/pawl/mesh"
)

// Prometheus takes a counter that falls for a restart, so an expired call must not count as handled even for a moment.
func TestExpiredCallsAreNeverCountedAsHandled(t *testing.T) {
	for range 20 { // a round can see the fault only while the actor and the reader have a processor each
		readCountersWhileCallsExpire(t)
	}
}

func readCountersWhileCallsExpire(t *testing.T) {
	const calls = 20_000
	n := exampleNode("a")
	defer n.Close()
	begun, release := make(chan struct{}), make(chan struct{})
	to := spawn(t, n, "busy", busy[string](begun, release))
	if err := to.Cast(t.Context(), "first"); err != nil {
		t.Fatal(err)
	}
	<-begun
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for range calls {
		if _, err := mesh.Call[int](ended, to, "late"); !errors.Is(err, mesh.ReplyTimeout) {
			t.Fatal(err)
		}
	}
	close(release)
	for c := n.Counters(); c.Dropped[mesh.ReasonExpired] < calls; c = n.Counters() {
		if c.Handled != 1 {
			t.Fatalf("%d messages count as handled after %d calls have expired, want 1", c.Handled, c.Dropped[mesh.ReasonExpired])
		}
	}
}
