package leader

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/sys/ports"
)

func TestOnlyThreeOfSixtyUseTheServers(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(60, Config{})
		opened, written, read := c.opened.Load(), c.written.Load(), c.read.Load()
		time.Sleep(3 * time.Second)
		opened, written, read = c.opened.Load()-opened, c.written.Load()-written, c.read.Load()-read
		if c.open.Load() != 2*3 || opened > 0 || (read+written/2)/written != 2 {
			t.Errorf("%d tapes and shelves are open, and %d were opened; %d bytes were written, and %d read", c.open.Load(), opened, written, read)
		}
		roles := map[engine.LeaderRole]int{}
		for _, w := range c.workers {
			roles[w.Leaders(t.Context())[0].Role]++
		}
		if roles[engine.RoleLeader] != 1 || roles[engine.RoleCandidate] != 59 {
			t.Errorf("the roles are %v", roles)
		}
	})
}

func TestStandbysThatAreCutOffAreDown(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(3, Config{})
		leader, _ := c.awaitLeader()
		standbys := slices.DeleteFunc(slices.Clone(c.workers), func(w *worker) bool { return w == leader })
		for _, w := range standbys {
			w.cutOff()
		}
		for range 20 {
			time.Sleep(1700 * time.Millisecond)
			for _, w := range standbys {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				if k := w.Leaders(ctx); len(k) != 1 || k[0].Role != engine.RoleDown {
					t.Errorf("a standby reports %+v", k)
				}
				cancel()
			}
		}
	})
}

// A take-over opens a tape and a shelf for each process that is replaced, and for no other.
func TestWorkersFindTheNextLeader(t *testing.T) {
	const ms = time.Millisecond
	for name, day := range map[string]struct {
		how     func(*worker)
		victims int // the leader, and then the standbys
		within  time.Duration
	}{
		"keeper leaves":     {func(w *worker) { w.Close() }, 1, 170 * ms},
		"keeper killed":     {(*worker).kill, 1, 1170 * ms},
		"keeper hangs":      {(*worker).hang, 1, 1170 * ms},
		"keeper cut off":    {(*worker).cutOff, 1, 1170 * ms},
		"all three killed":  {(*worker).kill, 3, 1600 * ms},
		"all three hang":    {(*worker).hang, 3, 2300 * ms},
		"all three cut off": {(*worker).cutOff, 3, 2300 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			inCrowd(t, func(t *testing.T, c *crowd) {
				c.start(1, Config{})
				c.start(3, Config{Role: No})
				c.start(9, Config{})
				before := c.opened.Load()
				c.fail(c.readers()[:day.victims], day.how)
				_, took := c.awaitLeader()
				time.Sleep(2 * time.Second)
				opened := int(c.opened.Load() - before)
				if took > day.within || len(c.readers()) != 3 || opened > 2*day.victims {
					t.Errorf("a keeper after %v, with %d readers; %d tapes and shelves were opened", took, len(c.readers()), opened)
				}
			})
		})
	}
}

// The newcomer claims at once, and no standby can tell the workers.
func TestLeaderLeavesWithoutStandbys(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		c.start(5, Config{})
		c.fail(c.readers()[1:], (*worker).kill)
		c.fail(c.workers[:1], func(w *worker) { w.Close() })
		c.join(1, Config{})
		c.awaitLeader()
	})
}

// Other processes, also those of released builds, look for these two files under their full names.
func TestShelfHasTheAddressAndTheMarkOfTheLeader(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		if err := c.workers[0].Close(); err != nil { // a leader that resigns makes a checkpoint
			t.Fatal(err)
		}
		files, err := c.state.Open().Files(t.Context())
		for _, name := range []string{"/home", "/mark"} {
			if !slices.ContainsFunc(files, func(f shelf.File) bool { return f.Name == name && f.Size > 0 }) {
				t.Errorf("the shelf lacks %s: files %v, error %v", name, files, err)
			}
		}
	})
}

// The workers know no living candidate, so only the shelf can lead them to the next leader. The shelf loses that leader's address at once.
func TestShelfLosesTheAddressOfTheLeader(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		c.start(2*duty.Standbys, Config{Role: No}) // these ranks visit the log soon
		c.start(1, Config{Role: No})
		member := c.workers[len(c.workers)-1]
		s, err := member.Join(t.Context(), engine.Worker{Name: "worker"}, idle{})
		if err != nil {
			t.Fatal(err)
		}
		old, _ := local.ReadHome(t.Context(), c.state.Open())
		c.fail(c.readers(), (*worker).kill)
		var losing sync.WaitGroup
		losing.Go(func() {
			for now := old; bytes.Equal(now, old); now, _ = local.ReadHome(t.Context(), c.state.Open()) {
				time.Sleep(250 * time.Microsecond)
			}
			for now := []byte(nil); !bytes.Equal(now, old); now, _ = local.ReadHome(t.Context(), c.state.Open()) {
				c.state.FallBack(1)
			}
		})
		c.start(1, Config{})
		losing.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := s.Operator().Ready(ctx); err != nil {
			t.Errorf("the worker has lost its session: %v", err)
		}
	})
}

// idle is the handler of a worker without actors, whose session outlives leaders.
type idle struct{ engine.Handler }

func (idle) List(take func([]engine.ListedActor, []engine.ListedWait)) { take(nil, nil) }

func TestPreferredNewcomerTakesOver(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		c.start(4, Config{})
		c.start(1, Config{Role: Prefer})
		c.fail(c.workers[:1], (*worker).kill)
		if k, _ := c.awaitLeader(); k.cfg.Role != Prefer {
			t.Error("another process has taken over")
		}
	})
}

func TestWorkersWaitForTheOnlyCandidate(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		c.start(10, Config{Role: No})
		c.fail(c.workers[:1], (*worker).kill)
		time.Sleep(12 * time.Second)
		c.join(1, Config{})
		c.awaitLeader()
		if time.Sleep(2 * time.Second); len(c.readers()) != 3 {
			t.Errorf("%d processes read the log", len(c.readers()))
		}
	})
}

// loseEnd starts five processes. The three that read the log die, and it loses its last second.
func (c *crowd) loseEnd() {
	c.start(1, Config{})
	c.start(4, Config{})
	time.Sleep(2 * time.Second)
	c.fail(c.readers(), (*worker).kill)
	c.log.Lose(4)
}

func TestWorkerNoticesALoss(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.loseEnd()
		time.Sleep(10 * time.Second)
		for _, w := range c.workers {
			if _, _, err := w.Dial(t.Context()); err == nil || !strings.Contains(err.Error(), "pawl accept-loss") {
				t.Errorf("the engine has not stopped: %v", err)
			}
		}
		for _, want := range []error{nil, ErrNoLoss} {
			if _, err := newEngine(c.memory, Config{}, engine.Options{}).acceptLoss(t.Context()); !errors.Is(err, want) {
				t.Fatalf("the acceptance gives %v, want %v", err, want)
			}
		}
		if k, _ := c.awaitLeader(); len(k.Leaders(t.Context())[0].Losses) != 1 {
			t.Errorf("the keeper reports %+v", k.Leaders(t.Context()))
		}
	})
}

// succeedUnknowing lets three new processes take over after a loss, before the workers that can notice it arrive.
func (c *crowd) succeedUnknowing(cfg Config) {
	c.loseEnd()
	witnesses := slices.Clone(c.workers)
	for _, w := range witnesses {
		w.cutOff()
	}
	c.start(3, cfg)
	time.Sleep(5 * time.Second)
	for _, w := range witnesses {
		w.cut.Store(false)
		w.wire.Load().Cut(false)
	}
	time.Sleep(10 * time.Second)
}

func TestLossBehindAnUnknowingLeaderIsRecordedOnce(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.succeedUnknowing(Config{Role: Prefer, AcceptLoss: true})
		k, _ := c.awaitLeader()
		if h, err := decodeHome(k.watched.Load().Leader().Home); len(h.Losses) != 1 {
			t.Errorf("the log has the losses %+v, %v", h.Losses, err)
		}
	})
}

func TestLossBehindAnUnknowingLeaderStopsTheEngine(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.succeedUnknowing(Config{Role: Prefer})
		for _, w := range c.workers {
			if _, _, err := w.Dial(t.Context()); err == nil || !strings.Contains(err.Error(), "in at least 1 frames: the engine stops") {
				t.Errorf("the engine has not stopped: %v", err)
			}
		}
		c.start(1, Config{AcceptLoss: true})
		if k, _ := c.awaitLeader(); len(k.Leaders(t.Context())[0].Losses) != 1 {
			t.Errorf("the keeper reports %+v", k.Leaders(t.Context()))
		}
	})
}

func TestBulletinsNeedTheToken(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		c.start(1, Config{})
		h, _ := shelvedHome(t.Context(), c.memory, nil)
		w := newEngine(c.memory, Config{Network: c.net.Host()}, engine.Options{}).ways
		dial := func(ctx context.Context) (net.Conn, error) { return w.direct(ctx, h, true, func() {}) }
		err := subscribe(t.Context(), dial, "another", func() application { return application{} }, func(bulletin) { t.Fatal("a bulletin has come") })
		if !errors.Is(err, handshake.ErrSecret) {
			t.Error(err)
		}
	})
}

// The processes of one machine may share a URL with a fixed port.
func TestCandidatesShareAPort(t *testing.T) {
	addrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	c := &crowd{memory: newMemory()}
	var last *Engine
	for _, role := range []Role{Yes, Yes, No} { // the third opens only if the second has taken over
		e, err := Open(t.Context(), &worker{c: c}, Config{Listen: addrs[0], Role: role}, quiet)
		if err != nil {
			t.Fatal(err)
		}
		defer e.Close()
		if last != nil {
			last.Close()
		}
		last = e
	}
}

func FuzzBulletin(f *testing.F) {
	whole, _ := json.Marshal(bulletin{Home: &home{Addr: "there"}, Heirs: []home{{}}, Rank: new(3)})
	f.Add(whole)
	f.Add([]byte(`{}`))
	f.Fuzz(func(_ *testing.T, line []byte) {
		if b, err := decodeBulletin(line, bulletin{}); err == nil {
			s := newEngine(nil, Config{}, quiet).scout
			s.hear(b)
			_ = s.heirs[:s.duty.Plan(time.Now(), s.linkState()).Ask]
		}
	})
}
