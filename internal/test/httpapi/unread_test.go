package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/server/httpapi/web/webtest"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/queue"
)

const scrollLog = "/v1/actors/Scroll/a/follow/lines"

var scroll = pawl.Actor[*Scroll]("a")

type Scroll struct{ lines pawl.Log[string] }

// Add appends an entry, and so many behind it that each follower reads a copy of its own.
func (s *Scroll) Add(ctx context.Context, size int) (int64, error) {
	position := s.lines.Append(ctx, strings.Repeat("x", size))
	for range 300 {
		s.lines.Append(ctx, "")
	}
	return position, nil
}

// stuck has followers on connections without a buffer, which stop reading within their first update.
type stuck struct {
	*testing.T
	app    *pawl.App
	mux    *http.ServeMux
	pipes  webtest.Pipes
	conns  []net.Conn
	served atomic.Int32 // the connections that have received the beginning of an update
}

func init() {
	engine.Register("unread", func(_ context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return memdisk.NewLarge(1).Open(queue.Process, o)
	})
}

func withStuck(t *testing.T, test func(*stuck)) {
	synctest.Test(t, func(t *testing.T) {
		app, err := pawl.Open(t.Context(), "unread:", pawl.Config{App: "scrolls", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		pawl.Register[Scroll](app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		s := &stuck{T: t, app: app, mux: http.NewServeMux(), pipes: make(webtest.Pipes)}
		s.mux.Handle("/", app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })))
		s.mux.HandleFunc("/go", func(w http.ResponseWriter, r *http.Request) {
			pawl.FollowSSE[string](w, r.WithContext(app.Context(r.Context())), scroll, "lines", "")
		})
		server := &http.Server{Handler: s.mux}
		go server.Serve(s.pipes)
		defer func() {
			for _, c := range s.conns {
				c.Close()
			}
			server.Close()
		}()
		test(s)
	})
}

// record appends an entry of a size, and replaces it by a text without escapes, as the other languages record it.
func (s *stuck) record(size int, text string) {
	if _, err := pawl.Call(s.app.Context(s.Context()), scroll, (*Scroll).Add, size); err != nil {
		s.Fatal(err)
	}
	put := httptest.NewRecorder()
	s.mux.ServeHTTP(put, httptest.NewRequestWithContext(s.Context(), "PUT", "/v1/actors/Scroll/a/state/lines/"+loghead.Key(1), strings.NewReader(`"`+text+`"`)))
	if put.Code != http.StatusNoContent {
		s.Fatal(put.Code, put.Body)
	}
}

func (s *stuck) get(path, headers string) net.Conn {
	c := s.pipes.Connect()
	s.conns = append(s.conns, c)
	fmt.Fprintf(c, "GET %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n", path, headers)
	go func() {
		begin := make([]byte, 4<<10)
		if io.ReadFull(c, begin); strings.Contains(string(begin), `"kind":"entry"`) {
			s.served.Add(1)
		}
	}()
	synctest.Wait()
	return c
}

func (s *stuck) sdk() net.Conn {
	c := s.get("/v1/lines", "Connection: Upgrade\r\nUpgrade: pawl-lines\r\n")
	fmt.Fprintln(c, `{"op":"hello","v":2}`)
	return c
}

func followOn(sdk net.Conn, n int) {
	fmt.Fprintf(sdk, `{"op":"follow","n":%d,"reader":%[1]d,"to":["Scroll","a"],"map":"lines"}`+"\n", n)
	synctest.Wait()
}

func liveHeap() int {
	runtime.GC()
	runtime.GC() // empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// The test is not parallel, since it measures the heap of the process.
func TestStuckFollowersStayWithinTheirMemory(t *testing.T) {
	const size, followers, perConnection = 1_000_000, 150, 32 << 10
	api := func(s *stuck, _ int) { s.get(scrollLog, "") }
	handler := func(s *stuck, _ int) { s.get("/go", "") }
	for name, c := range map[string]struct {
		appended int
		char     string
		follow   func(s *stuck, n int)
	}{
		"the API":                      {size, "<", api},
		"a Go handler":                 {size, "<", handler},
		"both":                         {size, "<", func(s *stuck, n int) { handler(s, n); api(s, n) }},
		"line separators":              {size, "\u2028", handler},
		"an entry that has grown":      {1, "<", handler},
		"SDKs on separate connections": {size, "<", func(s *stuck, n int) { followOn(s.sdk(), n) }},
		"an SDK whose readers expire": {size, "<", func(s *stuck, n int) {
			if n == 1 {
				s.sdk()
			}
			followOn(s.conns[0], n)
			<-time.After(time.Second) // virtual
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withStuck(t, func(s *stuck) {
				s.record(c.appended, strings.Repeat(c.char, size/len(c.char)))
				synctest.Wait()
				before := liveHeap()
				for n := range followers {
					c.follow(s, n+1)
				}
				added := liveHeap() - before
				s.Logf("%d connections are served, and the heap has grown by %d MiB", s.served.Load(), added>>20)
				if s.served.Load() == 0 || added > live.ReaderBytes+len(s.conns)*perConnection {
					s.Errorf("want some served, within %d MiB", live.ReaderBytes>>20)
				}
			})
		})
	}
}
