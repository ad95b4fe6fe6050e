package leader

import (
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/test/kit/membus"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// apart is a crowd with a relay, and one kind of wall between all processes.
type apart struct {
	*crowd
	wall atomic.Int32
}

func inApart(t *testing.T, wall memnet.Wall, f func(*testing.T, *apart)) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		a := &apart{crowd: c}
		a.wall.Store(int32(wall))
		c.bus = membus.New(func() time.Duration { return time.Millisecond })
		c.net.Wall = func(from, to int) memnet.Wall {
			if from == to {
				return memnet.Open
			}
			return memnet.Wall(a.wall.Load())
		}
		f(t, a)
	})
}

func (a *apart) dial(w *worker) net.Conn {
	a.t.Helper()
	c, _, err := w.Dial(a.t.Context())
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { c.Close() })
	return c
}

func (w *worker) hosts() *worker {
	w.cfg.process.noteJoin(engine.Worker{Types: make([]engine.Type, 1)})
	return w
}

func (a *apart) newest() *worker { return a.workers[len(a.workers)-1] }

func TestATakeoverAmongNeighborsUsesNoRelay(t *testing.T) {
	for name, how := range map[string]func(*worker){"killed": (*worker).kill, "hang": (*worker).hang} {
		t.Run(name, func(t *testing.T) {
			inApart(t, memnet.Open, func(t *testing.T, a *apart) {
				a.start(1, Config{})
				a.start(20, Config{})
				a.fail(a.readers(), how)
				a.awaitLeader()
				if time.Sleep(time.Minute); a.bus.Sent() > 0 {
					t.Errorf("%d messages were relayed", a.bus.Sent())
				}
			})
		})
	}
}

func TestATakeoverBehindWalls(t *testing.T) {
	const ms = time.Millisecond
	for name, day := range map[string]struct {
		wall    memnet.Wall
		how     func(*worker)
		victims int
		within  time.Duration
	}{
		"keeper leaves":              {memnet.Drops, func(w *worker) { w.Close() }, 1, 170 * ms},
		"keeper killed":              {memnet.Drops, (*worker).kill, 1, 1170 * ms},
		"keeper killed, no route":    {memnet.Refuses, (*worker).kill, 1, 1170 * ms},
		"all three killed":           {memnet.Drops, (*worker).kill, 3, 2300 * ms},
		"all three killed, no route": {memnet.Refuses, (*worker).kill, 3, 2300 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			inApart(t, day.wall, func(t *testing.T, a *apart) {
				a.start(1, Config{})
				a.start(12, Config{})
				for _, w := range a.workers {
					w.hosts()
				}
				time.Sleep(5 * time.Second)
				leader, _ := a.awaitLeader()
				readers := slices.DeleteFunc(a.readers(), func(w *worker) bool { return w == leader })
				a.fail(append(readers[:day.victims-1], leader), day.how)
				leader, took := a.awaitLeader()
				if took > day.within {
					t.Errorf("a keeper after %v", took)
				}
				for _, w := range a.workers {
					if began := time.Now(); w != leader && (!bus.Carries(a.dial(w)) || time.Since(began) > 50*ms) {
						t.Errorf("a connection has taken %v", time.Since(began))
					}
				}
			})
		})
	}
}

func TestAWallRisesAndFalls(t *testing.T) {
	inApart(t, memnet.Open, func(t *testing.T, a *apart) {
		a.start(1, Config{})
		a.start(5, Config{})
		a.wall.Store(int32(memnet.Refuses))
		a.workers[0].host.Reset()
		if time.Sleep(2 * time.Second); a.bus.Connections() > 0 {
			t.Error("a short failure of the network has begun the relay")
		}
		time.Sleep(10 * time.Second)
		if !bus.Carries(a.dial(a.newest())) {
			t.Error("the connection is not relayed")
		}
		a.wall.Store(int32(memnet.Open))
		if time.Sleep(2 * mostProbe); a.bus.Connections() > 0 || bus.Carries(a.dial(a.newest())) {
			t.Errorf("%d processes stay in the relay", a.bus.Connections())
		}
	})
}

func TestABackupDoesNotMove(t *testing.T) {
	inApart(t, memnet.Drops, func(t *testing.T, a *apart) {
		a.start(1, Config{})
		a.start(1, Config{})
		a.workers[0].hosts()
		records := 0
		err := a.newest().Export(t.Context(), func([]byte) error {
			a.wall.Store(int32(memnet.Open))
			if records++; records == 1 {
				time.Sleep(3 * leastProbe)
			}
			return nil
		})
		if err != nil || records == 0 {
			t.Error(records, err)
		}
	})
}

// The first three processes are consoles on laptops.
func TestAProcessThatHostsNothingDoesNotKeepAcrossTheRelay(t *testing.T) {
	inApart(t, memnet.Drops, func(t *testing.T, a *apart) {
		for range 3 {
			a.start(1, Config{Role: Prefer})
			a.newest().cfg.process.noteJoin(engine.Worker{Types: []engine.Type{{Name: "pawl.webhook"}}})
		}
		var hosting []*worker
		for range 4 {
			a.start(1, Config{})
			hosting = append(hosting, a.newest().hosts())
		}
		time.Sleep(2 * settleTime)
		for deaths := range 4 {
			leader, _ := a.awaitLeader()
			if !slices.Contains(hosting, leader) {
				t.Fatalf("after %d deaths the keeper hosts nothing", deaths)
			}
			time.Sleep(time.Second) // in which the leader ranks the others
			a.fail([]*worker{leader}, (*worker).kill)
		}
		a.awaitLeader() // better than none
	})
}

// A check reads through a session in the leader's own process, which the next leader usually does not wait for.
func TestASessionOutlivesTheHandOverOfItsOwnProcess(t *testing.T) {
	inApart(t, memnet.Drops, func(t *testing.T, a *apart) {
		a.start(1, Config{})
		check, err := dispatch.New(dispatch.Config{Name: "check", Logger: quiet.Logger})
		if err == nil {
			err = check.Join(t.Context(), a.newest().Engine)
		}
		if err != nil {
			t.Fatal(err)
		}
		defer check.Close(t.Context())
		session := check.Session()
		a.start(1, Config{})
		a.newest().hosts()
		time.Sleep(2 * settleTime)
		if leader, _ := a.awaitLeader(); leader != a.newest() {
			t.Fatal("the check keeps the engine")
		}
		if _, err := session.Operator().Stats(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// The idle process reaches the hosting one directly, and so could relieve it of a shard. It would then have to hand that shard back.
func TestAShardDoesNotGoBackAndForthAcrossAOneWayWall(t *testing.T) {
	inApart(t, memnet.Open, func(t *testing.T, a *apart) {
		a.net.Wall = func(from, to int) memnet.Wall { return map[bool]memnet.Wall{true: memnet.Drops}[from > to] }
		a.start(1, Config{})
		a.start(1, Config{})
		a.newest().hosts()
		time.Sleep(2 * settleTime)
		a.newest().cfg.process.balance.add(2)
		for range 20 {
			if leader, _ := a.awaitLeader(); leader != a.newest() {
				t.Fatal("the process that hosts nothing keeps the shard again")
			}
			time.Sleep(time.Second)
		}
	})
}

func TestAProcessThatHostsNothingKeepsAmongNeighbors(t *testing.T) {
	inApart(t, memnet.Open, func(t *testing.T, a *apart) {
		a.start(1, Config{})
		a.start(1, Config{})
		a.newest().hosts()
		time.Sleep(3 * settleTime)
		if leader, _ := a.awaitLeader(); leader != a.workers[0] {
			t.Error("the keeper has handed over")
		}
	})
}

// The successor has not seen the outage, and would not wait long for that process.
func TestNoHandOverCostsTheSessionOfAProcessThatReturnsLate(t *testing.T) {
	inApart(t, memnet.Drops, func(t *testing.T, a *apart) {
		a.start(1, Config{})
		a.start(1, Config{Role: No})
		leader, late := a.workers[0].hosts(), a.workers[1]
		requireSession := a.drain(late)
		leader.setCut(true)
		late.setCut(true)
		time.Sleep(10 * time.Second)
		leader.setCut(false)
		leader.Depart()
		a.start(1, Config{})
		successor := a.newest().hosts()
		time.Sleep(5 * time.Second)
		late.setCut(false)
		time.Sleep(2 * recoveryTime)
		if next, _ := a.awaitLeader(); next != successor {
			t.Error("the draining process keeps the engine")
		}
		requireSession()
	})
}
