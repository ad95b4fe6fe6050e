package leader_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

var farms = flag.Int("farms", 4, "how many seeds TestTroubleStaysInItsShard runs")

var allShards = []int{0, 1, 2, 3}

// TestTroubleStaysInItsShard judges progress under random deployments and outages. While a server is away, work that does not need its
// shards ends. Neither event cuts off an action in a process that lives.
//
//	go test ./internal/engine/leader -run TestTroubleStaysInItsShard -farms 200
func TestTroubleStaysInItsShard(t *testing.T) {
	n := *farms
	if testing.Short() {
		n /= 2
	}
	for seed := range n {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, r := newFarm(t), rand.New(rand.NewPCG(uint64(seed), 0xfa53))
				f.start(leader.Yes)
				client := f.start(leader.No)
				f.trade(client, r)
				f.deploy(client, 1+r.IntN(2))
				f.trade(client, r)
				f.outage(client, seed%2, r)
				f.trade(client, r)
			})
		})
	}
}

// trade sends tells between random shards, and checks that they arrive.
func (f *farm) trade(client *node, r *rand.Rand) {
	for range 6 {
		to := []string{groupIn(r.IntN(farmShards), farmShards, 1), groupIn(r.IntN(farmShards), farmShards, 2)}
		had := client.coins(f.t, to[0])
		if _, err := pawl.Call(client.ctx, wallet(groupIn(r.IntN(farmShards), farmShards, 0)), (*Wallet).Give, to); err != nil || client.coins(f.t, to[0]) != had+1 {
			f.t.Fatalf("a tell to %s has not arrived: %v", to[0], err)
		}
	}
	time.Sleep(2 * time.Second) // the shards record which messages have arrived
}

// deploy starts further workers, which take shards over while charges run.
func (f *farm) deploy(client *node, workers int) {
	defer f.charge(client, allShards, 12*time.Second)()
	time.Sleep(time.Second)
	for range workers {
		f.start(leader.Yes)
	}
}

// outage takes a server away for longer than a session lasts without a leader. The leader of a random shard may die.
func (f *farm) outage(client *node, server int, r *rand.Rand) {
	healthy := slices.DeleteFunc(slices.Clone(allShards), func(shard int) bool { return serverOf(shard) == server })
	f.setDown(server, true)
	time.Sleep(time.Duration(r.IntN(3000)) * time.Millisecond)
	if victim := []int{2 * server, 2*server + 1, healthy[0], -1}[r.IntN(4)]; victim >= 0 {
		for _, n := range f.nodes {
			if !n.dead.Load() && n.shards.Keeps(victim) {
				n.kill()
			}
		}
	}
	f.answers(client, healthy, "at the beginning of an outage")
	charged := f.charge(client, healthy, 32*time.Second)
	time.Sleep(18 * time.Second)
	f.answers(client, healthy, "during an outage")
	newcomer := f.start(leader.Yes)
	f.answers(newcomer, healthy, "to a process that has started during an outage")

	ctx, cancel := context.WithTimeout(newcomer.ctx, 20*time.Second)
	defer cancel()
	time.AfterFunc(time.Second, func() { f.setDown(server, false) })
	if _, err := pawl.Call(ctx, wallet(groupIn(2*server, farmShards, 0)), (*Wallet).Add, 0); err != nil {
		f.t.Errorf("a call that has waited for its shard ends with %v", err)
	}
	f.answers(client, allShards, "after an outage")
	charged()
}
