package remote_test

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A call of an actor in the caller's own worker takes two round trips, and waits for no lazy message.
func TestCallOfOwnActorDoesNotLinger(t *testing.T) {
	perform(t, "killed", func(s *stage) {
		n := s.Node("A")
		call := dispatch.Call{To: engine.Actor{Type: "A", ID: "a"}, Method: "get"}
		for i, ctx := range []context.Context{s.Context(), s.Context(), context.WithoutCancel(s.Context())} {
			s.settle()
			late := time.AfterFunc(4*latency+latency/2, func() {})
			_, err := n.Worker.Call(ctx, call)
			if s.must(err); !late.Stop() && i > 0 { // the first call loads the actor
				s.Errorf("call %d took more than two round trips", i)
			}
		}
	})
}
