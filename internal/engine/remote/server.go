package remote

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/sys/socket"
)

// Host is an engine that a server can offer: it lets a worker be declared
// failed. The local engine is one.
type Host interface {
	engine.Engine
	engine.Resumer
	FailWithin(ctx context.Context, s engine.Session) error
}

// ServerConfig says how a server treats workers. Zero fields take the default.
type ServerConfig struct {
	App       string        // required: the application's name
	Heartbeat time.Duration // silence after which a worker is failed; default 3 s
	Grace     time.Duration // in which a worker whose connection ended may come back; default 250 ms
	Epoch     uint64        // on one of several hosts: that of the engine, by which workers know the newest leader
	Gather    time.Duration // in which the workers of the last server may resume; default 1 s
	Logger    *slog.Logger  // default slog.Default()
	Process   uint64        // as in engine.Options

	// Tokens, unless it is nil, returns the present tokens, which replace the one of a listener that has one.
	Tokens func() []string
	// Lines serves a line to this shard until ctx ends. It is nil without other shards.
	Lines func(ctx context.Context, l *Line)
	// Last, on one of several hosts, returns the last record on its disk: see Survey.
	Last func() (engine.Position, error)
}

// helloTimeout bounds the handshake.
const helloTimeout = 5 * time.Second

// Server offers an engine to workers in other processes. Its methods are
// safe for concurrent use.
type Server struct {
	eng   Host
	cfg   ServerConfig
	trace trace.Recorder
	shard engine.Shard
	id    uint64 // tells it from those before and after it
	ctx   context.Context
	stop  context.CancelFunc
	owned sync.WaitGroup
	early atomic.Pointer[map[string]bool] // see noteEarly

	mu struct {
		sync.Mutex
		closed    bool
		listeners map[net.Listener]bool
		conns     map[net.Conn]bool // in their handshake, or serving
		agents    map[uint64]*agent // by session
	}
}

// NewServer makes a server of an engine, which stays the caller's.
//
// The engine then waits for the workers of its last server, and so does its Join: call
// Serve first.
func NewServer(eng Host, cfg ServerConfig) (*Server, error) {
	switch {
	case cfg.App == "":
		return nil, errors.New("make server: no application is named")
	case cfg.Heartbeat < 0 || cfg.Grace < 0 || cfg.Gather < 0:
		return nil, errors.New("make server: a time-out is negative")
	}
	if cfg.Heartbeat == 0 {
		cfg.Heartbeat = 3 * time.Second
	}
	if cfg.Grace == 0 {
		cfg.Grace = 250 * time.Millisecond
	}
	if cfg.Gather == 0 {
		cfg.Gather = time.Second
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if cfg.Process == 0 {
		cfg.Process = process
	}
	s := &Server{eng: eng, cfg: cfg, trace: trace.Of(eng), id: binary.NativeEndian.Uint64(newSecret())}
	s.ctx, s.stop = context.WithCancel(context.Background())
	s.mu.listeners, s.mu.conns, s.mu.agents = map[net.Listener]bool{}, map[net.Conn]bool{}, map[uint64]*agent{}
	if x, ok := eng.(Sharded); ok {
		s.shard = x.Shard()
	}
	if x, ok := eng.(Examined); ok {
		x.ExamineWith(s.examineConnections)
	}
	eng.Gather(cfg.Gather)
	return s, nil
}

// Serve takes workers that connect to l, until Close. They must prove that they know
// token, unless it is empty. The server owns l.
func (s *Server) Serve(l net.Listener, token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		_ = l.Close()
		return
	}
	s.mu.listeners[l] = true
	s.owned.Go(func() {
		for {
			c, err := l.Accept()
			if errors.Is(err, net.ErrClosed) || s.ctx.Err() != nil {
				return
			}
			if err != nil {
				s.cfg.Logger.Warn("engine server: accept", "address", l.Addr().String(), "error", err)
				time.Sleep(10 * time.Millisecond) // out of descriptors: there is no event to wait for
				continue
			}
			if s.track(c) {
				s.owned.Go(func() { s.connection(c, token) })
			}
		}
	})
}

func (s *Server) track(c net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		_ = c.Close()
		return false
	}
	s.mu.conns[c] = true
	return true
}

// Close tells the workers that the server ends, and returns when none of its goroutines
// runs any more. If the engine is closed next, their sessions continue at the next server.
func (s *Server) Close() error {
	s.mu.Lock()
	s.mu.closed = true
	agents := slices.Collect(maps.Values(s.mu.agents))
	var errs []error
	for l := range s.mu.listeners {
		if err := l.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	s.mu.Unlock()
	s.stop()
	for _, a := range agents {
		<-a.told
	}
	s.mu.Lock()
	for c := range s.mu.conns {
		_ = c.Close()
	}
	s.mu.Unlock()
	s.owned.Wait()
	return errors.Join(errs...)
}

// Fail declares the worker of a session failed, as if it had died.
func (s *Server) Fail(session uint64) error {
	s.mu.Lock()
	a := s.mu.agents[session]
	s.mu.Unlock()
	if a == nil {
		return fmt.Errorf("fail session %d: no process has it", session)
	}
	return s.eng.FailWithin(s.ctx, a.session)
}

// connection serves one connection from its first byte.
func (s *Server) connection(c net.Conn, token string) {
	defer func() {
		_ = c.Close()
		s.mu.Lock()
		delete(s.mu.conns, c)
		s.mu.Unlock()
	}()
	hello, err := hearHello(c, token, s.cfg.Tokens)
	if err != nil {
		level := slog.LevelDebug
		if errors.Is(err, handshake.ErrSecret) || errors.Is(err, handshake.ErrVersion) { // it may be a worker
			level = slog.LevelWarn
		}
		s.cfg.Logger.Log(s.ctx, level, "engine server: a connection that did not complete the handshake was dropped", "peer", c.RemoteAddr().String(), "error", err)
		return
	}
	r, later := bufio.NewReaderSize(socket.Quick(c), 64<<10), false
	switch {
	case hello.Survey:
		answerSurvey(c, s.cfg.Last)
		return
	case hello.App != s.cfg.App:
		err = otherApp(s.cfg.App, hello.App)
	case s.shard.Fits(shardOf(hello)) != nil:
		err = s.shard.Fits(shardOf(hello))
	case hello.Line && s.cfg.Lines != nil:
		s.serveLine(c, r)
		return
	case s.isStranger(hello):
		_ = answer(c, wire.KindRefusal, wire.Refusal{Error: *wire.ErrorOf(errOtherData), Server: s.id, Later: true, OtherData: true})
		return
	case hello.Export:
		err = s.export(c)
	case hello.Probe:
		_ = s.welcome(c, wire.Welcome{Epoch: s.cfg.Epoch})
		return
	case hello.Resume:
		err = s.resume(c, r, hello)
	default:
		err = s.join(c, r, hello)
		later = errors.Is(err, engine.ErrUnavailable)
	}
	if err != nil {
		level := slog.LevelWarn
		switch {
		case errors.Is(err, engine.ErrFenced): // it is of the server before, or failed, and knows now
			level = slog.LevelInfo
		case later: // it tries again, and says so
			level = slog.LevelDebug
		}
		s.cfg.Logger.Log(s.ctx, level, "engine server: a process was refused", "component", hello.Member.Name, "error", err)
		_ = answer(c, wire.KindRefusal, wire.Refusal{Error: *wire.ErrorOf(err), Server: s.id, Later: later})
	}
}

// hearHello shakes hands with a worker, and returns its Hello if it knows the token.
func hearHello(c net.Conn, token string, renewed func() []string) (*wire.Hello, error) {
	if err := c.SetDeadline(time.Now().Add(helloTimeout)); err != nil {
		return nil, err
	}
	shake, err := handshake.Greet(c, wire.Protocol, []byte(token), false)
	if err != nil {
		return nil, err
	}
	if token != "" {
		shake.Renew(renewed)
	}
	b, err := shake.Hear(wire.HelloLimit)
	if err != nil {
		return nil, err
	}
	var h wire.Hello
	if err := wire.Decode(b, &h); err != nil {
		return nil, err
	}
	return &h, shake.Say(nil)
}

func unavailable(format string, args ...any) error {
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf(format, args...)}
}

func (s *Server) welcome(c net.Conn, w wire.Welcome) error {
	w.Heartbeat, w.Traced, w.Server = int64(s.cfg.Heartbeat), s.trace != nil, s.id
	if w.Shards = s.shard.Count; w.Shards > 0 {
		w.Origin = s.shard.Origin
	}
	if x, ok := s.eng.(Sharded); ok && w.Shards > 1 && w.Session == 0 {
		now := x.Shard()
		w.ShardIDs = now.IDs[:w.Shards]
	}
	return answer(c, wire.KindWelcome, w)
}

// answer sends the answer to a Hello. It has its own deadline, since a join may have used up that of the handshake.
func answer(c net.Conn, kind wire.Kind, message any) error {
	if err := c.SetWriteDeadline(time.Now().Add(helloTimeout)); err != nil {
		return err
	}
	return send(c, kind, message)
}

func send(w io.Writer, kind wire.Kind, message any) error {
	body, err := wire.Encode(message)
	if err != nil {
		return err
	}
	_, err = w.Write(wire.Append(nil, wire.Frame{Kind: kind, Body: body}))
	return err
}

// join makes the worker a member, and serves it.
func (s *Server) join(c net.Conn, r *bufio.Reader, h *wire.Hello) error {
	a := newAgent(s, h, newSecret())
	claim := engine.Claim{Member: engine.Member{Worker: h.Member}, Home: s.isHome(h)}
	if a.lasting = h.Process != 0; a.lasting {
		claim.Secret = a.secret
	}
	ctx, cancel := context.WithTimeout(s.ctx, helloTimeout)
	defer cancel()
	session, err := s.eng.JoinLasting(ctx, claim, a)
	if err != nil {
		a.end()
		if ctx.Err() != nil { // the worker tries again
			return unavailable("the engine has not committed the join within %v, because its disk or database is slow or unreachable: %v", helloTimeout, err)
		}
		return err
	}
	a.admitted.Store(true)
	s.enrol(a, session)
	members := session.Members()
	s.owned.Go(func() { a.introduce(members) })
	w := wire.Welcome{Session: session.Number(), Secret: a.secret, Origin: session.Origin(), Members: members.All()}
	a.attach(c, r, w, 0)
	return nil
}

// enrol makes a the agent of a session until that ends.
func (s *Server) enrol(a *agent, session engine.Lasting) {
	a.session = session
	close(a.joined)
	s.mu.Lock()
	s.mu.agents[session.Number()] = a
	s.noteEarly(a)
	s.mu.Unlock()
	s.owned.Go(a.watch)
	s.owned.Go(a.preload)
}

func newSecret() []byte {
	b := make([]byte, 16)
	rand.Read(b) // never fails
	return b
}

// relayed returns engine.Stats.Relayed.
func (s *Server) relayed() (sessions []uint64) {
	s.mu.Lock()
	agents := maps.Clone(s.mu.agents)
	s.mu.Unlock()
	for session, a := range agents {
		a.mu.Lock()
		if a.conn != nil && bus.Carries(a.conn) {
			sessions = append(sessions, session)
		}
		a.mu.Unlock()
	}
	slices.Sort(sessions)
	return sessions
}
