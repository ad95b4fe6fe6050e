package sidecar

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/server/sidecar/kar"
)

// timeouts say how long a client may take over the head of a request and over all of
// it, and how long a connection may be idle. Answers have no time limit: a call takes
// as long as its method.
type timeouts struct{ header, body, idle time.Duration }

var standardTimeouts = timeouts{header: 10 * time.Second, body: time.Minute, idle: 5 * time.Minute}

// maxStreams bounds the concurrent requests of one HTTP/2 connection. It is large, since an
// open request may wait for a nested call.
const maxStreams = 10_000

// serve answers the application: HTTP/1.1 and HTTP/2 without TLS on one port of
// the loopback interface.
func (s *sidecar) serve(ctx context.Context) {
	s.kar = kar.New(kar.Config{
		Worker: s.member.Worker, Host: s.host, Name: s.member.Name, Actors: s.cfg.Actors, Logger: s.cfg.Logger,
		Shutdown: func() { s.end(ending{byItself: true}) },
	})
	door := access.DoorOf(s.listener.Addr(), s.cfg.Token, s.cfg.Logger)
	s.server = v1.Serve(s.listener, paths(s.kar, v1.Guard(s.member.API, door), s.metrics()), web.Config{
		Hosts:      s.cfg.Hosts,
		ReadHeader: s.cfg.timeouts.header, Read: s.cfg.timeouts.body, Idle: s.cfg.timeouts.idle,
		Streams: maxStreams, Logger: s.cfg.Logger,
	})
	if s.cfg.Token == "" {
		s.cfg.Logger.Info(access.LinkMessage, "link", door.Link("http://"+s.listener.Addr().String()+"/ui/"))
	}
	for _, name := range s.cfg.Actors {
		go s.check(ctx, name)
	}
}

// paths sends a request to its face. A ServeMux would clean the path, and so
// redirect ids that hold slashes or dots.
func paths(karFace, face, metrics http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.URL.Path, "/v1/"), strings.HasPrefix(r.URL.Path, "/ui/"):
			face.ServeHTTP(w, r)
		case r.URL.Path == "/metrics":
			metrics.ServeHTTP(w, r)
		default:
			karFace.ServeHTTP(w, r)
		}
	})
}

// check tells in the log when the application listens, but does not host a
// type that it was said to.
func (s *sidecar) check(ctx context.Context, name string) {
	ok, err := s.host.Hosts(ctx, name)
	if err == nil && !ok {
		s.cfg.Logger.Error("the application does not host the actor type: its calls will be answered 404", "type", name)
	}
}
