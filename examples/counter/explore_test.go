package counter

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// TestExplore lets the program die at each step, and before and after each write to the
// store, once or twice: each call increments the counter by one.
func TestExplore(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		store := NewStore(filepath.Join(w.TempDir(), "store.json"))
		w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
			return Open(ctx, engine, func() *Counter { return &Counter{Store: store, Reached: pawltest.MayFail} })
		})
		for want := int64(1); want <= 2; want++ {
			got, err := pawl.Call(w.Context(), pawl.Actor[*Counter]("c"), (*Counter).Incr, pawl.None{})
			if got != want || err != nil {
				w.Errorf("increment %d returned %d, %v", want, got, err)
			}
		}
	})
}
