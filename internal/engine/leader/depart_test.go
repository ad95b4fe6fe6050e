package leader

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// drain drains a worker in the process of a worker, and leaves it open. The result fails the test if the worker has lost its session.
func (c *crowd) drain(w *worker) (requireSession func()) {
	name, err := dispatch.New(dispatch.Config{Name: fmt.Sprint("old", slices.Index(c.workers, w)), Logger: quiet.Logger, EndsProcess: true})
	if err == nil {
		err = name.Join(c.t.Context(), w.Engine)
	}
	if err == nil {
		err = name.Drain(c.t.Context())
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { name.Close(c.t.Context()) })
	session := name.Session()
	return func() {
		c.t.Helper()
		if _, err := session.Operator().Stats(c.t.Context()); err != nil {
			c.t.Errorf("the draining component has lost its session: %v", err)
		}
	}
}

func TestADrainingLeaderHandsOverAndKeepsItsSession(t *testing.T) {
	inCrowd(t, func(t *testing.T, c *crowd) {
		for range 3 {
			c.start(1, Config{})
		}
		old, alsoOld, stays := c.workers[0], c.workers[1], c.workers[2]
		c.drain(alsoOld)
		requireSession := c.drain(old)
		time.Sleep(2 * departAfter)
		if leader, _ := c.awaitLeader(); leader != stays {
			t.Errorf("a draining process keeps the engine; it is the first: %t", leader == old)
		}
		time.Sleep(time.Minute)
		requireSession()
	})
}

func TestADrainingLeaderStaysWithoutASuccessor(t *testing.T) {
	for name, others := range map[string]func(*crowd){
		"alone":                 func(*crowd) {},
		"no candidate":          func(c *crowd) { c.start(1, Config{Role: No}) },
		"a standby that drains": func(c *crowd) { c.start(1, Config{}); c.drain(c.workers[1]) },
		"a standby that hangs":  func(c *crowd) { c.start(1, Config{}); c.workers[1].hang() },
		"a standby without the log": func(c *crowd) {
			c.start(1, Config{})
			c.workers[1].cutOff()
		},
		"a standby that it cannot reach": func(c *crowd) {
			c.net.Wall = func(from, to int) memnet.Wall {
				if from < to {
					return memnet.Drops
				}
				return memnet.Open
			}
			c.start(1, Config{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCrowd(t, func(t *testing.T, c *crowd) {
				c.start(1, Config{})
				old := c.workers[0]
				tenure := old.watched.Load().Claimed()
				others(c)
				requireSession := c.drain(old)
				time.Sleep(30 * time.Second)
				if log := old.watched.Load(); log == nil || log.Leader().Tenure != tenure || !log.Leased() {
					t.Error("the keeper has resigned")
				}
				requireSession()
			})
		})
	}
}
