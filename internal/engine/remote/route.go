package remote

import (
	"context"
	"errors"
	"net"
	"sync"
)

// Route leads to the present leader of an engine. When the leader changes, the route ends
// all connections to the previous one, and all attempts to connect: a leader that hangs
// would not end them. The zero value leads nowhere. It is safe for concurrent use.
type Route struct {
	mu    sync.Mutex
	dial  DialFunc
	valid context.Context // ends when the route moves
	end   context.CancelFunc
}

// DialFunc connects to a server, and returns the token that the server requires.
type DialFunc func(ctx context.Context) (conn net.Conn, token string, err error)

// ErrNoLeader is the error of a Route that leads nowhere.
var ErrNoLeader = errors.New("no process has the engine open yet")

// Move makes the route lead to another leader.
func (r *Route) Move(dial DialFunc) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.end != nil {
		r.end()
	}
	r.dial = dial
	r.valid, r.end = context.WithCancel(context.Background())
}

// Dial connects to the leader, as a Dialer does.
func (r *Route) Dial(ctx context.Context) (net.Conn, string, error) {
	r.mu.Lock()
	dial, valid := r.dial, r.valid
	r.mu.Unlock()
	if dial == nil {
		return nil, "", ErrNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(valid, cancel)()
	c, token, err := dial(ctx)
	if err != nil {
		return nil, "", err
	}
	return &routed{c, context.AfterFunc(valid, func() { _ = c.Close() })}, token, nil
}

// routed is a connection that ends when its route moves.
type routed struct {
	net.Conn
	forget func() bool
}

// NetConn returns the connection below, which the handshake binds itself to.
func (c *routed) NetConn() net.Conn { return c.Conn }

// Close implements net.Conn.
func (c *routed) Close() error {
	c.forget()
	return c.Conn.Close()
}
