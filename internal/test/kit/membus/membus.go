// Package membus is a bus in memory for tests on virtual time. Its messages take time, and a process can lose its connections
// with the messages on their way, or be cut off.
package membus

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// Server passes messages between hosts. All methods of it and of its hosts are safe for concurrent use.
type Server struct {
	latency func() time.Duration

	mu      sync.Mutex
	conns   []*conn
	writers map[bus.Sender]bool // has the open connections of Connect
	last    bus.Sender
	sent    int
}

// New returns a server to which and from which each batch of messages takes the time that latency returns.
func New(latency func() time.Duration) *Server {
	return &Server{latency: latency, writers: map[bus.Sender]bool{}}
}

// Connections returns the number of the open connections of Connect.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.writers)
}

// Sent returns the number of all messages so far.
func (s *Server) Sent() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}

// Host is the part of one process.
type Host struct {
	ReadOnly bool // it may not change any data; set before the first connection

	s *Server

	// Guarded by Server.mu.
	away chan struct{} // closed when the host is back; nil while it is not cut off
}

// Host adds a host.
func (s *Server) Host() *Host { return &Host{s: s} }

// Cut separates the host from the server, until Cut(false). Its calls and the messages to it wait.
func (h *Host) Cut(off bool) {
	h.s.mu.Lock()
	defer h.s.mu.Unlock()
	if off && h.away == nil {
		h.away = make(chan struct{})
	} else if !off && h.away != nil {
		close(h.away)
		h.away = nil
	}
}

// Reset ends the host's connections of Connect. The messages on their way to the host are lost.
func (h *Host) Reset() {
	h.s.mu.Lock()
	conns := slices.Clone(h.s.conns)
	h.s.mu.Unlock()
	for _, c := range conns {
		if c.h == h && c.id != 0 {
			c.fail()
		}
	}
}

var errFailed = errors.New("the connection to the bus has failed")

// travel waits for one way between the host and the server.
func (h *Host) travel(ctx context.Context, failed <-chan struct{}, arrives time.Time) error {
	for wait := time.After(time.Until(arrives)); ; wait = nil {
		h.s.mu.Lock()
		away := h.away
		h.s.mu.Unlock()
		if wait == nil && away == nil {
			return nil
		}
		if wait != nil {
			away = nil
		}
		select {
		case <-wait:
		case <-away:
		case <-failed:
			return errFailed
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (s *Server) soon() time.Time { return time.Now().Add(s.latency()) }

// Bus implements bus.Bus.
type Bus struct {
	h    *Host
	bell string

	mu     sync.Mutex
	onBell bus.Receiver
}

// Bus returns the host's bus for the data with a bell.
func (h *Host) Bus(bell string) *Bus { return &Bus{h: h, bell: bell} }

// Server implements bus.Bus.
func (*Bus) Server() string { return "memory" }

// Bell implements bus.Bus.
func (b *Bus) Bell() string { return b.bell }

// OnBell implements bus.Bus.
func (b *Bus) OnBell(receive bus.Receiver) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.onBell = receive
}

// Attend listens for the bell until leave is called, as a process does while it reads the log.
func (b *Bus) Attend() (leave func()) {
	return b.h.listen(b.bell, false, func(data []byte, from bus.Sender) {
		b.mu.Lock()
		receive := b.onBell
		b.mu.Unlock()
		if receive != nil {
			receive(data, from)
		}
	}).Close
}

// Connect implements bus.Bus. It takes two round trips, as a login does.
func (b *Bus) Connect(ctx context.Context, address string, _ bool, receive bus.Receiver) (bus.Conn, error) {
	for range 4 {
		if err := b.h.travel(ctx, nil, b.h.s.soon()); err != nil {
			return nil, err
		}
	}
	return b.h.listen(address, true, receive), nil
}

// conn implements bus.Conn.
type conn struct {
	h       *Host
	id      bus.Sender // 0 for a bell
	address string
	wake    chan struct{}
	failed  chan struct{}
	fail    func()
	ended   chan struct{}

	inbox []delivery // guarded by Server.mu
}

type delivery struct {
	data    []byte
	from    bus.Sender
	arrives time.Time
}

func (h *Host) listen(address string, sends bool, receive bus.Receiver) *conn {
	s, c := h.s, &conn{h: h, address: address, wake: make(chan struct{}, 1), failed: make(chan struct{}), ended: make(chan struct{})}
	c.fail = sync.OnceFunc(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.conns = slices.DeleteFunc(s.conns, func(x *conn) bool { return x == c })
		delete(s.writers, c.id)
		close(c.failed)
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conns = append(s.conns, c); sends {
		s.last++
		c.id, s.writers[s.last] = s.last, !h.ReadOnly
	}
	go c.deliver(receive)
	return c
}

func (c *conn) deliver(receive bus.Receiver) {
	defer close(c.ended)
	for {
		select {
		case <-c.wake:
		case <-c.failed:
			return
		}
		c.h.s.mu.Lock()
		inbox := c.inbox
		c.inbox = nil
		c.h.s.mu.Unlock()
		for _, d := range inbox {
			if c.h.travel(context.Background(), c.failed, d.arrives) != nil {
				return
			}
			receive(d.data, d.from)
		}
	}
}

// Send implements bus.Conn. It may fail after the server has taken the messages.
func (c *conn) Send(ctx context.Context, messages []bus.Message) error {
	s := c.h.s
	if err := c.h.travel(ctx, c.failed, s.soon()); err != nil {
		return err
	}
	arrives := s.soon()
	s.mu.Lock()
	s.sent += len(messages)
	for _, m := range messages {
		if len(m.Data) > bus.MessageBytes {
			panic("membus: a message is too long")
		}
		for _, to := range s.conns {
			if to.address != m.To {
				continue
			}
			to.inbox = append(to.inbox, delivery{bytes.Clone(m.Data), c.id, arrives})
			select {
			case to.wake <- struct{}{}:
			default:
			}
		}
	}
	s.mu.Unlock()
	return c.h.travel(ctx, c.failed, s.soon())
}

// MayWrite implements bus.Conn.
func (c *conn) MayWrite(ctx context.Context, from bus.Sender, _ string) (bool, error) {
	if err := c.Send(ctx, nil); err != nil {
		return false, err
	}
	c.h.s.mu.Lock()
	defer c.h.s.mu.Unlock()
	may, known := c.h.s.writers[from]
	if !known {
		return false, bus.ErrNoSender
	}
	return may, nil
}

// Failed implements bus.Conn.
func (c *conn) Failed() <-chan struct{} { return c.failed }

// Close implements bus.Conn.
func (c *conn) Close() {
	c.fail()
	<-c.ended
}
