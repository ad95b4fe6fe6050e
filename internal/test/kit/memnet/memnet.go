// Package memnet is a network in memory for tests on virtual time. Its connections take
// time, and a host can lose what it sends or receives, or die.
package memnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

// Network connects hosts. All methods of it and of its hosts are safe for concurrent use.
type Network struct {
	// Wall, unless it is nil, says what happens to a new connection between two hosts, which are numbered from 1. It is set before the first.
	Wall func(from, to int) Wall

	latency func() time.Duration

	mu        sync.Mutex
	changed   sync.Cond // of any field that mu guards, but the packets of flows
	listeners map[string]*listener
	hosts     int
}

// Wall is the answer of a network to an attempt to connect.
type Wall int

// The answers.
const (
	Open    Wall = iota
	Drops        // the attempt never ends
	Refuses      // it fails at once
)

// New returns a network in which each write takes the time that latency returns.
func New(latency func() time.Duration) *Network {
	n := &Network{latency: latency, listeners: map[string]*listener{}}
	n.changed.L = &n.mu
	return n
}

func (n *Network) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
	n.changed.Broadcast()
}

// Host is the part of one process in a network.
type Host struct {
	n      *Network
	number int

	// Guarded by Network.mu.
	deaf, mute, dead bool
	flows            []*flow
}

// Host adds a host.
func (n *Network) Host() *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hosts++
	return &Host{n: n, number: n.hosts}
}

// Hold sets whether the bytes to the host, and those from it, are held back.
func (h *Host) Hold(in, out bool) { h.n.change(func() { h.deaf, h.mute = in, out }) }

// Stall holds back the bytes of those connections from the host for which pick returns true, in one direction. Resume lets the bytes
// continue, or loses them with their connections.
func (h *Host) Stall(pick func(to *Host) bool) (resume func(lose bool)) {
	h.n.mu.Lock()
	flows := slices.Clone(h.flows)
	h.n.mu.Unlock()
	flows = slices.DeleteFunc(flows, func(f *flow) bool { return f.from != h || !pick(f.to) })
	h.n.change(func() {
		for _, f := range flows {
			f.stalls++
		}
	})
	return func(lose bool) {
		h.n.change(func() {
			for _, f := range flows {
				if f.stalls--; lose {
					f.lose()
					_ = f.in.Close()
				}
			}
		})
	}
}

// Reset ends the host's connections. The bytes on their way are lost.
func (h *Host) Reset() {
	h.n.change(func() {
		for _, f := range h.flows {
			f.lose()
		}
		h.flows = nil
	})
}

// Kill is Reset, after which the host has no connections any more.
func (h *Host) Kill() {
	h.n.change(func() { h.dead = true })
	h.Reset()
}

// Listen listens on a new address, whatever address is asked for.
func (h *Host) Listen(context.Context, string) (net.Listener, error) {
	l := &listener{h: h}
	h.n.change(func() {
		l.addr = &net.UnixAddr{Net: "memory", Name: fmt.Sprintf("memory:%d", len(h.n.listeners)+1)}
		h.n.listeners[l.addr.Name] = l
	})
	return l, nil
}

// Dial connects to an address.
func (h *Host) Dial(ctx context.Context, addr string) (c net.Conn, err error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	wall := Open
	h.n.change(func() {
		l := h.n.listeners[addr]
		if l != nil && h.n.Wall != nil {
			wall = h.n.Wall(h.number, l.h.number)
		}
		if l == nil || l.closed || l.h.dead || h.dead || wall != Open {
			err = errors.New("connection refused")
			return
		}
		here, near := net.Pipe()
		there, far := net.Pipe()
		for _, f := range []*flow{{from: h, to: l.h, in: near, out: far}, {from: l.h, to: h, in: far, out: near}} {
			h.flows, l.h.flows = append(h.flows, f), append(l.h.flows, f)
			f.ready.L = &h.n.mu
			go f.read()
			go f.write()
		}
		c, l.backlog = here, append(l.backlog, there)
	})
	if wall == Drops {
		<-ctx.Done()
		return nil, context.Cause(ctx)
	}
	return c, err
}

// flow is one direction of a connection. Its goroutines end with the connection.
type flow struct {
	from, to *Host
	in, out  net.Conn

	// Guarded by Network.mu.
	packets []packet
	lost    bool
	stalls  int
	ready   sync.Cond // of a packet or the loss, so that a packet does not wake all idle flows
}

// lose ends the flow. Network.mu is held.
func (f *flow) lose() {
	f.lost = true
	f.ready.Signal()
	_ = f.out.Close()
}

// packet is one write, or without data the end of the connection.
type packet struct {
	data    []byte
	arrives time.Time
}

func (f *flow) read() {
	n, buf := f.from.n, make([]byte, 4096)
	for {
		size, err := f.in.Read(buf)
		p := packet{arrives: time.Now().Add(n.latency())}
		if err == nil {
			p.data = bytes.Clone(buf[:size])
		}
		n.mu.Lock()
		f.packets = append(f.packets, p)
		n.mu.Unlock()
		if f.ready.Signal(); err != nil {
			return
		}
	}
}

func (f *flow) write() {
	defer f.out.Close()
	for {
		p := f.next()
		if time.Sleep(time.Until(p.arrives)); p.data == nil {
			return
		}
		if _, err := f.out.Write(p.data); err != nil {
			return
		}
	}
}

// next waits for a packet that is not held back.
func (f *flow) next() (p packet) {
	n := f.from.n
	n.mu.Lock()
	defer n.mu.Unlock()
	for !f.lost && len(f.packets) == 0 {
		f.ready.Wait()
	}
	for !f.lost && (f.from.mute || f.to.deaf || f.stalls > 0) {
		n.changed.Wait()
	}
	if !f.lost {
		p, f.packets = f.packets[0], f.packets[1:]
	}
	return p
}

// listener implements net.Listener. Network.mu guards it.
type listener struct {
	h       *Host
	addr    *net.UnixAddr
	backlog []net.Conn
	closed  bool
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (c net.Conn, err error) {
	n := l.h.n
	n.mu.Lock()
	defer n.mu.Unlock()
	for len(l.backlog) == 0 && !l.closed {
		n.changed.Wait()
	}
	if l.closed {
		return nil, net.ErrClosed
	}
	c, l.backlog = l.backlog[0], l.backlog[1:]
	return c, nil
}

func (l *listener) Close() error {
	l.h.n.change(func() {
		l.closed = true
		for _, c := range l.backlog {
			_ = c.Close()
		}
	})
	return nil
}
