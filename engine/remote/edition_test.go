package remote

import (
	"net"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// A server begins to deliver when it has heard the hello, so a component of edition 2 must not say it to a server of 0.6.
func TestEdition2SaysNoHelloToAnOlderServer(t *testing.T) {
	for _, needsEditions := range []bool{false, true} {
		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		heard := make(chan string, 1)
		go func() {
			defer close(heard)
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			if h, err := handshake.Greet(conn, handshake.Protocol{Name: wire.Protocol.Name, Version: 3, Oldest: 3}, nil, false); err == nil {
				hello, _ := h.Hear(wire.HelloLimit)
				heard <- string(hello)
				_ = h.Say(nil)
			}
		}()
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		err = new(Client).shake(conn, "", []byte("hello"), needsEditions)
		_, _ = conn.Close(), listener.Close()
		if refused := err != nil && strings.Contains(err.Error(), "hosts nothing"); refused != needsEditions || (<-heard == "") != needsEditions {
			t.Errorf("a component that needs editions (%t) gets %v", needsEditions, err)
		}
	}
}
