package redis

import (
	"crypto/tls"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

// The node has a certificate for its own address, and not for the host of the URL.
func TestNodeWithItsOwnCertificate(t *testing.T) {
	ca := tlstest.New(t, "ca")
	server, err := tlsfiles.Server(ca.Pair(t, "node"), "")
	if err != nil {
		t.Fatal(err)
	}
	l, err := tls.Listen("tcp", "127.0.0.1:0", server)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			conn.(*tls.Conn).HandshakeContext(t.Context())
			conn.Close()
		}
	}()
	for authority, trusted := range map[tlsfiles.Authority]bool{ca.Authority(): true, tlstest.New(t, "other").Authority(): false} {
		client, err := tlsfiles.Client("", authority, tlsfiles.Pair{})
		if err != nil {
			t.Fatal(err)
		}
		_, dial := Config{TLS: client}.secured(nil, "cluster.test")
		conn, err := dial(t.Context(), "tcp", l.Addr().String())
		if err == nil {
			conn.Close()
		}
		if (err == nil) != trusted {
			t.Errorf("with the authority %s: %v", authority, err)
		}
	}
}
