package leader_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// farm is an application with four shards on two servers, in virtual time. Its processes differ from each other, as those of a machine do.
type farm struct {
	t       *testing.T
	net     *memnet.Network
	systems []*system
	down    [2]atomic.Bool // by server
	log     *slog.Logger
	nodes   []*node // all that have started

	mu       sync.Mutex
	attempts map[string]int // counts the attempts of each charge
}

const farmShards = 4

func serverOf(shard int) int { return shard / 2 }

func newFarm(t *testing.T) *farm {
	var log strings.Builder
	f := &farm{t: t, net: memnet.New(func() time.Duration { return time.Millisecond }), attempts: map[string]int{}, log: slog.New(slog.NewTextHandler(&log, nil))}
	for range farmShards {
		f.systems = append(f.systems, emptySystem())
	}
	t.Cleanup(func() {
		for _, n := range f.nodes {
			n.kill()
		}
		for _, n := range f.nodes {
			n.Close()
		}
		if time.Sleep(time.Minute); t.Failed() { // for the last packets
			t.Log(log.String())
		}
	})
	return f
}

// node is a process of a farm.
type node struct {
	worker
	f    *farm
	host *memnet.Host
	dead atomic.Bool

	mu    sync.Mutex
	tapes [farmShards][]*memtape.Tape
}

// start starts a process. One that may keep the engine also hosts the actors.
func (f *farm) start(role leader.Role) *node {
	n := &node{f: f, host: f.net.Host()}
	name, number := fmt.Sprint("node", len(f.nodes)), uint64(len(f.nodes)+1)
	ctx, cancel := context.WithTimeout(f.t.Context(), 15*time.Second)
	defer cancel()
	open := func(o engine.Options) (_ engine.Engine, err error) {
		o.Process = number
		n.shards, err = leader.OpenShards(ctx, farmShards, o, func(_ context.Context, o engine.Options) (leader.System, leader.Config, error) {
			if n.isCutOff(o.Shard.Index) {
				return nil, leader.Config{}, tape.ErrAway
			}
			return access{n, o.Shard.Index}, leader.Config{Role: role, Network: n.host}, nil
		})
		return n.shards, err
	}
	var err error
	if n.App, err = pawl.Open(context.WithValue(ctx, openKey{}, open), "early:", pawl.Config{App: "test", Component: name, Logger: f.log.With("process", name)}); err != nil {
		f.t.Fatalf("%s does not open the engine: %v", name, err)
	}
	if f.nodes = append(f.nodes, n); role != leader.No {
		pawl.Register[Wallet](n.App)
		pawl.RegisterFunc(n.App, func(id string) *Card { return &Card{f, id} }, pawl.Limited((*Card).Check, pawl.Limit{Name: "bank", AtOnce: 2}))
	}
	if err := n.Start(ctx); err != nil {
		f.t.Fatalf("%s does not join: %v", name, err)
	}
	n.ctx = n.Context(f.t.Context())
	return n
}

// setDown lets a server go away, or come back.
func (f *farm) setDown(server int, down bool) {
	f.down[server].Store(down)
	for _, n := range f.nodes {
		n.rewire()
	}
}

func (n *node) kill() {
	n.dead.Store(true)
	n.rewire()
	n.host.Kill()
}

func (n *node) isCutOff(shard int) bool { return n.dead.Load() || n.f.down[serverOf(shard)].Load() }

func (n *node) rewire() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for shard, tapes := range n.tapes {
		for _, t := range tapes {
			t.Cut(n.isCutOff(shard))
		}
	}
}

// access is the leader.System of a node for one shard.
type access struct {
	*node
	shard int
}

func (a access) String() string { return fmt.Sprint("server ", serverOf(a.shard)) }

func (a access) Tape(context.Context) (tape.Tape, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	t := a.f.systems[a.shard].disk.Open()
	t.Cut(a.isCutOff(a.shard))
	a.tapes[a.shard] = append(a.tapes[a.shard], t)
	return t, nil
}

func (a access) Shelf(context.Context) (shelf.Shelf, error) {
	return farShelf{a.f.systems[a.shard].shelf.Open(), a}, nil
}

// farShelf is a shelf that is away with its server.
type farShelf struct {
	shelf.Shelf
	a access
}

func (s farShelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	if s.a.isCutOff(s.a.shard) {
		return nil, shelf.ErrAway
	}
	return s.Shelf.Take(ctx, tenure)
}

func (s farShelf) Files(ctx context.Context) ([]shelf.File, error) {
	if s.a.isCutOff(s.a.shard) {
		return nil, shelf.ErrAway
	}
	return s.Shelf.Files(ctx)
}

func (s farShelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if s.a.isCutOff(s.a.shard) {
		return nil, shelf.ErrAway
	}
	return s.Shelf.Read(ctx, id, off, n)
}

func (s farShelf) Write(ctx context.Context, changes []shelf.Change) error {
	if s.a.isCutOff(s.a.shard) {
		return shelf.ErrAway
	}
	return s.Shelf.Write(ctx, changes)
}

// Card is an actor whose charges take their time.
type Card struct {
	f  *farm
	id string
}

func (c *Card) Charge(ctx context.Context, takes time.Duration) (int, error) {
	return pawl.Act(ctx, "charge", func(ctx context.Context) (int, error) {
		c.f.mu.Lock()
		c.f.attempts[c.id]++
		c.f.mu.Unlock()
		select {
		case <-time.After(takes):
			return 1, nil
		case <-ctx.Done():
			return 0, errors.New("the charge was cut off")
		}
	})
}

// Check runs under a limit.
func (*Card) Check(context.Context, int) (int, error) { return 1, nil }

// charge begins two charges in each of some shards. The result waits for them, and fails the test unless each has had one attempt.
func (f *farm) charge(client *node, shards []int, takes time.Duration) (check func()) {
	charges := map[string]*pawl.Future[int]{}
	for _, shard := range shards {
		for nth := range 2 {
			id := fmt.Sprint(groupIn(shard, farmShards, nth), ":", time.Now().Unix())
			charges[id] = pawl.Go(client.ctx, pawl.Actor[*Card](id), (*Card).Charge, takes)
		}
	}
	return func() {
		ctx, cancel := context.WithTimeout(client.ctx, takes+15*time.Second)
		defer cancel()
		for id, charged := range charges {
			_, err := charged.Wait(ctx)
			f.mu.Lock()
			if err != nil || f.attempts[id] != 1 {
				f.t.Errorf("the charge of %s has had %d tries, and ends with %v", id, f.attempts[id], err)
			}
			f.mu.Unlock()
		}
	}
}

// answers fails the test unless a call in each of some shards ends within ten seconds.
func (f *farm) answers(client *node, shards []int, when string) {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(client.ctx, 10*time.Second)
	defer cancel()
	for _, shard := range shards {
		if _, err := pawl.Call(ctx, wallet(groupIn(shard, farmShards, 0)), (*Wallet).Add, 0); err != nil {
			f.t.Fatalf("shard %d does not answer %s: %v", shard, when, err)
		}
	}
}
