package serve

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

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
