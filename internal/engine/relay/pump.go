package relay

import (
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

const (
	// A node that others need tries to connect every retrySoon. Any other node that the server has refused waits for half to all of
	// retryLater, so that the leader and the processes with sessions get the connections of a full server first.
	retrySoon, retryLater = 100 * time.Millisecond, time.Second
	// A connection that is silent for leastWait during a call is replaced, before the peers give this process up. The wait doubles up to
	// mostWait while new connections do not help, and begins anew after calmTime.
	leastWait, mostWait, calmTime = 1500 * time.Millisecond, 12 * time.Second, time.Minute
)

// pump has a connection whenever the node needs one, until Close.
func (n *Node) pump() {
	defer close(n.pumped)
	waits := backoff.Doubling{Wait: leastWait, Most: mostWait}
	for n.awaitWork() {
		c, began := &connection{node: n, wait: waits.Wait}, time.Now()
		err := c.run()
		if time.Since(began) > calmTime && c.worked {
			waits.Wait = leastWait
		} else if errors.Is(err, errSilent) {
			waits.Next()
		}
		if err == nil {
			continue
		}
		select {
		case <-time.After(n.failed(err, c)):
		case <-n.life.Done():
		}
	}
}

// awaitWork waits until the node needs a connection. It reports false once the node is closed.
func (n *Node) awaitWork() bool {
	for {
		n.mu.Lock()
		work, done := len(n.turns)+len(n.knocks) > 0, n.isFlushed() || n.life.Err() != nil
		if !work {
			n.health = health{excused: n.health.excused}
		}
		n.mu.Unlock()
		if done || work {
			return !done
		}
		<-n.wake
	}
}

// isFlushed reports whether the node closes, and has sent everything. mu is held.
func (n *Node) isFlushed() bool {
	return n.closing && !slices.ContainsFunc(n.turns, func(s *Stream) bool { return s.dialing == nil && !s.flushed() })
}

// failed notes that the node has no connection, and returns the time until the next attempt. If the connection has never worked, the
// dials fail, so that their callers can say why.
func (n *Node) failed(err error, c *connection) time.Duration {
	n.mu.Lock()
	now := time.Now()
	if n.health.fail(now); c.worked {
		n.mu.Unlock()
		return 0
	}
	urgent := n.isNeeded(now) || c.conn != nil
	n.knocks = nil // their dialers repeat them
	for _, s := range slices.Clone(n.turns) {
		if s.dialing != nil {
			s.fail(err)
		}
	}
	waiting := len(n.turns) > 0 && !n.closing
	n.mu.Unlock()
	if waiting {
		n.report(err)
	}
	if urgent {
		return retrySoon
	}
	return retryLater/2 + rand.N(retryLater/2) //nolint:gosec // it only spreads the attempts
}

// isNeeded reports whether other processes depend on the node's connection. mu is held.
func (n *Node) isNeeded(now time.Time) bool { return n.inUse(now) || len(n.knocks) > 0 }
