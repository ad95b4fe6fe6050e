package v1

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
)

// Behind passes on to h the requests of the people that an application has logged in, unless they come
// from a foreign web page. The [Handler] enforces the role that identify returns; without one it sees no request.
func Behind(h http.Handler, identify func(*http.Request) access.Person) http.Handler {
	return web.Gate(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch v := (visitor{Person: identify(r)}); v.Role {
		case access.Operator, access.Viewer, access.Monitor:
			serveWhileKnown(h, w, r, v, loginRecheck, identify)
		case "":
			http.Error(w, "log in to the application as a user that may use its console", http.StatusForbidden)
		default:
			http.Error(w, fmt.Sprintf("the application has named the role %q: it is operator, viewer or monitor", v.Role), http.StatusInternalServerError)
		}
	}), web.Config{AnyHost: true})
}

// Relayed is a request for the console that an application in another language has received.
type Relayed struct {
	access.Person
	Method  string            `json:"method"`
	URL     string            `json:"url"`    // path and query, as they were sent
	Prefix  string            `json:"prefix"` // the path at which the console is mounted
	Headers map[string]string `json:"headers"`
	Body    []byte            `json:"body"`
}

// RelayedAnswer is the answer to a Relayed.
type RelayedAnswer struct {
	Status  int               `json:"status"`
	Headers map[string]string `json:"headers"`
	Body    []byte            `json:"body"`
}

// relayLimit bounds a relayed answer, which is one line of the protocol.
const relayLimit = 16 << 20

// ServeRelayed answers a request as [Behind] does. It refuses routes that stream.
func (h *Handler) ServeRelayed(ctx context.Context, in *Relayed) *RelayedAnswer {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	w := &buffer{header: http.Header{}, stop: stop}
	switch r, err := in.request(ctx); {
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	case r.URL.Path == "":
		w.header.Set("Location", "./"+url.PathEscape(path.Base(in.Prefix))+"/ui/")
		w.WriteHeader(http.StatusFound)
	default:
		Behind(h, func(*http.Request) access.Person { return in.Person }).ServeHTTP(w, r)
	}
	if w.refused {
		w = &buffer{header: http.Header{}}
		http.Error(w, "a mounted console passes on neither streams nor more than 16 MiB: use the command line", http.StatusNotImplemented)
	}
	out := &RelayedAnswer{Status: max(w.status, http.StatusOK), Headers: map[string]string{}, Body: append([]byte{}, w.body.Bytes()...)}
	for name, values := range w.header {
		out.Headers[strings.ToLower(name)] = strings.Join(values, ", ")
	}
	return out
}

func (in *Relayed) request(ctx context.Context) (*http.Request, error) {
	u, err := url.ParseRequestURI(in.URL)
	if err != nil {
		return nil, err
	}
	prefix := strings.TrimSuffix(in.Prefix, "/")
	for prefix != "" && !strings.HasPrefix(u.Path+"/", prefix+"/") { // a proxy or a router has removed its first segments
		_, rest, _ := strings.Cut(prefix[1:], "/")
		prefix = strings.TrimSuffix("/"+rest, "/")
	}
	u.Path, u.RawPath = u.Path[len(prefix):], strings.TrimPrefix(u.RawPath, (&url.URL{Path: prefix}).EscapedPath())
	r, err := http.NewRequestWithContext(ctx, in.Method, "/", bytes.NewReader(in.Body))
	if err != nil {
		return nil, err
	}
	for name, value := range in.Headers {
		r.Header.Set(name, value)
	}
	r.URL, r.Host = u, r.Header.Get("Host")
	return r, nil
}

// buffer is an http.ResponseWriter in memory.
type buffer struct {
	header  http.Header
	status  int
	body    bytes.Buffer
	refused bool
	stop    context.CancelFunc // ends the request
}

func (b *buffer) Header() http.Header { return b.header }

func (b *buffer) WriteHeader(status int) {
	if b.status < http.StatusOK {
		b.status = status
	}
}

func (b *buffer) Write(p []byte) (int, error) {
	if b.refused || b.body.Len()+len(p) > relayLimit {
		b.Flush()
		return 0, context.Canceled
	}
	return b.body.Write(p)
}

// Flush refuses the answer, since only a stream needs it.
func (b *buffer) Flush() {
	b.refused = true
	b.stop()
}

// CodeForbidden: the request is, or may be, that of a stranger's web page.
const CodeForbidden engine.Code = "forbidden"

// Serve begins to answer requests on l with h, a [Handler] or a wrapper of one. It is
// [web.Serve], whose refusals become problems.
func Serve(l net.Listener, h http.Handler, cfg web.Config) *web.Server {
	cfg.Refuse = func(w http.ResponseWriter, _ *http.Request, why error) {
		p := problem(CodeForbidden, "%s", why)
		write(w, p.Status, "application/problem+json", p)
	}
	return web.Serve(l, h, cfg)
}
