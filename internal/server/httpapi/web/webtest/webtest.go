// Package webtest has a listener in memory, so that a test of a server may run on
// virtual time.
package webtest

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"testing"
)

// Pipes is a [net.Listener] that accepts the connections sent on it. It passes for a Unix
// socket.
type Pipes chan net.Conn

// Accept implements net.Listener.
func (p Pipes) Accept() (net.Conn, error) {
	c, ok := <-p
	if !ok {
		return nil, net.ErrClosed
	}
	return c, nil
}

// Close implements net.Listener.
func (p Pipes) Close() error { close(p); return nil }

// Addr implements net.Listener.
func (p Pipes) Addr() net.Addr { return &net.UnixAddr{Name: "pipes", Net: "unix"} }

// Connect makes a connection.
func (p Pipes) Connect() net.Conn {
	here, there := net.Pipe()
	p <- there
	return here
}

// Get sends a request over c, unless it is empty, and reads the answer.
func Get(t testing.TB, c net.Conn, request string) (*http.Response, string) {
	t.Helper()
	if request != "" {
		if _, err := io.WriteString(c, request); err != nil {
			t.Fatal(err)
		}
	}
	resp, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatal(err)
	}
	text, _ := io.ReadAll(resp.Body)
	_ = resp.Body.Close()
	return resp, string(text)
}
