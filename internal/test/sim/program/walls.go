package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/membus"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// Walls says which processes of a program with Leaders cannot connect to each other.
type Walls string

// The networks. All but NoBus have a bus, as PostgreSQL has.
const (
	NoBus     Walls = "no bus"
	NoWalls   Walls = "no walls"
	SomeWalls Walls = "some walls" // half of the pairs, in one direction each
	AllWalls  Walls = "all walls"
)

// Walls returns the network of the program. The seed decides, so that all kinds of programs meet all networks.
func (p *Program) Walls() Walls {
	all := []Walls{NoBus, NoWalls, SomeWalls, SomeWalls, AllWalls, AllWalls}
	return all[rand.New(rand.NewPCG(p.Seed, 0x3a11)).IntN(len(all))]
}

// walls are the walls of a cluster, and the bus that leads around them.
type walls struct {
	kind   Walls
	seed   uint64
	bus    *membus.Server
	fallen atomic.Bool
}

func (c *cluster) buildWalls() {
	c.walls = &walls{kind: c.w.p.Walls(), seed: c.w.p.Seed, bus: membus.New(c.latency)}
	c.net.Wall = c.walls.between
}

// between implements memnet.Network.Wall. Half of the walls drop packets, and the others refuse them.
func (w *walls) between(from, to int) memnet.Wall {
	r := rand.New(rand.NewPCG(w.seed, uint64(from)<<32|uint64(to)))
	stands := w.kind == AllWalls || w.kind == SomeWalls && r.IntN(2) == 0
	if !stands || from == to || w.fallen.Load() {
		return memnet.Open
	}
	return []memnet.Wall{memnet.Drops, memnet.Refuses}[r.IntN(2)]
}

// mayHost lets some candidates count as processes that host something, so that the others hand the engine over to them. Their join ends
// before it has begun, since the checks know only the workers of the program. An outage must not meet a hand-over: see awaitHandOvers.
func (c *cluster) mayHost(p *process, eng engine.Engine) {
	hasOutage := slices.ContainsFunc(c.w.p.Failures, func(f Failure) bool { return f.Trouble == Outage })
	if c.walls.kind == NoBus || hasOutage || c.draw(3) > 0 {
		return
	}
	ended, end := context.WithCancel(p.life)
	end()
	if _, err := eng.Join(ended, engine.Worker{Types: make([]engine.Type, 1)}, nil); err == nil {
		c.w.fail("a component without a name has joined")
	}
}

// disturbBus ends the connections of some processes to the bus a few times, while another failure continues. Now and then the walls fall.
// Neither may cost a session.
func (c *cluster) disturbBus() {
	if c.draw(12) == 0 {
		c.walls.fallen.Store(true)
	}
	for range c.draw(4) {
		c.sleep([]time.Duration{20 * time.Millisecond, 1500 * time.Millisecond}[c.draw(2)])
		for key := range c.processes.Range {
			if c.draw(3) == 0 {
				key.(*process).bus.Reset()
			}
		}
	}
}

// lastReturn is the time after a restart within which all processes are back. The outage lasts until then.
const lastReturn = 5 * time.Second

// outage cuts all processes off from the log and from the bus. In a restart their connections end too, and they come back one after another.
func (c *cluster) outage() {
	restart := c.draw(2) == 0
	for key := range c.processes.Range {
		p := key.(*process)
		if p.cutOff(true); restart {
			p.bus.Reset()
		}
	}
	time.Sleep(30 * time.Second)
	for key := range c.processes.Range {
		p := key.(*process)
		if restart && p.role == leader.No {
			time.AfterFunc(time.Duration(c.draw(int(lastReturn))), func() { p.cutOff(false) })
		} else {
			p.cutOff(false)
		}
	}
	if restart {
		time.Sleep(lastReturn)
	}
}

// returnTime is the time in which all processes have left the bus when they can reach each other.
const returnTime = 3 * time.Minute

// checkBus requires that processes which reach each other hold no connection to the bus.
func (c *cluster) checkBus() error {
	w := c.walls
	c.w.res.Relayed = w.bus.Sent()
	if w.kind != NoWalls && !w.fallen.Load() {
		return nil
	}
	for began := time.Now(); w.bus.Connections() > 0; time.Sleep(time.Second) {
		if time.Since(began) > returnTime {
			return fmt.Errorf("all processes can reach each other, and %d of them still hold a connection to the bus", w.bus.Connections())
		}
	}
	return nil
}
