package leader

import (
	"context"
	"crypto/rand"
	"net"
	"strings"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/sys/inlet"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// Network connects the processes of an engine. A simulation replaces it.
type Network interface {
	Listen(ctx context.Context, addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// within is the address at which a leader listens for the workers of its own process.
const within = "this process"

// network is TCP between processes, and memory within one.
type network struct {
	inner atomic.Pointer[inlet.Listener]
}

func (n *network) Listen(ctx context.Context, addr string) (net.Listener, error) {
	if addr != within {
		return new(net.ListenConfig).Listen(ctx, "tcp", addr)
	}
	l := inlet.New(&net.UnixAddr{Net: "memory", Name: within + " " + rand.Text()}) // each tenure has its own token
	n.inner.Store(l)
	return l, nil
}

func (n *network) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if l := n.inner.Load(); l != nil && addr == l.Addr().String() {
		return l.Dial(ctx)
	}
	if strings.HasPrefix(addr, within) {
		return nil, net.ErrClosed
	}
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return socket.Quick(c), nil
}
