package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

// ReadTimeout is how long a request may take to arrive.
const ReadTimeout = time.Minute

const (
	readHeaderTimeout = 10 * time.Second
	idleTimeout       = 2 * time.Minute
	closeTimeout      = 2 * time.Second
	maxStreams        = 1000
	// streamWindow bounds the bytes of a body that an HTTP/2 client sends ahead. A connection has room for the windows of all its
	// streams, so a body that its handler does not read yet delays no other.
	streamWindow = 128 << 10
)

// Config says how a Server treats its clients. Zero fields take the default.
type Config struct {
	// Hosts are names by which the server may be asked for, beside localhost and
	// addresses. Pages of these hosts may ask too.
	Hosts Hosts
	// AnyHost takes requests for any name: for a port with TLS, or one that asks for a
	// token. A page that was led there has neither the certificate nor the token.
	AnyHost bool
	// Refuse answers a request of a stranger's page; default: 403, with why as text.
	Refuse func(w http.ResponseWriter, r *http.Request, why error)

	// ReadHeader and Read bound the arrival of a request's head and of all of it; Idle
	// the time between requests. Default 10 s, ReadTimeout and 2 min. Answers have no
	// bound.
	ReadHeader, Read, Idle time.Duration
	// Streams bounds the concurrent requests of one HTTP/2 connection. Default 1000.
	Streams int
	Logger  *slog.Logger // default slog.Default()
}

// Server answers requests on a listener until it is closed.
type Server struct {
	http http.Server
	stop context.CancelFunc // ends the requests
	done sync.WaitGroup
}

// Serve begins to answer requests on l with h, over HTTP/1.1 and HTTP/2 without TLS.
// The server owns l. Close or Abort ends it.
func Serve(l net.Listener, h http.Handler, cfg Config) *Server {
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	base, stop := context.WithCancel(context.Background())
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true)
	streams := cmp.Or(cfg.Streams, maxStreams)
	s := &Server{stop: stop, http: http.Server{
		Handler:           stay(base, newGate(&cfg, l.Addr()).handler(h)),
		Protocols:         &protocols,
		ReadHeaderTimeout: cmp.Or(cfg.ReadHeader, readHeaderTimeout),
		ReadTimeout:       cmp.Or(cfg.Read, ReadTimeout),
		IdleTimeout:       cmp.Or(cfg.Idle, idleTimeout),
		HTTP2:             &http.HTTP2Config{MaxConcurrentStreams: streams, MaxReceiveBufferPerStream: streamWindow, MaxReceiveBufferPerConnection: streams * streamWindow},
		MaxHeaderBytes:    64 << 10,
		BaseContext:       func(net.Listener) context.Context { return base },
		ErrorLog:          slog.NewLogLogger(cfg.Logger.Handler(), slog.LevelDebug),
	}}
	s.done.Go(func() {
		if err := s.http.Serve(l); err != nil && !errors.Is(err, http.ErrServerClosed) {
			cfg.Logger.Error("serve HTTP", "address", l.Addr(), "error", err)
		}
	})
	return s
}

// Close stops listening, ends the contexts of all requests, lets them answer for two
// seconds, and closes the remaining connections. Close or Abort is called once.
func (s *Server) Close() error {
	s.stop()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = s.http.Close()
	}
	s.done.Wait()
	if err != nil {
		return fmt.Errorf("close server: %w", err)
	}
	return nil
}

// Abort closes all connections at once: nobody is answered any more.
func (s *Server) Abort() error {
	err := s.http.Close()
	s.stop()
	s.done.Wait()
	if err != nil {
		return fmt.Errorf("close server: %w", err)
	}
	return nil
}
