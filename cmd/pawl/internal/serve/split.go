package serve

import (
	"bufio"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// Splitter shares a port between HTTP, workers and other hosts: the first bytes tell
// them apart. Each function takes a connection, and may block.
type Splitter struct{ http, Worker, Host, state func(net.Conn) }

// firstBytes bounds the wait for them.
const firstBytes = 10 * time.Second

// Accept distributes the connections of l until it is closed.
func (s Splitter) Accept(l net.Listener) {
	for {
		c, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			<-time.After(10 * time.Millisecond) // out of descriptors
			continue
		}
		go s.sort(c)
	}
}

func (s Splitter) sort(c net.Conn) {
	p := &peeked{Conn: c, r: bufio.NewReader(c)}
	_ = c.SetDeadline(time.Now().Add(firstBytes)) // over TLS the handshake comes first
	protocol, err := handshake.Peek(p.r)
	_ = c.SetDeadline(time.Time{})
	switch {
	case err != nil:
		refusePlaintext(err)
		_ = c.Close()
	case protocol == "":
		s.http(p)
	case protocol == "replica" && s.Host != nil:
		s.Host(p)
	case protocol == local.StateProtocol && s.state != nil:
		s.state(p)
	default:
		s.Worker(p)
	}
}

// peeked is a connection of which the beginning was read ahead.
type peeked struct {
	net.Conn
	r *bufio.Reader
}

// Read implements net.Conn.
func (p *peeked) Read(b []byte) (int, error) { return p.r.Read(b) }

// NetConn returns the connection below, as that of a tls.Conn does.
func (p *peeked) NetConn() net.Conn { return p.Conn }

// lastWords bounds how long a refusal may take until it is read.
const lastWords = 2 * time.Second

// refusePlaintext answers a client that spoke without TLS to a TLS port with advice, in the
// client's protocol. Err is how the handshake ended; any other kind of stranger is not
// answered. The connection is the caller's to close.
func refusePlaintext(err error) {
	e, ok := errors.AsType[tls.RecordHeaderError](err)
	if !ok || e.Conn == nil {
		return
	}
	answer := v1.RefusePlaintext
	switch first := e.RecordHeader[0]; {
	case first == handshake.FirstByte:
		answer = handshake.RefusePlaintext
	case first < 'A' || first > 'Z': // no method of HTTP
		return
	}
	_ = e.Conn.SetDeadline(time.Now().Add(lastWords))
	if answer(e.Conn) != nil {
		return
	}
	// The input is read until its sender has seen the answer: to close before would reset the
	// connection, and the answer be lost.
	if c, ok := e.Conn.(*net.TCPConn); ok && c.CloseWrite() == nil {
		_, _ = io.Copy(io.Discard, c)
	}
}
