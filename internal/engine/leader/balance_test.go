package leader_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// Work takes some time, and returns the number of its attempt.
func (*Wallet) Work(ctx context.Context, d time.Duration) (int, error) {
	time.Sleep(d)
	return pawl.Attempt(ctx), nil
}

// No process could claim the shard, and without a leader the sessions of all workers would end.
func TestNoShardIsHandedOverWhileItsLogIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		a, b := s.start("a", leader.Yes), s.start("b", leader.Yes)
		defer a.Close()
		defer b.Close()
		cut := func(off bool) {
			for _, sys := range s.systems {
				sys.cut("a", off)
				sys.cut("b", off)
			}
		}
		var calls sync.WaitGroup
		for i := range 16 {
			calls.Go(func() {
				if n, err := pawl.Call(b.ctx, wallet(groupIn(i%2, 2, i)), (*Wallet).Work, 35*time.Second); n != 1 || err != nil {
					t.Errorf("call %d ends in attempt %d: %v", i, n, err)
				}
			})
		}
		time.Sleep(time.Second) // b is a standby, and a has not yet handed a shard over
		cut(true)
		time.Sleep(30 * time.Second)
		cut(false)
		calls.Wait()
		time.Sleep(10 * time.Second)
		kept := slices.DeleteFunc(b.shards.Leaders(t.Context()), func(k engine.Leader) bool { return k.Role != engine.RoleLeader })
		if len(kept) != 1 {
			t.Errorf("after the outage the second process keeps %+v", kept)
		}
	})
}
