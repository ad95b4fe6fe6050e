package gosdk

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// fencedStore holds a number, and rejects a write whose token is lower than that of the last write.
type fencedStore struct {
	mu       sync.Mutex
	value    int
	token    string
	lateLand func() bool // applies the first write, which the network has held back
}

func (s *fencedStore) apply(value int, token string) (accepted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if token < s.token {
		return false
	}
	s.value, s.token = value, token
	return true
}

// accumulator is that of the paper on KAR: its number is in a store outside of Pawl.
type accumulator struct{ store *fencedStore }

func (a *accumulator) Incr(ctx context.Context, _ pawl.None) (int, error) {
	return pawl.TailSelf(ctx, (*accumulator).Set, a.store.value+1)
}

func (a *accumulator) Set(ctx context.Context, value int) (int, error) {
	return pawl.Act(ctx, "set", func(ctx context.Context) (int, error) {
		land := func() bool { return a.store.apply(value, pawl.TryToken(ctx)) }
		if a.store.lateLand == nil {
			a.store.lateLand = land
			<-ctx.Done()
			return 0, ctx.Err()
		}
		if !land() {
			return 0, pawl.Final(fmt.Errorf("the store has rejected %d", value))
		}
		return value, nil
	}, pawl.Backoff{Timeout: 50 * time.Millisecond, First: time.Millisecond})
}

// TestLateWriteIsRejected: a write outlasts the timeout of its attempt, and lands after three increments. The code of
// that attempt even asks for its token only then.
func TestLateWriteIsRejected(t *testing.T) {
	t.Parallel()
	store := &fencedStore{}
	_, ctx := open(t, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *accumulator { return &accumulator{store} })
	})
	for want := range 3 {
		if got, err := pawl.Call(ctx, pawl.Actor[*accumulator]("a"), (*accumulator).Incr, pawl.None{}); err != nil || got != want+1 {
			t.Fatalf("increment %d returns %d, %v", want+1, got, err)
		}
	}
	if store.lateLand() || store.value != 3 {
		t.Errorf("the store has accepted the late write, and holds %d", store.value)
	}
}
