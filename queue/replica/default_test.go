package replica_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/memfs"
	"github.com/pawl-go/pawl/queue/replica"
)

// onlyAcknowledge removes the settings of the tests that decide when an append returns.
func onlyAcknowledge(cfg *replica.Config) {
	q := &cfg.Queues[0]
	q.Replica = replica.Settings{Hosts: q.Replica.Hosts, Master: 1, Acknowledge: true}
	q.Queue = queue.Config{CycleBytes: q.Queue.CycleBytes}
}

func TestByDefaultAnAppendWaitsForAMajority(t *testing.T) {
	c := newCluster(t, 4, onlyAcknowledge)
	c.openAll()
	c.awaitSource(1)
	c.awaitAll(c.append(1, "all"))
	c.close(4)
	c.append(1, "three of four")
	c.close(3)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	i, err := c.queue(1).Append(ctx, []byte("two of four"))
	if _, ok := errors.AsType[*replica.UncertainError](err); !ok {
		t.Fatalf("an append that half of the hosts lack has returned %v, %v", i, err)
	}
	c.await(2, "has the entry", func(s replica.Stats) bool { return s.Last >= i })
	if counted := c.queue(1).Counted(); counted >= i {
		t.Fatalf("entry %s counts on two of four hosts", counted)
	}
}

func TestByDefaultAPowerCutOfAllHostsLosesNoAppend(t *testing.T) {
	for _, acknowledge := range []bool{true, false} {
		t.Run(fmt.Sprint("acknowledge=", acknowledge), func(t *testing.T) {
			seed := rand.Uint64()
			t.Logf("seed %d", seed)
			r := rand.New(rand.NewPCG(seed, 4))
			disks := map[replica.HostID]*memfs.FS{1: memfs.New(), 2: memfs.New(), 3: memfs.New()}
			boot := "first"
			c := newCluster(t, 3, func(cfg *replica.Config) {
				fast(cfg)
				onlyAcknowledge(cfg)
				cfg.Queues[0].Replica.Acknowledge, cfg.Queues[0].Queue.FS = acknowledge, disks[cfg.Self]
				now := boot
				cfg.BootID = func() string { return now }
			})
			c.openAll()
			c.awaitSource(1)
			want := 0
			for round := range 2 {
				for range 20 {
					c.append(1, large(want))
					want++
				}
				for id, disk := range disks {
					release := c.hosts[id].Hold()
					disks[id] = disk.Crash(r)
					release()
				}
				for id := range disks { // their later writes are discarded
					c.kill(id)
				}
				boot = fmt.Sprint("after ", round)
				c.openAll()
				if acknowledge { // each host may have lost entries that it has confirmed, so none promises
					if _, err := c.queue(1).TakeOver(c.ctx(), true); err != nil {
						t.Fatal(err)
					}
				}
				c.awaitSource(1)
			}
			if ms := c.same(c.append(1, "end")); len(ms) != want+1 {
				t.Fatalf("%d messages, want %d", len(ms), want+1)
			}
		})
	}
}
