package leader_test

import (
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
)

// useKeys gives the next processes a file with a key for each digit, and returns a function that changes the file.
func (s *estate) useKeys(digits string) (change func(digits string)) {
	var file atomic.Value
	change = func(digits string) {
		text := ""
		for _, digit := range digits {
			text += strings.Repeat(string(digit), 64) + "\n"
		}
		file.Store(text)
	}
	change(digits)
	s.keys = func() *encryption.Keys {
		return encryption.From("the file", func() (string, error) { return file.Load().(string), nil })
	}
	return change
}

// addsUp adds a coin to a wallet of each shard.
func (s *estate) addsUp(w worker, want int) {
	s.t.Helper()
	for shard := range s.systems {
		if got, err := pawl.Call(w.ctx, wallet(groupIn(shard, len(s.systems), 0)), (*Wallet).Add, 1); got != want {
			s.t.Fatalf("the wallet of shard %d has %d coins, want %d: %v", shard, got, want, err)
		}
	}
}

func (s *estate) refuses(advice string) {
	s.t.Helper()
	w, err := s.tryStart("refused", leader.Yes, len(s.systems))
	if err == nil {
		w.Close()
	}
	if err == nil || !strings.Contains(err.Error(), advice) {
		s.t.Errorf("a process starts with %v, want an error with %q", err, advice)
	}
}

func withOneAndThreeLogs(t *testing.T, test func(s *estate)) {
	for _, shards := range []int{1, 3} {
		t.Run(fmt.Sprint(shards, " logs"), func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(newEstate(t, shards)) }) })
	}
}

// A process whose key comes from a variable has the old key until it is restarted.
func TestAProcessWithTheOldKeyTakesOverAndKeepsTheRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newEstate(t, 1)
		change := s.useKeys("1")
		first := s.start("first", leader.Yes)
		s.useKeys("1")
		stale := s.start("stale", leader.Yes)
		s.addsUp(stale, 1)
		change("21")
		time.Sleep(2 * time.Second)
		first.Close()
		s.addsUp(stale, 2)
		time.Sleep(time.Minute) // until the frames with the old wrapping are not among the newest
		stale.Close()

		s.refuses("a different key")
		s.useKeys("2")
		last := s.start("last", leader.Yes)
		defer last.Close()
		s.addsUp(last, 3)
	})
}

// The log then has the only wrapping that fits.
func TestTheShelfFallsBackBehindARotation(t *testing.T) {
	for _, isEmptied := range []bool{false, true} {
		withOneAndThreeLogs(t, func(s *estate) {
			s.parameters = url.Values{"checkpoint_every": {"1s"}}
			change := s.useKeys("1")
			first := s.start("first", leader.Yes)
			s.addsUp(first, 1)
			time.Sleep(2 * time.Second)
			var earlier []*memshelf.Disk
			for _, sys := range s.systems {
				if earlier = append(earlier, sys.shelf.Clone()); isEmptied {
					earlier[len(earlier)-1] = memshelf.NewDisk()
				}
			}
			change("21")
			time.Sleep(2 * time.Second)
			change("2")
			s.addsUp(first, 2)
			first.Close()
			for shard, sys := range s.systems {
				sys.shelf = earlier[shard]
			}
			second := s.start("second", leader.Yes)
			defer second.Close()
			s.addsUp(second, 3)
		})
	}
}

func TestProcessesWithoutTheKeyDisturbNobody(t *testing.T) {
	withOneAndThreeLogs(t, func(s *estate) {
		change := s.useKeys("1")
		first := s.start("first", leader.Yes)
		defer first.Close()
		s.addsUp(first, 1)
		change("2") // the operator has replaced the key, and has not kept the old one
		time.Sleep(2 * time.Second)
		s.refuses("a different key")
		s.keys = nil
		s.refuses(encryption.Variable)
		s.addsUp(first, 2)
		s.useKeys("1")
		second := s.start("second", leader.No)
		defer second.Close()
		s.addsUp(second, 3)
	})
}
