package remote

import (
	"net"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
)

// A server begins to deliver when it has heard the hello, so a component must not say it to a server that would ignore its options.
func TestNoHelloToAnOlderServer(t *testing.T) {
	of06, of07 := wire.Protocol, wire.Protocol
	of06.Version, of07.Version = 3, 4
	limited := engine.Type{OpenRuns: &engine.Limit{Name: "cases", AtOnce: 1}}
	for _, c := range []struct {
		server  handshake.Protocol
		hosted  engine.Type
		refused bool
	}{
		{of06, engine.Type{}, false},
		{of06, engine.Type{Edition: engine.Edition2}, true},
		{of07, engine.Type{Edition: engine.Edition2}, false},
		{of07, limited, true},
		{wire.Protocol, limited, false},
	} {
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
			if h, err := handshake.Greet(conn, c.server, nil, false); err == nil {
				hello, _ := h.Hear(wire.HelloLimit)
				heard <- string(hello)
				_ = h.Say(nil)
			}
		}()
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		err = new(Client).shake(conn, "", []byte("hello"), &engine.Component{Types: []engine.Type{c.hosted}})
		_, _ = conn.Close(), listener.Close()
		if refused := err != nil && strings.Contains(err.Error(), "hosts nothing"); refused != c.refused || (<-heard == "") != c.refused {
			t.Errorf("%+v: the component gets %v", c, err)
		}
	}
}
