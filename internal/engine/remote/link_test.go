package remote_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
)

// sink is a worker that hosts A and never answers: it counts deliveries.
type sink struct {
	delivered chan engine.Delivery
	responses chan engine.Response
}

func newSink() *sink {
	return &sink{delivered: make(chan engine.Delivery, 1000), responses: make(chan engine.Response, 1000)}
}

func (s *sink) Deliver(d engine.Delivery)                   { s.delivered <- d }
func (s *sink) Respond(r engine.Response)                   { s.responses <- r }
func (*sink) Cancel(*engine.Request, *engine.Outcome, bool) {}
func (*sink) Interrupt(*engine.Request, engine.Mark)        {}
func (*sink) TryNow(*engine.Request, []engine.ID)           {}
func (*sink) Move(engine.Actor)                             {}
func (*sink) CallerGone(*engine.Request)                    {}
func (*sink) Revoke(*engine.Request)                        {}
func (*sink) Pause(engine.Actor, bool)                      {}
func (*sink) Forget(engine.Actor)                           {}
func (*sink) Begun(*engine.Request) (time.Time, bool)       { return time.Time{}, false }
func (*sink) Ask(context.Context, *engine.Question) ([]byte, error) {
	return nil, engine.ErrNoMethod
}

func (*sink) Read(context.Context, *engine.Request) (*engine.Outcome, error) {
	return nil, errors.New("no reader")
}

var hosting = []engine.Type{{Name: "A", Methods: []engine.Method{{Name: "go"}}}}

// cutter dials through to an address, and counts and cuts what goes through.
type cutter struct {
	net.Listener
	target atomic.Pointer[string]
	conns  chan net.Conn
	dark   atomic.Bool // takes no connection
}

func newCutter(t *testing.T, target string) *cutter {
	t.Helper()
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	c := &cutter{Listener: l, conns: make(chan net.Conn, 1000)}
	c.target.Store(&target)
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			if c.dark.Load() {
				_ = in.Close()
				continue
			}
			var d net.Dialer
			out, err := d.DialContext(context.Background(), "tcp", *c.target.Load())
			if err != nil {
				_ = in.Close()
				continue
			}
			c.conns <- in
			go func() { _, _ = io.Copy(out, in); _ = out.Close(); _ = in.Close() }()
			go func() { _, _ = io.Copy(in, out); _ = out.Close(); _ = in.Close() }()
		}
	}()
	return c
}

// cut ends all connections there are, and takes no other one until it is told
// where to.
func (c *cutter) cut() {
	c.dark.Store(true)
	for {
		select {
		case conn := <-c.conns:
			_ = conn.Close()
		default:
			return
		}
	}
}

// redirect takes connections to another server.
func (c *cutter) redirect(url string) {
	addr, _, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
	c.target.Store(&addr)
	c.dark.Store(false)
}

// through opens the engine of url through a cutter.
func through(t *testing.T, url string) (engine.Engine, *cutter) {
	t.Helper()
	rest := strings.TrimPrefix(url, "pawl://")
	addr, query, _ := strings.Cut(rest, "?")
	c := newCutter(t, addr)
	eng, err := engine.Open(t.Context(), "pawl://"+c.Addr().String()+"?"+query, engine.Options{App: "world"})
	if err != nil {
		t.Fatal(err)
	}
	<-c.conns // of the probe
	t.Cleanup(func() { _ = eng.Close() })
	return eng, c
}

func tell(s engine.Session, n int) *engine.Request {
	return &engine.Request{
		Frame: engine.Frame{ID: s.NewID(), Actor: engine.Actor{Type: "A", ID: fmt.Sprint(n)}},
		Step:  1, Kind: engine.KindTell, Method: "go", Payload: []byte("x"), Created: time.Unix(1, 0),
	}
}

// TestLinkCutAndBack cuts the connection of a session again and again while it
// sends: every request is recorded once, and every delivery comes once.
func TestLinkCutAndBack(t *testing.T) {
	h := localtest.New("process")
	_, url := serve(t, h.Open(t, engine.Options{App: "world"}), "tcp", remote.ServerConfig{App: "world", Grace: time.Minute})
	eng, cut := through(t, url)
	host := newSink()
	s, err := eng.Join(t.Context(), engine.Worker{Name: "a", Types: hosting}, host)
	if err != nil {
		t.Fatal(err)
	}
	const sends = 300
	for n := range sends {
		if n%10 == 5 {
			_ = (<-cut.conns).Close()
		}
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(s, n)}}); err != nil {
			t.Fatalf("send %d: %v", n, err)
		}
	}
	for n := range sends {
		if d := <-host.delivered; d.Request.Actor.ID != fmt.Sprint(n) {
			t.Fatalf("delivery %d is of actor %s", n, d.Request.Actor.ID)
		}
	}
	st, err := s.Operator().Stats(t.Context())
	if err != nil || st.InFlow != sends {
		t.Fatalf("%d requests are pending, want %d: %v", st.InFlow, sends, err)
	}
}

// TestFailedAfterTheGrace: a worker that does not come back is failed, its
// work moves, and what it still does is refused.
func TestFailedAfterTheGrace(t *testing.T) {
	h := localtest.New("process")
	_, url := serve(t, h.Open(t, engine.Options{App: "world"}), "tcp", remote.ServerConfig{App: "world", Grace: 20 * time.Millisecond, Heartbeat: time.Minute})
	eng, cut := through(t, url)
	lost, next := newSink(), newSink()
	s, err := eng.Join(t.Context(), engine.Worker{Name: "a", Types: hosting}, lost)
	if err != nil {
		t.Fatal(err)
	}
	conn := <-cut.conns
	if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(s, 1)}}); err != nil {
		t.Fatal(err)
	}
	d := <-lost.delivered
	direct, err := engine.Open(t.Context(), url, engine.Options{App: "world"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = direct.Close() })
	if _, err := direct.Join(t.Context(), engine.Worker{Name: "b", Types: hosting}, next); err != nil {
		t.Fatal(err)
	}
	cut.dark.Store(true)
	_ = conn.Close()
	if moved := <-next.delivered; moved.Request.ID != d.Request.ID || moved.Lost != 1 {
		t.Errorf("moved: %v, lost %d", moved.Request.ID, moved.Lost)
	}
	cut.dark.Store(false)
	<-s.Fenced()
	by := engine.Attempt{ID: d.Request.ID, Step: 1, N: 1}
	if _, err := s.Finish(by, &engine.Effects{}, &engine.Outcome{}); !errors.Is(err, engine.ErrFenced) {
		t.Errorf("finish of a fenced component: %v", err)
	}
}

// TestStrangers: whatever a stranger sends, it is dropped, and others are served.
func TestStrangers(t *testing.T) {
	h := localtest.New("process")
	_, url := serve(t, h.Open(t, engine.Options{App: "world"}), "tcp", remote.ServerConfig{App: "world"})
	addr, _, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
	say := func(text string) func(*testing.T, net.Conn) {
		return func(t *testing.T, c net.Conn) {
			if _, err := io.WriteString(c, text); err != nil {
				t.Error(err)
			}
		}
	}
	hello := func(h wire.Hello) func(*testing.T, net.Conn) {
		body, err := wire.Encode(h)
		if err != nil {
			t.Fatal(err)
		}
		return func(t *testing.T, c net.Conn) {
			if err := shake(c, body); err != nil {
				t.Fatal(err)
			}
			if f, err := wire.Read(c, wire.HelloLimit); err != nil || f.Kind != wire.KindRefusal {
				t.Errorf("it was answered with a frame of kind %d: %v", f.Kind, err)
			}
		}
	}
	for name, attack := range map[string]func(*testing.T, net.Conn){
		"rubbish":         say("GET / HTTP/1.1\r\n\r\n"),
		"half a greeting": say("\x00pawleng"),
		"rubbish for a hello": func(t *testing.T, c net.Conn) {
			if h, err := handshake.Greet(c, wire.Protocol, []byte("secret"), true); err != nil || h.Say([]byte("\xff\xff")) != nil {
				t.Error(err)
			}
		},
		"a wrong token": func(t *testing.T, c net.Conn) {
			h, err := handshake.Greet(c, wire.Protocol, []byte("wrong"), true)
			if err != nil || h.Say(nil) != nil {
				t.Fatal(err)
			}
			if _, err := h.Hear(0); !errors.Is(err, handshake.ErrSecret) {
				t.Errorf("it was answered: %v", err)
			}
		},
		"another application": hello(wire.Hello{App: "other"}),
		"a guessed session":   hello(wire.Hello{App: "world", Resume: true, Session: 1, Secret: make([]byte, 16)}),
	} {
		t.Run(name, func(t *testing.T) {
			var d net.Dialer
			c, err := d.DialContext(t.Context(), "tcp", addr)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = c.Close() }()
			_ = c.SetReadDeadline(time.Now().Add(time.Minute)) //nolint:forbidigo // a bound, not a wait
			attack(t, c)
			_ = c.(*net.TCPConn).CloseWrite()
			_, err = io.ReadAll(c)
			if ne, ok := errors.AsType[net.Error](err); ok && ne.Timeout() {
				t.Fatal("the connection is still open")
			}
		})
	}
	if _, err := engine.Open(t.Context(), url, engine.Options{App: "world"}); err != nil {
		t.Errorf("afterwards: %v", err)
	}
}

// TestTokenStaysHome: a worker joins without TLS, and its token is not in what it sends.
func TestTokenStaysHome(t *testing.T) {
	_, url := serve(t, localtest.New("process").Open(t, engine.Options{App: "world"}), "tcp", remote.ServerConfig{App: "world"})
	addr, query, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	passed := make(chan string, 1)
	go func() { // it passes on one connection
		var sent bytes.Buffer
		defer func() { passed <- sent.String() }()
		worker, err := l.Accept()
		if err != nil {
			return
		}
		server, err := new(net.Dialer).DialContext(context.Background(), "tcp", addr)
		if err != nil {
			_ = worker.Close()
			return
		}
		go func() { _, _ = io.Copy(worker, server); _ = worker.Close() }()
		_, _ = io.Copy(server, io.TeeReader(worker, &sent))
		_ = server.Close()
	}()
	eng, err := engine.Open(t.Context(), "pawl://"+l.Addr().String()+"?"+query, engine.Options{App: "world", NoWait: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = eng.Close() }()
	if sent := <-passed; !strings.Contains(sent, "world") || strings.Contains(sent, "secret") {
		t.Errorf("the component has sent %q", sent)
	}
}
