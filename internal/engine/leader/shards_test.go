package leader_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// estate is the logs of an application with shards, and a network, in virtual time.
type estate struct {
	t       testing.TB
	systems []*system
	net     *memnet.Network
	wrap    func(leader.System) leader.System // may be nil
	log     *slog.Logger

	parameters url.Values              // of the engine
	keys       func() *encryption.Keys // for one more process; may be nil
}

func emptySystem() *system {
	return &system{disk: memtape.NewDisk(), shelf: memshelf.NewDisk(), tapes: map[string][]*memtape.Tape{}}
}

func newEstate(t testing.TB, shards int) *estate {
	s := &estate{t: t, net: memnet.New(func() time.Duration { return time.Millisecond }), log: slog.New(slog.DiscardHandler)}
	for range shards {
		s.systems = append(s.systems, emptySystem())
	}
	t.Cleanup(func() { time.Sleep(time.Second) }) // for the last packets
	return s
}

// worker is a process of an estate.
type worker struct {
	*pawl.App
	ctx    context.Context
	shards *leader.Shards // nil with one log
}

func (s *estate) open(ctx context.Context, name string, role leader.Role, count int, o engine.Options) (engine.Engine, error) {
	cfg := leader.Config{Role: role, Network: s.net.Host(), Engine: s.parameters}
	if s.keys != nil {
		cfg.Keys = s.keys()
	}
	cfg.Log.CycleBytes, _ = local.CheckShared(s.parameters, o)
	locate := func(_ context.Context, o engine.Options) (leader.System, leader.Config, error) {
		var sys leader.System = process{s.systems[o.Shard.Index], name}
		if s.wrap != nil {
			sys = s.wrap(sys)
		}
		return sys, cfg, nil
	}
	if count == 1 {
		sys, _, _ := locate(ctx, o)
		return leader.Open(ctx, sys, cfg, o)
	}
	return leader.OpenShards(ctx, count, o, locate)
}

func (s *estate) tryStart(name string, role leader.Role, count int) (w worker, err error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 10*time.Second)
	defer cancel()
	open := func(o engine.Options) (engine.Engine, error) {
		e, err := s.open(ctx, name, role, count, o)
		w.shards, _ = e.(*leader.Shards)
		return e, err
	}
	if w.App, err = pawl.Open(context.WithValue(ctx, openKey{}, open), "early:", pawl.Config{App: "test", Component: name, Logger: s.log}); err != nil {
		return w, err
	}
	pawl.Register[Wallet](w.App)
	pawl.RegisterWorkflow(w.App, shipment, ship)
	pawl.RegisterWorkflow(w.App, purchase, buy)
	pawl.RegisterWorkflow(w.App, delivery, func(_ context.Context, goods []byte) ([]byte, error) { return goods, nil })
	if err = w.Start(ctx); err != nil {
		return w, errors.Join(err, w.Close())
	}
	w.ctx = w.Context(s.t.Context())
	return w, nil
}

func (s *estate) start(name string, role leader.Role) worker {
	w, err := s.tryStart(name, role, len(s.systems))
	if err != nil {
		s.t.Fatal(err)
	}
	return w
}

// groupIn returns the nth group of a shard.
func groupIn(shard, among, nth int) string {
	for i := 0; ; i++ {
		if g := fmt.Sprint("tenant", i); (engine.Actor{ID: g}).Shard(among) == shard {
			if nth--; nth < 0 {
				return g
			}
		}
	}
}

type Wallet struct{ coins pawl.Value[int] }

func wallet(id string) pawl.Ref[*Wallet] { return pawl.Actor[*Wallet](id) }

func (w *Wallet) Add(ctx context.Context, n int) (int, error) {
	return w.coins.Update(ctx, func(had int) int { return had + n }), nil
}

// Give moves a coin to each of some wallets.
func (w *Wallet) Give(ctx context.Context, to []string) (left int, err error) {
	for _, id := range to {
		err = errors.Join(err, pawl.Tell(ctx, wallet(id), (*Wallet).Add, 1))
	}
	left, _ = w.Add(ctx, -len(to))
	return left, err
}

type errand struct {
	Do, To string
	N      int
}

// Run does something to another actor.
func (*Wallet) Run(ctx context.Context, e errand) (n int, err error) {
	switch to := wallet(e.To); e.Do {
	case "call":
		return pawl.Call(ctx, to, (*Wallet).Add, 1)
	case "tail":
		return pawl.TailCall(ctx, to, (*Wallet).Add, 1)
	case "undo":
		return pawl.Act(ctx, "pay", func(context.Context) (int, error) { return 1, nil }, pawl.Undo(to, (*Wallet).Add, 1))
	case "key":
		return 0, pawl.Tell(ctx, to, (*Wallet).Add, e.N, pawl.Key("k"))
	case "once":
		// As the SDKs of other languages start a request: it leaves before the method ends.
		coin := dispatch.Call{To: engine.Actor{Type: "Wallet", ID: e.To}, Method: "Add", Payload: []byte("1"), Once: "coin", AtOnce: true}
		if _, err = dispatch.From(ctx).Tell(ctx, coin); err == nil && pawl.Attempt(ctx) < 3 {
			err = pawl.Retry(errors.New("again"))
		}
		return 0, err
	case "remind":
		return 0, pawl.Schedule(ctx, to, "later", (*Wallet).Add, 1, pawl.After(time.Second))
	case "slowly":
		time.Sleep(time.Second)
		return 0, pawl.Tell(ctx, to, (*Wallet).Add, 1)
	case "nothing":
		return 0, nil
	case "offer":
		return 0, pawl.Offer(ctx, shipment.Ref(e.To), "packed", e.N)
	}
	_, err = shipment.Cancel(ctx, e.To, "not wanted")
	return 0, err
}

var (
	shipment = pawl.Workflow[int, int]("shipment")
	purchase = pawl.Workflow[errand, int]("purchase")
)

func ship(ctx context.Context, _ int) (int, error) { return pawl.Receive[int](ctx, "packed") }

func buy(ctx context.Context, e errand) (int, error) {
	if e.Do == "order" {
		return pawl.Call(ctx, wallet(e.To), (*Wallet).Add, e.N)
	}
	if e.Do == "call" {
		n, _ := pawl.Call(ctx, wallet(e.To), (*Wallet).Add, 1) // not even code that ignores the error continues
		return n, nil
	}
	started := shipment.Start(ctx, e.To, 0)
	if _, err := pawl.Receive[int](ctx, "ask"); err != nil {
		return 0, err
	}
	return started.Wait(ctx)
}

func (w worker) coins(t testing.TB, id string) int {
	t.Helper()
	n, err := pawl.Call(w.ctx, wallet(id), (*Wallet).Add, 0)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (w worker) run(t testing.TB, from string, e errand) {
	t.Helper()
	if _, err := pawl.Call(w.ctx, wallet(from), (*Wallet).Run, e); err != nil {
		t.Fatalf("%+v: %v", e, err)
	}
}

// records returns the newest record of each shard, once the couriers have nothing left to record.
func (w worker) records(t testing.TB) (last []engine.Position) {
	s, err := w.shards.Join(t.Context(), engine.Worker{Name: "counter"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Leave(t.Context())
	time.Sleep(3 * time.Second)
	for _, shard := range s.(engine.Sharded).Shards() {
		st, err := shard.Operator().Stats(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		last = append(last, st.Last)
	}
	return last
}

// recordsOf returns the number of records that some work causes in each shard.
func (w worker) recordsOf(t testing.TB, work func()) (added []int) {
	before := w.records(t)
	work()
	for i, last := range w.records(t) {
		added = append(added, int(last-before[i])-2) // the counter has left, and has joined again
	}
	return added
}

func TestRecordsOfShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newEstate(t, 3).start("a", leader.Yes)
		defer w.Close()
		own, other := groupIn(1, 3, 0), groupIn(2, 3, 0)
		give := func(to string) func() {
			return func() {
				if _, err := pawl.Call(w.ctx, wallet(own), (*Wallet).Give, []string{to}); err != nil {
					t.Fatal(err)
				}
			}
		}
		if got := w.recordsOf(t, func() { w.run(t, own, errand{Do: "call", To: own + ":2"}) }); !slices.Equal(got, []int{0, 4, 0}) {
			t.Errorf("a nested call within a group causes %v records", got)
		}
		if got := w.recordsOf(t, give(own+":2")); !slices.Equal(got, []int{0, 3, 0}) {
			t.Errorf("a call with a tell within its group causes %v records", got)
		}
		if got := w.recordsOf(t, give(other)); !slices.Equal(got, []int{0, 3, 2}) {
			t.Errorf("a call with a tell to another shard causes %v records, want two more than within its group", got)
		}
	})
}

func TestEachMessageCrosses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newEstate(t, 3).start("a", leader.Yes)
		defer w.Close()
		from, to := groupIn(0, 3, 0), groupIn(2, 3, 0)
		for _, do := range []string{"once", "key", "remind"} {
			w.run(t, from, errand{Do: do, To: to + ":" + do, N: 1})
			if time.Sleep(2 * time.Second); w.coins(t, to+":"+do) != 1 {
				t.Errorf("%s: the wallet has %d coins, want 1", do, w.coins(t, to+":"+do))
			}
		}

		w.run(t, from, errand{Do: "key", To: to + ":key", N: 1})
		w.run(t, from, errand{Do: "key", To: to + ":key", N: 7})
		var reports []string
		for in, err := range w.Admin().Invocations(w.ctx, pawl.Query{Status: pawl.StatusParked}) {
			reports = append(reports, fmt.Sprint(in, err))
		}
		if n := w.coins(t, to+":key"); n != 1 || len(reports) != 1 || !strings.Contains(reports[0], "key was already used for a different") {
			t.Errorf("after a key is used again, and then for another argument, there are %d coins and the reports %q", n, reports)
		}

		packed, canceled := shipment.Start(w.ctx, to+":1", 0), shipment.Start(w.ctx, to+":2", 0)
		w.run(t, from, errand{Do: "offer", To: to + ":1", N: 5})
		w.run(t, from, errand{Do: "cancel", To: to + ":2"})
		if n, err := packed.Wait(w.ctx); n != 5 || err != nil {
			t.Errorf("the run with an offer returns %d, %v", n, err)
		}
		if _, err := canceled.Wait(w.ctx); !errors.Is(err, pawl.ErrCanceled) {
			t.Errorf("the canceled run returns %v", err)
		}

		topic := pawl.Topic[int](groupIn(1, 3, 0))
		err := errors.Join(pawl.Subscribe(w.ctx, topic, wallet(to+":topic"), (*Wallet).Add), pawl.Publish(w.ctx, topic, 3))
		if time.Sleep(time.Second); err != nil || w.coins(t, to+":topic") != 3 {
			t.Errorf("the subscriber has %d coins, want 3 (%v)", w.coins(t, to+":topic"), err)
		}
	})
}

// The rule holds for two groups of one shard too, and with PAWL_SHARDS=1 on one log.
func TestATreeStaysInItsGroup(t *testing.T) {
	for shards, variable := range map[int]string{1: "1", 2: ""} {
		t.Setenv("PAWL_SHARDS", variable)
		synctest.Test(t, func(t *testing.T) {
			w := newEstate(t, shards).start("a", leader.Yes)
			defer w.Close()
			from, to := groupIn(0, shards, 0), groupIn(0, shards, 1)
			for _, do := range []string{"call", "tail", "undo"} {
				w.run(t, from, errand{Do: do, To: from + ":2"})
				_, err := pawl.Call(w.ctx, wallet(from), (*Wallet).Run, errand{Do: do, To: to})
				if !errors.Is(err, pawl.ErrOtherGroup) || !strings.Contains(err.Error(), from+":"+to) || w.coins(t, to) != 0 {
					t.Errorf("%s to another group: %v", do, err)
				}
			}
			if _, err := purchase.Start(w.ctx, from, errand{Do: "call", To: to}).Wait(w.ctx); !errors.Is(err, pawl.ErrParked) || !errors.Is(err, pawl.ErrOtherGroup) {
				t.Errorf("a run that calls another group: %v", err)
			}
		})
	}
}

func TestShardsSpreadOverTheProcesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 4)
		workers := []worker{s.start("a", leader.Yes)}
		ctx, stop := context.WithCancel(workers[0].ctx)
		var calls sync.WaitGroup
		for shard := range 4 {
			calls.Go(func() {
				for want := 1; ctx.Err() == nil; want++ {
					if n, err := pawl.Call(workers[0].ctx, wallet(groupIn(shard, 4, 0)), (*Wallet).Add, 1); n != want || err != nil {
						t.Errorf("call %d returns %d, %v", want, n, err)
						return
					}
					time.Sleep(200 * time.Millisecond)
				}
			})
		}
		all := append(workers, s.start("b", leader.Yes), s.start("c", leader.Yes), s.start("d", leader.Yes))
		time.Sleep(15 * time.Second)
		stop()
		calls.Wait()
		for i, w := range all {
			kept := slices.DeleteFunc(w.shards.Leaders(t.Context()), func(k engine.Leader) bool { return k.Role != engine.RoleLeader })
			if len(kept) != 1 {
				t.Errorf("process %d keeps %+v", i, kept)
			}
			defer w.Close()
		}
	})
}
