package leader_test

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
)

type entries = [][]byte

func (s *estate) export(w worker) (all entries) {
	err := w.shards.Export(s.t.Context(), func(record []byte) error {
		all = append(all, slices.Clone(record))
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return all
}

func (s *estate) restore(all entries) {
	e, err := s.open(s.t.Context(), "restore", leader.Yes, len(s.systems), engine.Options{App: "test", Logger: s.log})
	if err == nil {
		err = errors.Join(e.(engine.Archive).Import(s.t.Context(), func(yield func([]byte, error) bool) {
			for i := 0; i < len(all) && yield(all[i], nil); i++ {
			}
		}), e.Close())
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// Coins move between three shards while backups are made. Each backup has all of them, and no others.
func TestABackupOfShardsHasOneMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 3)
		w := s.start("a", leader.Yes)
		ids := []string{groupIn(0, 3, 0), groupIn(1, 3, 0), groupIn(2, 3, 0)}
		ctx, stop := context.WithCancel(w.ctx)
		var givers sync.WaitGroup
		for i := range 6 {
			givers.Go(func() {
				for time.Sleep(time.Duration(i) * 300 * time.Microsecond); ctx.Err() == nil; {
					if _, err := pawl.Call(w.ctx, wallet(ids[i%3]), (*Wallet).Give, ids); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		var copies []entries
		for range 3 {
			time.Sleep(15 * time.Millisecond)
			copies = append(copies, s.export(w))
		}
		stop()
		givers.Wait()
		w.Close()
		for i, c := range copies {
			next := newEstate(t, 3<<(i%2))
			next.restore(c)
			w := next.start("a", leader.Yes)
			time.Sleep(time.Second)
			if sum := w.coins(t, ids[0]) + w.coins(t, ids[1]) + w.coins(t, ids[2]); sum != 0 {
				t.Errorf("backup %d has %d coins more than the wallets had", i, sum)
			}
			w.Close()
		}
	})
}

func TestShardsRefuseOtherData(t *testing.T) {
	for name, c := range map[string]struct {
		shards int
		change func(s *estate, older []*system)
		says   string
	}{
		"without the parameter": {1, func(*estate, []*system) {}, "add shards=3"},
		"with another number":   {2, func(*estate, []*system) {}, "add shards=3"},
		"places exchanged":      {3, func(s *estate, _ []*system) { s.systems[1], s.systems[2] = s.systems[2], s.systems[1] }, "has the data of shard"},
		"empty shard 0":         {3, func(s *estate, _ []*system) { s.systems[0] = emptySystem() }, "shard 0: the other shards know this shard"},
		"empty shard 2":         {3, func(s *estate, _ []*system) { s.systems[2] = emptySystem() }, "Check the parameter host.2"},
		"older sender":          {3, func(s *estate, older []*system) { s.systems[1] = older[1] }, "shard 1 has lost its end"},
		"older receiver":        {3, func(s *estate, older []*system) { s.systems[2] = older[2] }, "shard 2 has lost its end"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newEstate(t, 3)
				var older []*system
				for range 2 {
					older = nil
					for _, sys := range s.systems {
						older = append(older, &system{disk: sys.disk.Clone(), shelf: sys.shelf.Clone(), tapes: emptySystem().tapes})
					}
					w := s.start("a", leader.Yes)
					if _, err := pawl.Call(w.ctx, wallet(groupIn(1, 3, 0)), (*Wallet).Give, []string{groupIn(2, 3, 0)}); err != nil {
						t.Fatal(err)
					}
					time.Sleep(2 * time.Second)
					w.Close()
				}
				right := slices.Clone(s.systems)
				c.change(s, older)
				w, err := s.tryStart("b", leader.Yes, c.shards)
				if err == nil { // it has joined before the leaders have compared their numbers
					ctx, cancel := context.WithTimeout(w.ctx, 3*time.Second)
					if n, err := pawl.Call(ctx, wallet(groupIn(1, 3, 0)), (*Wallet).Add, 0); err == nil {
						t.Errorf("a call returns %d", n)
					}
					cancel()
					_, err = s.tryStart("c", leader.No, c.shards)
					w.Close()
				}
				if err == nil || !strings.Contains(err.Error(), c.says) {
					t.Errorf("the start returns %v, want %q", err, c.says)
				}
				s.systems = right
				w = s.start("d", leader.Yes)
				defer w.Close()
				if n := w.coins(t, groupIn(2, 3, 0)); n != 2 {
					t.Errorf("with the right data the wallet has %d coins, want 2", n)
				}
			})
		})
	}
}

// A worker whose URL leads to an empty place ends before it writes there, and the application does not notice.
func TestAWorkerWithAWrongPlaceCreatesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		shard int
		place func(right *system) *system
		says  string
	}{
		"shard 0":   {0, func(*system) *system { return emptySystem() }, "Check the host of the URL"},
		"shard 2":   {2, func(*system) *system { return emptySystem() }, "Check the parameter host.2"},
		"its state": {2, func(right *system) *system { s := emptySystem(); s.disk = right.disk; return s }, "the location of its state is empty"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newEstate(t, 3)
				w := s.start("a", leader.Yes)
				defer w.Close()
				mistaken := *s
				mistaken.systems = slices.Clone(s.systems)
				mistaken.systems[c.shard] = c.place(s.systems[c.shard])
				b, err := mistaken.tryStart("b", leader.Yes, 3)
				if err == nil {
					b.Close()
				}
				if err == nil || !strings.Contains(err.Error(), c.says) {
					t.Errorf("the start returns %v, want %q", err, c.says)
				}
				if files, _ := mistaken.systems[c.shard].shelf.Open().Files(t.Context()); len(files) > 0 {
					t.Errorf("the worker has created %d files", len(files))
				}
				w.coins(t, groupIn(c.shard, 3, 0))
			})
		})
	}
}

// A run asks for the result of a run in another shard after that run's Keep.
func TestAStarterInAnotherShardKeepsTheResult(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "0")
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		s.parameters = url.Values{"cycle": {"64KiB"}, "checkpoint": {"64KiB"}, "retain": {"0s"}, "history": {"0s"}}
		w := s.start("a", leader.Yes)
		buyer, shipped := groupIn(0, 2, 0), groupIn(1, 2, 0)
		purchase.Start(w.ctx, buyer, errand{To: shipped})
		if err := pawl.Offer(w.ctx, shipment.Ref(shipped), "packed", 5); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		for _, open := range []bool{true, false} {
			w.Close()
			time.Sleep(engine.DefaultKeep + 24*time.Hour)
			w = s.start("a", leader.Yes)
			for range 20 { // the journal lets go of the outcome
				w.run(t, shipped, errand{Do: "nothing", To: strings.Repeat("x", 20_000)})
				time.Sleep(200 * time.Millisecond)
			}
			if !open {
				break
			}
			bought := purchase.Attach(w.ctx, buyer)
			err := pawl.Offer(w.ctx, purchase.Ref(buyer), "ask", 0)
			if n, failed := bought.Wait(w.ctx); n != 5 || errors.Join(err, failed) != nil {
				t.Errorf("the starter gets %d, %v, %v", n, err, failed)
			}
		}
		defer w.Close()
		if _, err := shipment.Attach(w.ctx, shipped).Wait(w.ctx); !errors.Is(err, pawl.ErrNotFound) {
			t.Errorf("after the end of its starter the run is still there: %v", err)
		}
	})
}

// A leader ends between the commit of a step and the confirmation of its parcel. Its successor must not show the step either.
func TestANewLeaderWaitsForTheOtherShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		defer s.start("a", leader.Yes).Close()
		defer s.start("b", leader.Yes).Close()
		w := s.start("c", leader.No)
		defer w.Close()
		time.Sleep(time.Second)
		from, to := groupIn(0, 2, 0), groupIn(1, 2, 0)
		s.systems[1].cut("a", true)
		s.systems[1].cut("b", true)
		given := pawl.Go(w.ctx, wallet(from), (*Wallet).Give, []string{to})
		time.Sleep(100 * time.Millisecond)
		s.systems[0].cut("a", true)
		ctx, cancel := context.WithTimeout(w.ctx, 4*time.Second)
		defer cancel()
		if n, err := given.Wait(ctx); err == nil {
			t.Errorf("a call returns %d, and its tell has not arrived", n)
		}
		s.systems[1].cut("b", false)
		s.systems[1].cut("a", false)
		s.systems[0].cut("a", false)
		if n, err := given.Wait(w.ctx); n != -1 || err != nil || w.coins(t, to) != 1 {
			t.Errorf("the call returns %d, %v, and the other wallet has %d coins", n, err, w.coins(t, to))
		}
	})
}

func TestAParcelWaitsForItsCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 2)
		w := s.start("a", leader.Yes)
		defer w.Close()
		from, to := groupIn(0, 2, 0), groupIn(1, 2, 0)
		given := pawl.Go(w.ctx, wallet(from), (*Wallet).Run, errand{Do: "slowly", To: to})
		time.Sleep(900 * time.Millisecond)
		s.systems[0].cut("a", true)
		if time.Sleep(300 * time.Millisecond); w.coins(t, to) != 0 {
			t.Error("a tell has arrived, and its step is not committed")
		}
		s.systems[0].cut("a", false)
		if _, err := given.Wait(w.ctx); err != nil || w.coins(t, to) != 1 {
			t.Errorf("the call returns %v, and the other wallet has %d coins", err, w.coins(t, to))
		}
	})
}
