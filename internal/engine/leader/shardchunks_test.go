package leader_test

import (
	"bytes"
	"context"
	"math/rand/v2"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

type parcelOfGoods struct {
	To    string
	Goods []byte
}

// Forward sends the goods to a run in another group.
func (*Wallet) Forward(ctx context.Context, p parcelOfGoods) (pawl.None, error) {
	return pawl.None{}, delivery.Start(ctx, p.To, p.Goods, pawl.After(3*time.Minute)).Err()
}

var delivery = pawl.Workflow[[]byte, []byte]("delivery")

// The sender's shard deletes its chunks before the run begins.
func TestALargeValueCrossesToAnotherShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		s.systems[1].shelf.IsAsSafeAsLog = true
		s.parameters = url.Values{"retain": {"1s"}}
		w := s.start("a", leader.Yes)
		defer w.Close()
		goods, to := make([]byte, 5*large.ChunkBytes), groupIn(1, 2, 0)
		_, _ = rand.NewChaCha8([32]byte{}).Read(goods)
		if _, err := pawl.Call(w.ctx, wallet(groupIn(0, 2, 0)), (*Wallet).Forward, parcelOfGoods{to, goods}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if got, err := delivery.Attach(w.ctx, to).Wait(w.ctx); err != nil || !bytes.Equal(got, goods) {
			t.Errorf("%d bytes arrive: %v", len(got), err)
		}
	})
}
