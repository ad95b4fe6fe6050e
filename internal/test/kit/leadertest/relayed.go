package leadertest

import (
	"bytes"
	"crypto/rand"
	"io"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/relay"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
)

// Apart has the parameter by which no other process can connect to a leader. The leader listens at 127.0.0.1.
const Apart = "&advertise=127.0.0.2"

// RelayedConformance runs package enginetest on workers that reach their leader through the relay. Empty returns the URL of an empty engine.
func RelayedConformance(t *testing.T, empty func(*testing.T) string) {
	enginetest.Run(t, func(t *testing.T) enginetest.Harness {
		sys, cfg, err := leader.Resolve(t.Context(), parse(t, empty(t)), engine.Options{App: App, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		report := func(err error) { t.Errorf("the relay has no connection: %v", err) }
		h := &relayedHarness{harness: harness{sys: sys}, bell: cfg.Bus.Bell(), leader: relay.New(cfg.Bus, false, report), worker: relay.New(cfg.Bus, false, report)}
		cfg.Bus.OnBell(h.leader.Receive)
		t.Cleanup(h.leader.Close)
		t.Cleanup(h.worker.Close)
		return h
	})
}

// relayedHarness implements enginetest.Harness.
type relayedHarness struct {
	harness
	bell           string
	leader, worker *relay.Node
	server         *remote.Server
}

func (h *relayedHarness) Open(t *testing.T, o engine.Options) engine.Engine {
	t.Helper()
	h.harness.Open(t, o)
	return h.connect(t)
}

func (h *relayedHarness) Crash(t *testing.T) engine.Engine {
	t.Helper()
	h.harness.Crash(t)
	return h.connect(t)
}

func (h *relayedHarness) Fail(t *testing.T, s engine.Session) {
	t.Helper()
	if err := h.server.Fail(s.Number()); err != nil {
		t.Fatal(err)
	}
	<-s.Fenced() // a dead process does nothing any more
}

func (h *relayedHarness) Archive() engine.Archive { return h.eng }

// connect serves the open engine, and returns it as a worker in the relay sees it.
func (h *relayedHarness) connect(t *testing.T) engine.Engine {
	t.Helper()
	server, err := remote.NewServer(h.eng, remote.ServerConfig{App: h.options.App, Heartbeat: 20 * time.Second, Gather: time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	door, err := h.leader.Listen(h.bell)
	if err != nil {
		t.Fatal(err)
	}
	token, file := rand.Text(), filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	server.Serve(door, token)
	h.server = server
	c, err := engine.Open(t.Context(), "pawl://"+h.bridge(t, door.Address())+"?token_file="+url.QueryEscape(file), engine.Options{App: h.options.App})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// bridge returns an address whose connections continue in the relay. The suite needs a client of one fixed server, which does not
// join again after it was declared failed.
func (h *relayedHarness) bridge(t *testing.T, door []byte) string {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // either end may close
		_ = to.Close()
	}
	go func() {
		for near, err := l.Accept(); err == nil; near, err = l.Accept() {
			far, err := h.worker.Dial(t.Context(), h.bell, door)
			if err != nil {
				_ = near.Close()
				continue
			}
			go pass(near, far)
			go pass(far, near)
		}
	}()
	return l.Addr().String()
}

// sessionEnded is what a worker logs when it has to join again, which repeats its work in progress.
const sessionEnded = "remote engine: the session has ended"

// sessionEnd is a log that notes the end of a session.
type sessionEnd struct{ atomic.Bool }

func (e *sessionEnd) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(sessionEnded)) {
		e.Store(true)
	}
	return len(line), nil
}

// KeepsSessions requires that the application works, and that no living process has lost its session so far.
func (s *Site) KeepsSessions() {
	s.t.Helper()
	if s.Works(); s.ended.Load() {
		s.t.Error("the caller has lost its session")
	}
	for name, p := range s.processes {
		if strings.Contains(p.Output(), sessionEnded) {
			s.t.Errorf("process %s has lost its session", name)
		}
	}
}
