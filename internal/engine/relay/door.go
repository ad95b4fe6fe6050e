package relay

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// A dialer sends its open to the door's node, and to the bell, since that node may have no connection yet. It repeats the open
// until the first segment comes back, and the door answers each repetition.
const (
	openEvery  = 250 * time.Millisecond
	answerTime = 2 * time.Second // after which a dial fails, unless the bus was away
	backlog    = 1024            // bounds the opens that wait for their check, and the streams that wait for Accept
)

// The errors of Dial, beside those of the bus.
var (
	ErrNoAnswer = errors.New("no answer")
	ErrRefused  = errors.New("this process may not write the application's data")
)

// Door accepts streams. It implements net.Listener.
type Door struct {
	node     *Node
	id       id
	key      *ecdh.PrivateKey
	bell     string
	accepted chan *Stream // closed by Close
}

// Listen opens a door for the processes that may write the data with a bell.
func (n *Node) Listen(bell string) (*Door, error) {
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key for the relay: %w", err)
	}
	d := &Door{node: n, id: doorID(key.PublicKey().Bytes()), key: key, bell: bell, accepted: make(chan *Stream, backlog)}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.doors[d.id] = d
	return d, nil
}

// Address returns the argument for Dial: the id of the node, and the public key of the door.
func (d *Door) Address() []byte { return slices.Concat(d.node.id[:], d.key.PublicKey().Bytes()) }

// Addr implements net.Listener.
func (d *Door) Addr() net.Addr { return bus.Addr(d.node.id.channel()) }

// Accept implements net.Listener.
func (d *Door) Accept() (net.Conn, error) {
	if s, open := <-d.accepted; open {
		return s, nil
	}
	return nil, net.ErrClosed
}

// Close implements net.Listener. The streams that Accept has returned stay open.
func (d *Door) Close() error {
	d.node.mu.Lock()
	defer d.node.mu.Unlock()
	if d.node.doors[d.id] == nil {
		return nil
	}
	delete(d.node.doors, d.id)
	close(d.accepted)
	for s := range d.accepted {
		s.hangUp()
	}
	return nil
}

// knock is an open with the right MAC.
type knock struct {
	open
	door *Door
	keys keys
	from bus.Sender
}

func (n *Node) hearOpen(o open, signed []byte, from bus.Sender) {
	n.mu.Lock()
	d, known := n.doors[o.door], n.knows(o.stream)
	if s := n.streams[o.stream]; s != nil && s.heard == 0 && s.dialing == nil { // the dialer may have lost the answer with its connection
		s.reconnected()
		n.nudge()
	}
	n.mu.Unlock()
	if d == nil || known {
		return
	}
	k, err := agree(d.key, o.public, o.stream, false)
	if err != nil || !k.verifies(signed) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.knocks) < backlog && !n.knows(o.stream) {
		n.knocks = append(n.knocks, knock{o, d, k, from})
		n.nudge()
	}
}

// knows reports whether an open is a repetition. mu is held.
func (n *Node) knows(stream id) bool {
	return n.streams[stream] != nil || slices.ContainsFunc(n.knocks, func(k knock) bool { return k.stream == stream })
}

// admit answers a knock whose sender was checked. mu is held.
func (n *Node) admit(k knock, mayWrite bool) {
	if n.doors[k.door.id] == nil || len(k.door.accepted) == backlog {
		return
	}
	s := n.attach(k.stream, k.node, k.keys)
	if s.owes, s.refuses = true, !mayWrite; mayWrite {
		k.door.accepted <- s
	}
}

// dialing is the state of a stream whose door has not answered.
type dialing struct {
	open []byte
	bell string
	next time.Time // of the next open
	late deadline  // is set with the first open
}

// Dial connects to the door with an address. The bell is that of the door's data.
func (n *Node) Dial(ctx context.Context, bell string, door []byte) (*Stream, error) {
	if len(door) != idBytes+keyBytes {
		return nil, errors.New("the address of the leader's relay is of a later release")
	}
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key for the relay: %w", err)
	}
	o := open{stream: newID(), door: doorID(door[idBytes:]), node: n.id, public: key.PublicKey().Bytes()}
	k, err := agree(key, door[idBytes:], o.stream, true)
	if err != nil {
		return nil, fmt.Errorf("agree on a key for the relay: %w", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.attach(o.stream, id(door), k)
	s.dialing = &dialing{open: k.sign(o.encode()), bell: bell}
	defer context.AfterFunc(ctx, func() { s.change(func() {}) })()
	if err = s.await(&deadline{}, func() bool { return s.dialing == nil || ctx.Err() != nil }); err == nil && s.dialing != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		s.fail(err)
		return nil, err
	}
	return s, nil
}
