package burst

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The child has too many children to fit beside its parent, which waits for that child.
func TestAWideParentMakesRoomForItsWideChild(t *testing.T) {
	if testing.Short() {
		t.Skip("the parent leaves memory after 5 seconds")
	}
	const (
		parent pawl.Workflow[int, int] = "parent"
		child  pawl.Workflow[int, int] = "child"
	)
	defer memory.Assume(64 << 20)()
	t.Setenv("GOMEMLIMIT", "off")
	ctx, stop := context.WithTimeout(t.Context(), rig.Patience)
	defer stop()
	app, err := pawl.Open(ctx, "local:"+t.TempDir(), pawl.Config{App: "wide"})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	fanOut := func(ctx context.Context, n int) (int, error) {
		var children []*pawl.Question[int]
		for i := range n {
			children = append(children, small.Delegate(ctx, strconv.Itoa(n+i), i))
		}
		results, err := pawl.All(ctx, children...)
		return len(results), err
	}
	var attempts atomic.Int32
	pawl.RegisterWorkflow(app, small, func(_ context.Context, n int) (int, error) { return n, nil })
	pawl.RegisterWorkflow(app, child, fanOut)
	pawl.RegisterWorkflow(app, parent, func(ctx context.Context, n int) (int, error) {
		attempts.Add(1)
		if _, err := fanOut(ctx, 2*n); err != nil {
			return 0, err
		}
		return child.Delegate(ctx, "1", n).Wait(ctx)
	})
	if err := app.Start(ctx); err != nil {
		t.Fatal(err)
	}
	ctx = app.Context(ctx)
	if n, err := parent.Start(ctx, "1", 1000).Wait(ctx); n != 1000 || err != nil || attempts.Load() < 2 {
		t.Errorf("the parent returns %d and %v, in attempt %d", n, err, attempts.Load())
	}
}
