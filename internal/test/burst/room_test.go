package burst

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const (
	large pawl.Workflow[string, int] = "large"
	small pawl.Workflow[int, int]    = "small"
)

// Runs that fill the memory hold up further runs of their own workflow, and no others.
func TestLargeRunsLeaveRoomForSmallRuns(t *testing.T) {
	const runs, fitting = 12, 3 // that count 1.5 MiB each, in a room of 5 MiB
	defer memory.Assume(128 << 20)()
	ctx, stop := context.WithTimeout(t.Context(), rig.Patience)
	defer stop()
	app, err := pawl.Open(ctx, "local:"+t.TempDir(), pawl.Config{App: "room"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	var begun atomic.Int32
	released := make(chan struct{})
	pawl.RegisterWorkflow(app, large, func(ctx context.Context, input string) (int, error) {
		return pawl.ActOn(ctx, "wait", func(ctx context.Context, n int) (int, error) {
			begun.Add(1)
			select {
			case <-released:
			case <-ctx.Done():
			}
			return n, ctx.Err()
		}, len(input))
	})
	pawl.RegisterWorkflow(app, small, func(_ context.Context, n int) (int, error) { return n, nil })
	err = app.Start(ctx)
	ctx = app.Context(ctx)
	for i := range runs {
		err = errors.Join(err, large.Start(ctx, strconv.Itoa(i), strings.Repeat("x", 512<<10)).Err())
	}
	for i := range 100 {
		_, failed := small.Start(ctx, strconv.Itoa(i), i).Wait(ctx)
		err = errors.Join(err, failed)
	}
	if n := begun.Load(); n > runs/2 { // on a slow machine, one more run begins every 10 seconds
		t.Errorf("%d large runs have begun, and about %d fit", n, fitting)
	}
	close(released)
	for i := range runs {
		_, failed := large.Attach(ctx, strconv.Itoa(i)).Wait(ctx)
		err = errors.Join(err, failed)
	}
	if err != nil {
		t.Fatal(err)
	}
}
