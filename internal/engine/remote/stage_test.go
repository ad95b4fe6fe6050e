package remote_test

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// stage is a server that is replaced, with its workers, on virtual time.
type stage struct {
	*enginetest.World
	ending string // of a server: one of endings
	client *enginetest.Node

	net     *memnet.Network
	disk    *memdisk.Disk
	options engine.Options
	eng     engine.Engine
	server  *remote.Server
	host    *memnet.Host // of the server
	addr    atomic.Value

	processes sync.Map                            // *process, by the name of the worker
	wrap      func(engine.Session) engine.Session // nil: sessions are not wrapped
	wrapHost  func(remote.Host) remote.Host       // nil: the engine of a server is not wrapped
	wrapConn  func(net.Conn) net.Conn             // nil: the connections of workers are not wrapped
	detour    atomic.Int64                        // nanoseconds that are added to the latency
}

// A server is killed; or it is closed, and the next one opens a checkpoint; or the next
// one is killed too, when it has taken the listings and before anyone has heard of that.
var endings = []string{"killed", "closed", "twice"}

// latency is that of the network.
const latency = time.Millisecond

// perform plays a scene, and checks its trace.
func perform(t *testing.T, ending string, play func(*stage)) {
	synctest.Test(t, func(t *testing.T) {
		s := &stage{ending: ending, disk: memdisk.New(1)}
		s.net = memnet.New(func() time.Duration { return latency + time.Duration(s.detour.Load()) })
		t.Cleanup(func() { s.stop(); s.pass(time.Minute) })
		s.World = enginetest.NewWorld(t, cast{s})
		s.scripts()
		s.client = s.Node("None")
		play(s)
		s.settle()
		s.Allowed()
	})
}

// scripts gives the types A and B their methods.
func (s *stage) scripts() {
	add := func(x *enginetest.Scene) dispatch.Result {
		x.Say("%s runs", x.Arg())
		x.Set("all", x.Get("all")+x.Arg())
		return enginetest.Value(x.Get("all"))
	}
	for _, typ := range []string{"A", "B"} {
		s.On(typ+".add", add)
		s.On(typ+".hold", func(x *enginetest.Scene) dispatch.Result { x.Pass(x.Arg()); return add(x) })
		s.On(typ+".get", func(x *enginetest.Scene) dispatch.Result { return enginetest.Value(x.Get("all")) })
	}
	s.On("A.call", func(x *enginetest.Scene) dispatch.Result {
		x.Pass("call")
		return enginetest.Value(x.CallEachTime("B/b", "hold", x.Arg()))
	})
}

func (s *stage) pass(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
}

// settle waits until all messages have arrived that can.
func (s *stage) settle() { s.pass(100 * time.Millisecond) }

// mute loses all that the server sends from now on, and deafen all that is sent to it.
func (s *stage) mute()   { s.settle(); s.host.Hold(false, true) }
func (s *stage) deafen() { s.settle(); s.host.Hold(true, false) }

func (s *stage) start() {
	var err error
	s.eng, err = s.disk.Open(queue.Process, s.options)
	s.must(err)
	host := s.eng.(remote.Host)
	if s.wrapHost != nil {
		host = s.wrapHost(host)
	}
	s.server, err = remote.NewServer(host, remote.ServerConfig{App: s.options.App, Logger: s.options.Logger})
	s.must(err)
	s.host = s.net.Host()
	l, _ := s.host.Listen(s.Context(), "")
	s.server.Serve(l, "")
	s.addr.Store(l.Addr().String())
}

func (s *stage) stop() {
	s.settle()
	s.host.Kill()
	if s.ending == "closed" {
		_, _ = s.server.Close(), s.eng.Close()
	}
	s.disk = s.disk.Kill()
	_, _ = s.server.Close(), s.eng.Close()
}

// restart replaces the server, and calls the functions while there is none.
func (s *stage) restart(meanwhile ...func()) {
	s.stop()
	for _, f := range meanwhile {
		f()
		s.settle()
	}
	if s.start(); s.ending == "twice" {
		s.welcome()
		s.pass(latency)
		s.host.Hold(false, true)
		s.stop()
		s.start()
	}
	s.settle()
}

// welcome returns when the new server has sent its welcomes, half a latency before they arrive.
func (s *stage) welcome() {
	s.host.Hold(true, false)
	s.settle() // all have dialled, and continue in step
	s.host.Hold(false, false)
	s.pass(5 * latency / 2)
}

// operator returns an operator in the server's process, and a context with which it does not
// wait for workers.
func (s *stage) operator() (engine.Operator, context.Context) {
	s.settle()
	session, err := s.eng.Join(s.Context(), engine.Worker{Name: "operator"}, nil)
	s.must(err)
	s.must(session.Leave(s.Context()))
	ctx, cancel := context.WithCancel(s.Context())
	cancel()
	return session.Operator(), ctx
}

// hostOf returns the host of a worker: node1 is the client.
func (s *stage) hostOf(name string) *memnet.Host {
	p, _ := s.processes.Load(name)
	return p.(*process).host
}

// begin is Node.Start that does not wait for the server. The function waits for the outcome.
func (s *stage) begin(to engine.Actor, method, arg string) func() string {
	var p *dispatch.Wait
	var err error
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		p, err = s.client.Go(s.Context(), dispatch.Call{To: to, Method: method, Payload: []byte(arg)})
	}()
	s.settle()
	return func() string {
		if s.await(sent); err != nil {
			return "?" + string(engine.CodeOf(err))
		}
		return s.Wait(p)
	}
}

func (s *stage) await(done <-chan struct{}) {
	s.Helper()
	select {
	case <-done:
	case <-time.After(time.Minute):
		s.Fatal("a call was never answered")
	}
}

func (s *stage) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s *stage) is(got, want string) {
	if s.Helper(); got != want {
		s.Errorf("got %q, want %q; heard: %s", got, want, s.Heard())
	}
}

// cast is the stage's enginetest.Harness, and its engine: each worker gets a process.
type cast struct{ s *stage }

func (c cast) Open(_ *testing.T, o engine.Options) engine.Engine {
	c.s.options = o
	c.s.start()
	return c
}

func (c cast) Fail(_ *testing.T, s engine.Session) { c.s.must(c.s.server.Fail(s.Number())) }
func (c cast) Crash(*testing.T) engine.Engine      { panic("scenes call restart") }
func (c cast) Trace() trace.Recorder               { return c }
func (c cast) Seen() uint64                        { return 0 }

func (c cast) Join(ctx context.Context, m engine.Worker, h engine.Handler) (_ engine.Session, err error) {
	p := &process{s: c.s, host: c.s.net.Host()}
	if known, ok := c.s.processes.Load(m.Name); ok {
		p = known.(*process)
	} else if p.client, err = remote.Connect(ctx, p, c.s.options); err != nil {
		return nil, err
	}
	c.s.processes.Store(m.Name, p)
	session, err := p.client.Join(ctx, m, h)
	if err == nil && c.s.wrap != nil {
		session = c.s.wrap(session)
	}
	return session, err
}

func (c cast) Record(events ...trace.Event) {
	for _, p := range c.s.processes.Range {
		p.(*process).client.Trace().Record(events...)
	}
}

func (c cast) Close() error {
	for _, p := range c.s.processes.Range {
		p.(*process).host.Kill()
		_ = p.(*process).client.Close()
	}
	return nil
}

// process is the process of a worker, and its remote.Dialer.
type process struct {
	s      *stage
	host   *memnet.Host
	client *remote.Client
}

func (p *process) String() string { return "the stage" }

func (p *process) Dial(ctx context.Context) (net.Conn, string, error) {
	c, err := p.host.Dial(ctx, p.s.addr.Load().(string))
	if err == nil && p.s.wrapConn != nil {
		c = p.s.wrapConn(c)
	}
	return c, "", err
}
