package remote

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
)

// SocketName is the name of the socket for workers in a data directory that
// is served.
const SocketName = socket.EngineName

// defaultRejoin is for how long a worker tries to join again when its server
// went away.
const defaultRejoin = 5 * time.Minute

// forever is the time for joining again that has no limit in practice.
const forever = 100 * 365 * 24 * time.Hour

func init() {
	engine.Register("pawl", Open)
	engine.Register("pawl+unix", Open)
}

// Client is an engine that a server elsewhere hosts. It implements
// engine.Engine.
type Client struct {
	network, addr string
	dialer        Dialer        // nil: the server is at addr
	finder        *finder       // the dialer, if the client owns it
	mostPause     time.Duration // between two attempts to reach the server
	token         secret.Token
	tokens        func() []string // reads its file again; nil: there is no token
	tls           *tls.Config
	mutualTLS     bool // the client shows a certificate, so the server may have no token
	app           string
	log           *slog.Logger
	fatal         fatalRequests
	traced        bool
	rejoin        time.Duration
	random        func() uint64
	noWait        bool
	isGuest       bool         // see engine.Options
	process       uint64       // see wire.Hello
	shard         engine.Shard // that the URL names; after the probe it has the Origin of the data

	away func(shard int) bool // see ConnectLater; nil for other clients

	origin    atomic.Pointer[engine.Origin] // nil before the first join
	anyOrigin bool                          // origin stays nil
	refusing  atomic.Bool                   // a server has had other data since the last join
	refusedAt atomic.Int64                  // when it last logged that a server has other data, Unix ns

	mu       sync.Mutex
	closed   bool
	sessions map[*session]bool
}

var _ interface {
	engine.Engine
	trace.Source
} = (*Client)(nil)

// Open connects to a server: pawl://HOST:PORT, or pawl:DIR or
// pawl+unix://DIR for the data directory, or socket, of one on this machine.
// The package comment lists the parameters. A server that cannot be reached is waited
// for until ctx ends, and the log says so; one that is of another application, or does
// not take the token, is an error at once.
func Open(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
	open := openServer
	if u.Scheme == "pawl" && strings.Contains(u.Host, ",") {
		open = openHosts
	}
	c, err := open(ctx, u, o)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", engine.Redact(u.String()), err)
	}
	return c, nil
}

func openServer(ctx context.Context, u *url.URL, o engine.Options) (*Client, error) {
	c, err := newClient(u, o)
	if err != nil {
		return nil, err
	}
	return c, c.probe(ctx)
}

// probe waits for the server, and learns whether it records a trace.
func (c *Client) probe(ctx context.Context) error {
	conn, _, w, err := c.reach(ctx, wire.Hello{Probe: true})
	if err != nil {
		return err
	}
	c.traced, c.shard.Origin = w.Traced, w.Origin
	copy(c.shard.IDs[:], w.ShardIDs)
	_ = conn.Close() // the server may have closed it, or the route
	return nil
}

func newClient(u *url.URL, o engine.Options) (*Client, error) {
	c := emptyClient(o)
	path := u.Host + u.Path
	if u.Opaque != "" {
		var err error
		if path, err = url.PathUnescape(u.Opaque); err != nil {
			return nil, err
		}
	}
	switch {
	case u.Scheme == "pawl" && u.Opaque == "" && u.Host != "":
		if u.Path != "" && u.Path != "/" {
			return nil, errors.New("the URL has a path after the host: write pawl://HOST:PORT, or pawl:DIR for a directory")
		}
		c.network, c.addr = "tcp", u.Host
		if u.Port() == "" {
			c.addr = net.JoinHostPort(u.Hostname(), "7070")
		}
	case path == "":
		return nil, errors.New("no server is named: write pawl://HOST:PORT, or pawl:./data")
	default:
		c.network, c.addr = "unix", path
	}
	return c, c.parameters(u)
}

func emptyClient(o engine.Options) *Client {
	c := &Client{shard: o.Shard, app: o.App, log: o.Logger, noWait: o.NoWait, isGuest: o.Guest, process: cmp.Or(o.Process, process), rejoin: defaultRejoin, random: o.Random, mostPause: 500 * time.Millisecond, sessions: map[*session]bool{}}
	if c.random == nil {
		c.random = engine.Random
	}
	if c.log == nil {
		c.log = slog.Default()
	}
	c.log = wording.Logger(c.log)
	return c
}

// parameters reads those of the URL.
func (c *Client) parameters(u *url.URL) error {
	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return err
	}
	c.token.Text = strings.TrimSpace(os.Getenv("PAWL_TOKEN"))
	var authority tlsfiles.Authority
	var own tlsfiles.Pair
	for name := range q {
		v := q.Get(name)
		switch name {
		case "token_file":
			if err := c.token.Read(v); err != nil {
				return fmt.Errorf("parameter token_file: %w", err)
			}
		case "rejoin":
			if c.rejoin, err = engine.ParseAge(v); err != nil {
				return fmt.Errorf("parameter rejoin: %q is not a duration, such as 5m or 0", v)
			}
		case "shards":
			if c.shard.Count = 1; v != "1" {
				return fmt.Errorf("parameter shards: %q is not 1: only PostgreSQL and Kafka have several shards", v)
			}
		case "ca":
			authority = tlsfiles.Authority(v)
		case "cert":
			own.Cert = v
		case "key":
			own.Key = v
		default:
			return fmt.Errorf("unknown parameter %q (there are: ca, cert, key, rejoin, shards, token_file)", name)
		}
	}
	return c.secure(authority, own)
}

// secure prepares TLS, if it is asked for.
func (c *Client) secure(authority tlsfiles.Authority, own tlsfiles.Pair) error {
	host, _, _ := net.SplitHostPort(c.addr)
	var err error
	if c.tls, err = tlsfiles.Client(host, authority, own); err != nil {
		return fmt.Errorf("parameters ca, cert and key: %w", err)
	}
	if c.tls != nil && c.network != "tcp" {
		return errors.New("TLS on a socket of this machine: leave the parameters ca, cert and key out")
	}
	if c.network != "tcp" {
		c.token = secret.Token{} // the server asks for none on its socket
		return nil
	}
	c.tokens, c.mutualTLS = c.token.Renewing(""), own.Cert != ""
	c.token.Host, c.token.TLS = host, c.tls != nil
	for _, why := range c.token.Exposed() {
		c.log.Warn("others could join the engine", "server", c.addr, "error", why)
	}
	return nil
}

// greet connects, says hello and reads the answer.
func (c *Client) greet(ctx context.Context, h wire.Hello) (net.Conn, *bufio.Reader, *wire.Welcome, error) {
	h.App, h.Known, h.Shard, h.Shards = c.app, c.origin.Load(), c.shard.Index, c.shard.Count
	body, err := wire.Encode(h)
	if err != nil {
		return nil, nil, nil, err
	}
	conn, token, err := c.dial(ctx)
	if err != nil {
		return nil, nil, nil, unavailable("%w: %w", errUnreached, err)
	}
	r := bufio.NewReaderSize(socket.Quick(conn), 64<<10)
	w, err := c.hello(ctx, conn, r, token, body)
	if err = c.checkOrigin(&h, w, err); err != nil {
		_ = conn.Close()
		return nil, nil, nil, err
	}
	return conn, r, w, nil
}

// dial connects to the server, and returns the token that it wants to see proved.
func (c *Client) dial(ctx context.Context) (conn net.Conn, token string, err error) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	if c.dialer != nil {
		return c.dialer.Dial(ctx)
	}
	conn, err = c.dialAddress(ctx)
	if c.tokens != nil {
		return conn, c.tokens()[0], err
	}
	if err != nil || c.mutualTLS || !owner.Reaches(conn) {
		return conn, "", err
	}
	// The file is read now, since the server may have made it while this client waited.
	if own := owner.Find(); own != "" {
		token = own.At(conn.RemoteAddr())
	}
	return conn, token, nil
}

func (c *Client) dialAddress(ctx context.Context) (net.Conn, error) {
	if c.tls != nil {
		return (&tls.Dialer{Config: c.tls}).DialContext(ctx, c.network, c.addr)
	}
	if c.network == "unix" {
		path := c.addr
		if fi, err := os.Stat(path); err == nil && fi.IsDir() { // it may be made while we wait
			path = filepath.Join(path, SocketName)
		} else {
			path, _ = socket.Beside(path, SocketName)
		}
		return socket.Dial(ctx, path)
	}
	var d net.Dialer
	return d.DialContext(ctx, c.network, c.addr)
}

func (c *Client) hello(ctx context.Context, conn net.Conn, r *bufio.Reader, token string, body []byte) (*wire.Welcome, error) {
	defer handshake.Expire(ctx, conn)()
	if err := conn.SetDeadline(time.Now().Add(2 * helloTimeout)); err != nil {
		return nil, unavailable("%w", err)
	}
	if err := c.shake(conn, token, body); err != nil {
		return nil, err
	}
	f, err := wire.Read(r, wire.BodyLimit)
	if err != nil {
		return nil, unavailable("the engine's server went away: %w", err)
	}
	switch f.Kind {
	case wire.KindWelcome:
		var w wire.Welcome
		if err := wire.Decode(f.Body, &w); err != nil {
			return nil, unavailable("%w", err)
		}
		if w.Heartbeat <= 0 {
			return nil, unavailable("the server's heartbeat is %d", w.Heartbeat)
		}
		_ = conn.SetDeadline(time.Time{}) // if the connection has ended, its next use says so
		return &w, nil
	case wire.KindRefusal:
		var x wire.Refusal
		if err := wire.Decode(f.Body, &x); err != nil {
			return nil, unavailable("%w", err)
		}
		if x.OtherData {
			return nil, errOtherData
		}
		return nil, &refused{server: x.Server, later: x.Later, last: x.Last, err: x.Error.Err()}
	}
	return nil, unavailable("the server answers a hello with a frame of kind %d", f.Kind)
}

// shake shakes hands with the server, and says hello.
func (c *Client) shake(conn net.Conn, token string, hello []byte) error {
	h, err := handshake.Greet(conn, wire.Protocol, []byte(token), true)
	if err == nil {
		err = h.Say(hello)
	}
	if err == nil {
		_, err = h.Hear(0)
	}
	switch {
	case errors.Is(err, handshake.ErrSecret):
		return unavailable("the token is missing or wrong: set PAWL_TOKEN, or token_file in the engine's URL, to the server's token. A server that was given none has that in ~/.pawl/token of its user: %w", err)
	case errors.Is(err, handshake.ErrPlaintext):
		return unavailable("%w: add ?ca=FILE (and &cert=FILE&key=FILE for mutual TLS) to the engine's URL", err)
	case err != nil:
		return unavailable("shake hands with the engine's server: %w", err)
	}
	return nil
}

// refused is the error of a server that does not take a worker.
type refused struct {
	server uint64
	later  bool             // it may take it later
	last   *engine.Position // answers a survey
	err    error
}

// Error returns the server's message.
func (r *refused) Error() string { return r.err.Error() }

// Unwrap gives the error as it was at the server.
func (r *refused) Unwrap() error { return r.err }

// Join implements engine.Engine. It waits for a server as Open does, and for the end of a
// session that a worker of the same name has there.
func (c *Client) Join(ctx context.Context, m engine.Worker, h engine.Handler) (engine.Session, error) {
	hello, lister := c.helloOf(m, h)
	conn, r, w, err := c.reach(ctx, hello)
	if err != nil {
		return nil, err
	}
	s := newSession(c, m, h, lister, w)
	if err := c.add(s); err != nil {
		_ = conn.Close()
		return nil, err
	}
	go s.run(conn, r)
	return s, nil
}

// helloOf returns the Hello of a join, and the handler as a lister if the session is to outlive its server.
func (c *Client) helloOf(m engine.Worker, h engine.Handler) (wire.Hello, engine.Lister) {
	hello := wire.Hello{Member: m, Process: c.process}
	lister, lasting := h.(engine.Lister)
	if !lasting || c.rejoin == 0 {
		lister, hello.Process = nil, 0
	}
	return hello, lister
}

func (c *Client) add(s *session) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return unavailable("the engine is closed")
	}
	c.sessions[s] = true
	return nil
}

// Close implements engine.Engine.
func (c *Client) Close() error {
	c.mu.Lock()
	c.closed = true
	var all []*session
	for s := range c.sessions {
		all = append(all, s)
	}
	c.mu.Unlock()
	for _, s := range all {
		s.end()
		<-s.over
	}
	if c.finder != nil {
		c.finder.close()
	}
	return nil
}

// Trace implements trace.Source: if the server records a trace, the events of this
// process's dispatchers are sent to it.
func (c *Client) Trace() trace.Recorder {
	if !c.traced {
		return nil
	}
	return recorder{c}
}

// recorder sends a dispatcher's events over its session.
type recorder struct{ c *Client }

// Record implements trace.Recorder.
func (r recorder) Record(events ...trace.Event) {
	for _, e := range events {
		if s := r.c.sessionWith(e.Session); s != nil {
			e.Seq = s.traced.Add(1)
			if body, err := wire.Encode(wire.Trace{Events: []trace.Event{e}}); err == nil {
				s.out.keep(kept{kind: wire.KindTrace, body: body})
			}
		}
	}
}

// sessionWith returns the living session with a number, or nil.
func (c *Client) sessionWith(number uint64) *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.sessions {
		if s.Number() == number {
			return s
		}
	}
	return nil
}

// Seen implements trace.Recorder: no records are traced here.
func (recorder) Seen() uint64 { return 0 }
