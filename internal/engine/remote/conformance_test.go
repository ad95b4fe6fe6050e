package remote_test

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// harness is a local engine behind a server: enginetest.Harness.
type harness struct {
	network string
	local   *localtest.Harness
	app     string
	server  *remote.Server
	served  engine.Engine
}

func newHarness(network, durability string) *harness {
	return &harness{network: network, local: localtest.New(durability)}
}

func (h *harness) Open(t *testing.T, o engine.Options) engine.Engine {
	t.Helper()
	h.app = o.App
	return h.connect(t, h.local.Open(t, o))
}

func (h *harness) Crash(t *testing.T) engine.Engine {
	t.Helper()
	return h.connect(t, h.local.Crash(t))
}

func (h *harness) Fail(t *testing.T, s engine.Session) {
	t.Helper()
	if err := h.server.Fail(s.Number()); err != nil {
		t.Fatal(err)
	}
	<-s.Fenced() // it has heard of it: a dead process does nothing any more
}

func (h *harness) Archive() engine.Archive { return h.served.(engine.Archive) }

// connect serves an engine, and gives it as a client sees it.
func (h *harness) connect(t *testing.T, eng engine.Engine) engine.Engine {
	t.Helper()
	server, url := serve(t, eng, h.network, remote.ServerConfig{App: h.app, Heartbeat: 20 * time.Second, Gather: time.Millisecond})
	h.server, h.served = server, eng
	c, err := engine.Open(t.Context(), url, engine.Options{App: h.app})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// serve offers an engine until the test ends, and gives the URL.
func serve(t *testing.T, eng engine.Engine, network string, cfg remote.ServerConfig) (*remote.Server, string) {
	t.Helper()
	token := "secret"
	if network == "unix" {
		if !platform.IsWine() {
			return serveIn(t, t.TempDir(), eng, cfg)
		}
		token = "long enough for no warning" // Wine has no Unix sockets, so there the test uses TCP
	}
	s, err := remote.NewServer(eng.(remote.Host), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	var lc net.ListenConfig
	l, err := lc.Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.Serve(l, token)
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return s, "pawl://" + l.Addr().String() + "?token_file=" + file
}

// serveIn offers an engine at the socket in dir until the test ends.
func serveIn(t *testing.T, dir string, eng engine.Engine, cfg remote.ServerConfig) (*remote.Server, string) {
	t.Helper()
	s, err := remote.NewServer(eng.(remote.Host), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s, listen(t, s, dir)
}

func listen(t *testing.T, s *remote.Server, dir string) (url string) {
	t.Helper()
	platform.NeedUnixSockets(t)
	l, err := socket.Listen(t.Context(), filepath.Join(dir, remote.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	s.Serve(l, "")
	return "pawl:" + dir
}

// TestConformance holds the engine, as workers elsewhere see it, to the suite
// that every engine must pass.
func TestConformance(t *testing.T) {
	enginetest.Run(t, func(*testing.T) enginetest.Harness { return newHarness("unix", "process") })
}

func TestConformanceOfOtherServers(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	for _, c := range []struct{ network, durability string }{{"unix", "disk"}, {"tcp", "process"}, {"tcp", "disk"}} {
		t.Run(c.network+" "+c.durability, func(t *testing.T) {
			enginetest.Run(t, func(*testing.T) enginetest.Harness { return newHarness(c.network, c.durability) })
		})
	}
}

func TestFlushesOfActions(t *testing.T) { enginetest.Flushes(t, newHarness("unix", "disk")) }
