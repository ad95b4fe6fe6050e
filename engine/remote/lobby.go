package remote

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/remote/wire"
)

// holdProbe is how long a standby lets a probe wait for it to become the keeper.
const holdProbe = helloTimeout - time.Second

// Lobby receives the components at a host that is the keeper at times, and a standby at
// others. It is safe for concurrent use.
type Lobby struct {
	// Tokens and Last are as in ServerConfig. They are set before the lobby is used.
	Tokens func() []string
	Last   func() (engine.Position, error)

	app, token string

	mu      sync.Mutex
	server  *Server       // nil: the host is a standby
	changed chan struct{} // closed and replaced with server
}

// NewLobby returns the lobby of a standby. Components must know the token, unless it is empty.
func NewLobby(app, token string) *Lobby {
	return &Lobby{app: app, token: token, changed: make(chan struct{})}
}

// LeadTo passes the components that connect from now on to a server; nil: they are rejected.
func (l *Lobby) LeadTo(s *Server) {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.changed)
	l.server, l.changed = s, make(chan struct{})
}

// Receive serves a connection, and closes it. At a standby it returns when ctx ends, at the latest.
func (l *Lobby) Receive(ctx context.Context, c net.Conn) {
	l.mu.Lock()
	s, changed := l.server, l.changed
	if s != nil && s.track(c) {
		s.owned.Go(func() { s.connection(c, l.token) })
	}
	l.mu.Unlock()
	if s != nil {
		return
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	hello, err := hearHello(c, l.token, l.Tokens)
	if err != nil {
		return // the other side reports it
	}
	if hello.Survey {
		answerSurvey(c, l.Last)
		return
	}
	if hello.App != l.app {
		_ = answer(c, wire.KindRefusal, wire.Refusal{Error: *wire.ErrorOf(otherApp(l.app, hello.App))})
		return
	}
	if hello.Probe { // its sender asks again as soon as it has the answer
		select {
		case <-changed:
		case <-time.After(holdProbe):
		case <-ctx.Done():
		}
	}
	err = unavailable("this host is a standby; a URL with all hosts finds the keeper: pawl://H1:7070,H2:7070,H3:7070")
	_ = answer(c, wire.KindRefusal, wire.Refusal{Error: *wire.ErrorOf(err), Later: true})
}

func otherApp(own, asked string) error {
	return unavailable("the server is of the application %q, not %q", own, asked)
}
