package v1

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// SocketName is the name of the socket in a data directory.
const SocketName = socket.APIName

// sharings are the open sockets of this process, by data directory.
var sharings struct {
	sync.Mutex
	open map[string]*sharing
}

// sharing is one socket for all workers of this process that use the same
// data: the oldest living one answers.
type sharing struct {
	server *web.Server

	mu       sync.Mutex
	handlers []*Handler
}

func (s *sharing) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	h := s.handlers[0] // there is one until the server is closed
	s.mu.Unlock()
	h.ServeHTTP(w, r)
}

// ServeShared serves a Handler at the socket in the data directory dir. Several workers
// of one process may do so for one directory. Call the returned function once to stop
// serving.
func ServeShared(ctx context.Context, dir string, h *Handler) (func() error, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	sharings.Lock()
	defer sharings.Unlock()
	if s := sharings.open[dir]; s != nil {
		s.mu.Lock()
		s.handlers = append(s.handlers, h)
		s.mu.Unlock()
		return func() error { return s.leave(dir, h) }, nil
	}
	l, err := socket.Listen(ctx, filepath.Join(dir, SocketName))
	if err != nil {
		return nil, err
	}
	s := &sharing{handlers: []*Handler{h}}
	s.server = Serve(l, s, web.Config{Logger: h.cfg.Logger})
	if sharings.open == nil {
		sharings.open = map[string]*sharing{}
	}
	sharings.open[dir] = s
	return func() error { return s.leave(dir, h) }, nil
}

func (s *sharing) leave(dir string, h *Handler) error {
	sharings.Lock()
	defer sharings.Unlock()
	s.mu.Lock()
	last := len(s.handlers) == 1
	if !last {
		s.handlers = slices.DeleteFunc(s.handlers, func(other *Handler) bool { return other == h })
	}
	s.mu.Unlock()
	if !last {
		return nil
	}
	delete(sharings.open, dir)
	return s.server.Close()
}
