package socket_test

import (
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
)

func TestTLSEndsCleanlyAfterAWriteHasTimedOut(t *testing.T) {
	cfg, err := tlsfiles.Server(tlstest.New(t, "ours").Pair(t, "node"), "")
	if err != nil {
		t.Fatal(err)
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		c, err := tls.NewListener(socket.Intact(l), cfg).Accept()
		if err != nil {
			return
		}
		defer c.Close()
		c.Write([]byte("early"))
		c.SetWriteDeadline(time.Unix(1, 0))
		c.Write([]byte("late"))
	}()
	c, err := (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext(t.Context(), "tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if b, err := io.ReadAll(c); string(b) != "early" || err != nil {
		t.Errorf("the peer reads %q, and then: %v", b, err)
	}
}
