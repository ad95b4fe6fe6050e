package socket

import (
	"net"
	"sync/atomic"
)

// Intact returns a listener to put below TLS. Its connections write nothing more after a write has failed.
//
// Package tls counts a record whose write has timed out, and still sends its alert close_notify at Close. The peer
// cannot decrypt that alert, and would report "tls: bad record MAC" instead of the end of the connection.
func Intact(l net.Listener) net.Listener { return intactListener{l} }

type intactListener struct{ net.Listener }

// Accept implements net.Listener.
func (l intactListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &intact{Conn: c}, nil
}

type intact struct {
	net.Conn
	failed atomic.Pointer[error]
}

// Write implements net.Conn.
func (c *intact) Write(b []byte) (int, error) {
	if err := c.failed.Load(); err != nil {
		return 0, *err
	}
	n, err := c.Conn.Write(b)
	if err != nil {
		c.failed.Store(new(err))
	}
	return n, err
}
