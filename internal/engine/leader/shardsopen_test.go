package leader_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

// A restore opens its engine with NoWait. A server that is only slow has not failed.
func TestSlowShardDoesNotFailAnOpeningWithNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		shards, err := leader.OpenShards(t.Context(), 2, engine.Options{App: "test", NoWait: true, Logger: s.log},
			func(_ context.Context, o engine.Options) (leader.System, leader.Config, error) {
				if o.Shard.Index == 1 {
					time.Sleep(20 * time.Second)
				}
				return process{s.systems[o.Shard.Index], "restore"}, leader.Config{Network: s.net.Host()}, nil
			})
		if err != nil {
			t.Fatal(err)
		}
		if err := shards.Close(); err != nil {
			t.Error(err)
		}
	})
}
