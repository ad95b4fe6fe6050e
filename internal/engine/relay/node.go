package relay

import (
	"context"
	"crypto/rand"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// Node is the part of one process in the relay of one server. Its methods are safe for concurrent use.
type Node struct {
	bus    bus.Bus
	id     id
	brief  bool
	report func(error)

	life   context.Context
	stop   context.CancelFunc
	wake   chan struct{} // one slot: the pump has work
	pumped chan struct{} // closed when the pump has ended

	mu      sync.Mutex
	doors   map[id]*Door
	streams map[id]*Stream
	turns   []*Stream // the same streams, in the order in which they may send
	knocks  []knock   // whose senders are not checked yet
	health  health
	used    time.Time // when a stream was last open
	closing bool
}

// New returns a node without a connection. A brief node is that of a command, which may take the server's last connection. Report
// gets the errors of the bus while streams wait for it.
func New(b bus.Bus, brief bool, report func(error)) *Node {
	n := &Node{
		bus: b, id: newID(), brief: brief, report: report, wake: make(chan struct{}, 1), pumped: make(chan struct{}),
		doors: map[id]*Door{}, streams: map[id]*Stream{},
	}
	n.life, n.stop = context.WithCancel(context.Background())
	go n.pump()
	return n
}

func newID() (i id) {
	rand.Read(i[:]) // never fails
	return i
}

// flushTime bounds the wait of Close for a bus that is slow or away.
const flushTime = time.Second

// Close sends the rest of all streams, and ends the connection.
func (n *Node) Close() {
	n.mu.Lock()
	n.closing = true
	for _, s := range n.turns {
		s.hangUp()
		s.changed.Broadcast()
	}
	n.mu.Unlock()
	n.nudge()
	late := time.AfterFunc(flushTime, n.stop)
	<-n.pumped
	late.Stop()
	n.stop()
}

// usedFor is how long a node counts as being in use after its last stream, which covers the search for the next leader.
const usedFor = 20 * time.Second

// InUse reports whether a stream is open, or was a moment ago.
func (n *Node) InUse() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.inUse(time.Now())
}

// inUse is InUse with mu held.
func (n *Node) inUse(now time.Time) bool {
	return slices.ContainsFunc(n.turns, func(s *Stream) bool { return s.dialing == nil }) || now.Sub(n.used) < usedFor
}

// Excuse returns the time that the peers still get to come back from an outage of the bus; 0 if there was none.
func (n *Node) Excuse() time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.health.excuse(time.Now())
}

func (n *Node) nudge() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// attach adds a stream. mu is held.
func (n *Node) attach(stream, peer id, k keys) *Stream {
	s := &Stream{node: n, id: stream, peer: peer.channel(), keys: k, end: end{window: window}, attached: true, heardAt: time.Now()}
	s.changed.L = &n.mu
	n.streams[stream], n.turns = s, append(n.turns, s)
	if n.closing {
		s.fail(net.ErrClosed)
	}
	n.nudge()
	return s
}

// detach removes a stream that sends and receives nothing more. Its unread bytes stay. mu is held.
func (n *Node) detach(s *Stream) {
	if !s.attached {
		return
	}
	if s.attached = false; s.dialing == nil {
		n.used = time.Now()
	}
	delete(n.streams, s.id)
	n.turns = slices.DeleteFunc(n.turns, func(x *Stream) bool { return x == s })
}

// Receive implements bus.Receiver. It ignores a message that is not a packet for this node.
func (n *Node) Receive(data []byte, from bus.Sender) {
	if o, ok := decodeOpen(data); ok {
		n.hearOpen(o, data, from)
		return
	}
	p, ok := decodePacket(data)
	if !ok {
		return
	}
	n.mu.Lock()
	s := n.streams[p.stream]
	n.mu.Unlock()
	if s == nil || !s.keys.verifies(data) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	s.arrive(time.Now(), &p)
}
