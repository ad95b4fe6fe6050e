package sidecar_test

import (
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/server/sidecar"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// TestServerRestarts: the engine's server ends and comes back while a method runs in the
// application. The pair lives on, the method counts once, and its caller gets the answer. If
// the session was given up, the pair ends: the sidecar could not tell the requests of the lost attempt
// from others. A pair without a running method joins again.
func TestServerRestarts(t *testing.T) {
	platform.NeedUnixSockets(t)
	t.Run("resumed", func(t *testing.T) {
		p, restart := servedPair(t)
		answered := make(chan string, 1)
		go func() {
			_, b := p.do("POST", thing+"a/call/holdandcount", ``)
			answered <- b
		}()
		p.succeeds("b/call/holding")
		restart(false)
		p.succeeds("b/call/self")
		p.succeeds("b/call/release")
		if b := <-answered; b != `{"value":1}` {
			t.Errorf("it was answered %s, want one count", b)
		}
	})
	t.Run("given up", func(t *testing.T) {
		p, restart := servedPair(t)
		p.want("POST", thing+"a/call/holdandcount", ``, 202, "OK", "Pragma", "async")
		p.succeeds("b/call/holding")
		restart(true)
		select {
		case <-p.ended:
		case <-time.After(time.Minute):
			t.Fatal("the pair lives on with an attempt that was lost")
		}
		if !errors.Is(p.err, engine.ErrFenced) {
			t.Errorf("the pair has ended with %v", p.err)
		}
	})
	t.Run("given up while idle", func(t *testing.T) {
		p, restart := servedPair(t)
		restart(true)
		p.succeeds("b/call/self")
	})
}

func (p *running) succeeds(path string) {
	p.t.Helper()
	if s, b := p.do("POST", thing+path, ``); s >= 300 {
		p.t.Fatalf("%s: %d %s", path, s, b)
	}
}

// servedPair starts a pair on a server. restart replaces the server, with or without the session of the pair.
func servedPair(t *testing.T) (p *running, restart func(givenUp bool)) {
	dir, local := t.TempDir(), localtest.New("process")
	serve := func(eng engine.Engine) *remote.Server {
		s, err := remote.NewServer(eng.(remote.Host), remote.ServerConfig{App: "test", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		l, err := socket.Listen(t.Context(), filepath.Join(dir, remote.SocketName))
		if err != nil {
			t.Fatal(err)
		}
		s.Serve(l, "")
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	server := serve(local.Open(t, engine.Options{App: "test"}))
	return start(t, func(c *sidecar.Config) { c.Engine, c.Service = "pawl:"+dir, "" }), func(givenUp bool) {
		if err := server.Close(); err != nil {
			t.Fatal(err)
		}
		next := local.Crash(t)
		if givenUp {
			if _, err := next.Join(t.Context(), engine.Worker{Name: "embedded"}, nil); err != nil {
				t.Fatal(err)
			}
		}
		serve(next)
	}
}
