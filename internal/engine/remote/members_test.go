package remote_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// asking counts what the workers behind it ask a server and wait for.
type asking struct {
	net.Listener
	n atomic.Int64
}

func newAsking(t *testing.T, server string) *asking {
	t.Helper()
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	a := &asking{Listener: l}
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			var d net.Dialer
			out, err := d.DialContext(context.Background(), "tcp", server)
			if err != nil {
				t.Error(err)
				return
			}
			go func() {
				if err := introduce(in, out); err != nil {
					t.Error(err)
				}
				go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
				a.forward(out, bufio.NewReader(in))
				_ = out.Close()
			}()
		}
	}()
	return a
}

// introduce shakes hands with a worker and the server, and passes on the worker's hello.
func introduce(worker, server net.Conn) error {
	h, err := handshake.Greet(worker, wire.Protocol, []byte("secret"), false)
	if err != nil {
		return err
	}
	hello, err := h.Hear(wire.HelloLimit)
	if err == nil {
		err = shake(server, hello)
	}
	if err == nil {
		err = h.Say(nil)
	}
	return err
}

// forward passes on the frames of a worker.
func (a *asking) forward(out io.Writer, in io.Reader) {
	for {
		f, err := wire.Read(in, wire.BodyLimit)
		if err != nil {
			return
		}
		var c wire.Call
		if f.Kind == wire.KindCall && wire.Decode(f.Body, &c) == nil {
			a.n.Add(1)
		}
		if _, err := out.Write(wire.Append(nil, f)); err != nil {
			return
		}
	}
}

// TestOneRoundTripForACall: a worker knows from memory who hosts a type and which
// methods there are. It sends the request, and asks for nothing else.
func TestOneRoundTripForACall(t *testing.T) {
	_, url := serve(t, localtest.New("process").Open(t, engine.Options{App: "gates"}), "tcp", remote.ServerConfig{App: "gates"})
	addr, params, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
	asked := newAsking(t, addr)
	through := "pawl://" + asked.Addr().String() + "?" + params

	host, err := pawl.Open(t.Context(), url, pawl.Config{App: "gates"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = host.Close() })
	pawl.Register[Gate](host)

	eng, err := engine.Open(t.Context(), through, engine.Options{App: "gates"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = eng.Close() })
	comp, err := dispatch.New(dispatch.Config{Name: "face"})
	if err != nil {
		t.Fatal(err)
	}
	if err := comp.Join(t.Context(), eng); err != nil {
		t.Fatal(err)
	}
	face := v1.New(v1.Config{Runtime: v1.Of(comp)})
	caller, err := pawl.Open(t.Context(), through, pawl.Config{App: "gates"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = caller.Close() })
	for _, app := range []*pawl.App{caller, host} { // the host comes last
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	for m := comp.Session().Members(); len(m.Hosting("Gate")) == 0; m = comp.Session().Members() {
		<-m.Changed()
	}

	const calls = 10
	for name, call := range map[string]func(){
		"Go": func() {
			if _, err := pawl.Call(caller.Context(t.Context()), pawl.Actor[*Gate]("a"), (*Gate).Count, pawl.None{}); err != nil {
				t.Error(err)
			}
		},
		"HTTP": func() {
			w := httptest.NewRecorder()
			face.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/actors/Gate/a/call/Count", nil))
			if w.Code != http.StatusOK {
				t.Errorf("%d %s", w.Code, w.Body)
			}
		},
	} {
		before := asked.n.Load()
		for range calls {
			call()
		}
		if got := asked.n.Load() - before; got != calls {
			t.Errorf("%s: %d round trips for %d calls", name, got, calls)
		}
	}
}
