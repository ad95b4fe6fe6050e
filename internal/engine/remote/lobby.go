package remote

import (
	"context"
	"errors"
	"net"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// holdProbe is how long a standby lets a probe wait for it to become the leader.
const holdProbe = helloTimeout - time.Second

// Lobby receives the workers at a host that is the leader at times, and a standby at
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

// NewLobby returns the lobby of a standby. Workers must know the token, unless it is empty.
func NewLobby(app, token string) *Lobby {
	return &Lobby{app: app, token: token, changed: make(chan struct{})}
}

// LeadTo passes the workers that connect from now on to a server; nil: they are rejected.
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
	err = unavailable("this host is a standby; a URL with all hosts finds the leader: pawl://H1:7070,H2:7070,H3:7070")
	_ = answer(c, wire.KindRefusal, wire.Refusal{Error: *wire.ErrorOf(err), Later: true})
}

func otherApp(own, asked string) error {
	return unavailable("the server belongs to the application %q, not %q", own, asked)
}

// Surveyed is the answer of a host to Survey.
type Surveyed struct {
	Address string
	Last    engine.Position // the last record on its disk; 0: it has none
	Err     error           // why it has not answered
}

// Survey asks each host of a URL, pawl://H1:PORT,H2:PORT,H3:PORT, for the end of its journal. It needs no
// leader, and waits for no host that is down.
func Survey(ctx context.Context, u *url.URL, o engine.Options) []Surveyed {
	hosts := strings.Split(u.Host, ",")
	answers := make([]Surveyed, len(hosts))
	var asking sync.WaitGroup
	for i, host := range hosts {
		one, a := *u, &answers[i]
		one.Host, a.Address = host, host
		asking.Go(func() { a.Last, a.Err = surveyHost(ctx, &one, o) })
	}
	asking.Wait()
	return answers
}

func surveyHost(ctx context.Context, u *url.URL, o engine.Options) (engine.Position, error) {
	c, err := newClient(u, o)
	if err != nil {
		return 0, err
	}
	conn, _, _, err := c.greet(ctx, wire.Hello{Probe: true, Survey: true})
	if err == nil {
		_ = conn.Close()
	}
	switch r, isRefusal := errors.AsType[*refused](err); {
	case isRefusal && r.last != nil:
		return *r.last, nil
	case isRefusal, err == nil:
		return 0, errors.New("it does not tell the end of its journal")
	}
	return 0, err
}

// answerSurvey sends the result of last, which may be nil.
func answerSurvey(c net.Conn, last func() (engine.Position, error)) {
	refusal := wire.Refusal{Error: *wire.ErrorOf(unavailable("a survey joins nothing"))}
	if last != nil {
		if at, err := last(); err == nil {
			refusal.Last = &at
		}
	}
	_ = answer(c, wire.KindRefusal, refusal) // the other side reports it
}
