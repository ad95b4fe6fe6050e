package main

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// A few runs fill the room, and stay in their action.
func TestRunsThatWaitForMemoryAreShown(t *testing.T) {
	const convert pawl.Workflow[string, int] = "convert"
	defer memory.Assume(64 << 20)()
	t.Setenv("GOMEMLIMIT", "off")
	s := openSubscriptions(t, freshEngine(t), "v1")
	worker, err := pawl.Open(t.Context(), s.url, pawl.Config{App: "orders", Version: "v1", Component: "converter"})
	succeeds(t, err)
	defer worker.Close()
	released := make(chan struct{})
	defer close(released)
	pawl.RegisterWorkflow(worker, convert, func(ctx context.Context, text string) (int, error) {
		return pawl.ActOn(ctx, "convert", func(_ context.Context, n int) (int, error) { <-released; return n, nil }, len(text))
	})
	succeeds(t, worker.Start(t.Context()))
	for i := range 50 {
		succeeds(t, convert.Start(worker.Context(t.Context()), strconv.Itoa(i), strings.Repeat("x", 48<<10)).Err())
	}
	s.reaches(`wait to start, .* of them wait for memory, .*raise the memory limit`, "problems")
}
