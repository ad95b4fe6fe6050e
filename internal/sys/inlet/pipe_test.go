package inlet

import (
	"errors"
	"net"
	"testing"

	"golang.org/x/net/nettest"
)

func TestPipeIsAConnection(t *testing.T) {
	nettest.TestConn(t, func() (here, there net.Conn, stop func(), err error) {
		l, accepted := New(&net.UnixAddr{}), make(chan net.Conn)
		go func() {
			c, _ := l.Accept()
			accepted <- c
		}()
		here, err = l.Dial(t.Context())
		return here, <-accepted, func() { _, _ = here.Close(), there.Close() }, err
	})
}

func TestDialAfterClose(t *testing.T) {
	l := New(&net.UnixAddr{})
	_ = l.Close()
	if _, err := l.Dial(t.Context()); !errors.Is(err, net.ErrClosed) {
		t.Fatal(err)
	}
}
