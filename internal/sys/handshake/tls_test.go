package handshake_test

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

// wrapped is a connection that hides its TLS session, but for NetConn.
type wrapped struct{ net.Conn }

func (w wrapped) NetConn() net.Conn { return w.Conn }

// TestRelayOverTLS: a relay that has a certificate of the authority, so that both sides take it for the other one, and
// passes all they say between two TLS sessions, is refused. One that passes the bytes of one session is not noticed.
func TestRelayOverTLS(t *testing.T) {
	ca := tlstest.New(t, "ours")
	own := ca.Pair(t, "node")
	server, err := tlsfiles.Server(own, ca.Authority())
	if err != nil {
		t.Fatal(err)
	}
	client, err := tlsfiles.Client("node", ca.Authority(), own)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name  string
		relay func(toD, toX net.Conn) (net.Conn, net.Conn)
		want  error
	}{
		{"one session", func(toD, toX net.Conn) (net.Conn, net.Conn) { return toD, toX }, nil},
		{"two sessions", func(toD, toX net.Conn) (net.Conn, net.Conn) { return tls.Server(toD, server), tls.Client(toX, client) }, handshake.ErrSecret},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, nearD := ends(t)
			nearX, x := ends(t)
			toD, toX := c.relay(nearD.Conn, nearX.Conn)
			go func() { _, _ = io.Copy(toX, toD); _ = toX.Close() }()
			go func() { _, _ = io.Copy(toD, toX); _ = toD.Close() }()
			s := side{protocol, string(secret), "hello"}
			heardD, heardX, errD, errX := both(s, s, tls.Client(d, client), wrapped{tls.Server(x, server)})
			if !errors.Is(errD, c.want) || !errors.Is(errX, c.want) || (heardD+heardX == "") != (c.want != nil) {
				t.Errorf("%q, %v; %q, %v", heardD, errD, heardX, errX)
			}
		})
	}
}
