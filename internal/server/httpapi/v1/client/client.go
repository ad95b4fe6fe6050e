// Package client reaches the HTTP face of a running application (package v1):
// over the Unix socket in its data directory, or by http:// to a port.
//
// Its errors are *v1.Problem if the application answered, and [Unreachable] otherwise.
package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"mime"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/secret"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
)

// Client is a way to one application. Safe for concurrent use.
type Client struct {
	engine string   // as it was named, without passwords
	bases  []string // one for each host
	end    func()   // called by Close; may be nil
	http   *http.Client

	// Token is sent with each request, if it has a text: that of the parameter token_file of
	// pawl://, or one that is set before the first request. Without it, the user's own servers admit the client (package owner).
	Token secret.Token

	// User, if it is set before the first request, marks each request as one of the command line, and names its user for the audit trail.
	User string

	// OnGaps, if it is set before the first request, lets lists and reports leave out the shards that do not answer. It gets their
	// numbers, such as "2, 3".
	OnGaps func(shards string)

	expiring atomic.Pointer[x509.Certificate] // see Expiring
	checked  sync.Map                         // has the bases that checkServer has accepted
}

// Unreachable says that nobody answers where the application was looked for.
type Unreachable struct {
	Engine string
	Err    error
}

// Error names the engine and the cause.
func (u *Unreachable) Error() string { return "nobody answers at " + u.Engine + ": " + u.Err.Error() }

// Unwrap gives the cause.
func (u *Unreachable) Unwrap() error { return u.Err }

// Open makes a Client of unix:PATH, a data directory, http(s)://HOST:PORT, or the URL of an
// engine in a program: local:DIR, pawl:DIR and pawl://HOST:PORT, where /v1 answers too. The
// parameters ?ca=FILE&cert=FILE&key=FILE of https and pawl are the authority of the
// server's certificate (the machine's, if there is none), and the client's certificate for
// mutual TLS. It does not connect yet.
func Open(name string) (*Client, error) {
	c := &Client{engine: engine.Redact(name)}
	scheme, rest, _ := strings.Cut(name, ":")
	port, atPort := strings.CutPrefix(rest, "//")
	switch {
	case atPort && (scheme == "http" || scheme == "https" || scheme == "pawl"):
		if err := c.overTCP(name); err != nil {
			return nil, fmt.Errorf("open %s: %w", c.engine, err)
		}
	case scheme == "unix":
		path, _ := socket.Beside(port, v1.SocketName)
		c.overSocket(path)
	case scheme == "local" || scheme == "pawl" || scheme == "pawl+unix":
		dir, _, _ := strings.Cut(port, "?")
		dir, err := url.PathUnescape(dir)
		if err != nil {
			return nil, fmt.Errorf("open %s: %w", c.engine, err)
		}
		path, isSocket := socket.Beside(dir, v1.SocketName)
		if !isSocket {
			path = filepath.Join(dir, v1.SocketName)
		}
		c.overSocket(path)
	case atPort:
		return nil, fmt.Errorf("open %s: %s:// is not a known kind of address; use unix:PATH, a data directory, http(s)://HOST:PORT or pawl://HOST:PORT", c.engine, scheme)
	default:
		c.overSocket(filepath.Join(name, v1.SocketName))
	}
	return c, nil
}

// overSocket speaks to the socket at path.
func (c *Client) overSocket(path string) {
	c.over(func(ctx context.Context) (net.Conn, error) { return socket.Dial(ctx, path) })
}

// Over returns a Client that connects by dial, to a /v1 on this machine. Close calls end.
func Over(name string, dial func(context.Context) (net.Conn, error), end func()) *Client {
	c := &Client{engine: engine.Redact(name), end: end}
	c.over(dial)
	return c
}

func (c *Client) over(dial func(context.Context) (net.Conn, error)) {
	c.bases, c.Token.Host = []string{"http://pawl"}, "localhost"
	c.http = &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
	}}
}

// overTCP speaks to the port that the engine names. One named by pawl:// speaks
// TLS if the name says something of it, as for a worker that joins.
func (c *Client) overTCP(name string) error {
	u, err := engine.ParseURL(name)
	if err != nil {
		return err
	}
	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return err
	}
	worker := u.Scheme == "pawl"
	if worker {
		if err := c.asWorker(u, q); err != nil {
			return err
		}
	}
	secure, err := parameters(u, q)
	if err != nil {
		return err
	}
	for u.Host = range strings.SplitSeq(u.Host, ",") {
		if worker && u.Port() == "" {
			u.Host = net.JoinHostPort(u.Hostname(), standardPort)
		}
		c.bases = append(c.bases, u.Scheme+"://"+u.Host+strings.TrimSuffix(u.EscapedPath(), "/"))
	}
	c.Token.Host, c.Token.TLS = u.Hostname(), u.Scheme == "https"
	c.http = owner.Client(&http.Transport{TLSClientConfig: c.noteExpiry(secure), ForceAttemptHTTP2: true})
	return nil
}

// asWorker turns the URL of a worker's engine into that of its /v1.
func (c *Client) asWorker(u *url.URL, q url.Values) error {
	if file := q.Get("token_file"); file != "" {
		if err := c.Token.Read(file); err != nil {
			return fmt.Errorf("parameter token_file: %w", err)
		}
	}
	q.Del("token_file")
	q.Del("rejoin") // only workers use it
	u.Scheme = "http"
	if len(q) > 0 {
		u.Scheme = "https"
	}
	return nil
}

// standardPort is that of pawl://HOST, as of pawl serve.
const standardPort = "7070"

// parameters returns the TLS configuration in the URL of an application, or nil.
func parameters(u *url.URL, q url.Values) (*tls.Config, error) {
	if len(q) == 0 {
		return nil, nil
	}
	authority, own := tlsfiles.System, tlsfiles.Pair{Cert: q.Get("cert"), Key: q.Get("key")}
	for name := range q {
		switch {
		case name == "ca":
			authority = tlsfiles.Authority(q.Get(name))
		case name != "cert" && name != "key":
			return nil, fmt.Errorf("unknown parameter %q (there are: ca, cert, key)", name)
		}
	}
	if u.Scheme != "https" {
		return nil, errors.New("the parameters ca, cert and key are for https://")
	}
	secure, err := tlsfiles.Client("", authority, own) // the transport sets the name of each host
	if err != nil {
		return nil, fmt.Errorf("parameters ca, cert and key: %w", err)
	}
	return secure, nil
}

// Engine is how the application was named.
func (c *Client) Engine() string { return c.engine }

// Close drops idle connections.
func (c *Client) Close() {
	c.http.CloseIdleConnections()
	if c.end != nil {
		c.end()
	}
}

// Target names a method of an actor.
type Target struct {
	Type, ID, Method string
	Within           time.Duration // until the deadline of the invocation; zero for none
	NewRun           bool          // a Tell to a workflow begins a new run if the last run has ended
	Labels           engine.Labels // of a Tell
}

func (t *Target) query() url.Values {
	if t.Within == 0 {
		return url.Values{}
	}
	return url.Values{"within": {t.Within.String()}}
}

func (t *Target) path(verb string) string {
	return v1.ActorPath(engine.Actor{Type: t.Type, ID: t.ID}) + "/" + verb + "/" + v1.Segment(t.Method)
}

// do sends a request and reads the whole answer. An answer of 400 and above is
// a *v1.Problem.
func (c *Client) do(ctx context.Context, method, path string, query url.Values, header http.Header, body []byte) (*http.Response, []byte, error) {
	resp, err := c.send(ctx, method, path, query, header, body)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	var answer bytes.Buffer
	answer.Grow(int(min(max(resp.ContentLength, 0), large.Limit)) + bytes.MinRead) // a large value is not copied while it arrives
	_, err = answer.ReadFrom(resp.Body)
	b := answer.Bytes()
	if err != nil {
		return nil, nil, c.lost(ctx, err)
	}
	if resp.StatusCode >= 400 {
		return resp, b, problemIn(resp, b)
	}
	return resp, b, nil
}

// send sends a request. The body of the answer is the caller's to close.
func (c *Client) send(ctx context.Context, method, path string, query url.Values, header http.Header, body []byte) (*http.Response, error) {
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	base, err := c.base(ctx)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, method, base+path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("make request: %w", err)
	}
	maps.Copy(r.Header, header)
	c.authorize(r)
	if len(body) > 0 && r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", "application/json")
	}
	if c.User != "" {
		if err := c.checkServer(ctx, base); err != nil {
			return nil, err
		}
		r.Header.Set("User-Agent", v1.CommandAgent)
		r.Header.Set(v1.HeaderVia, audit.ViaCommand)
		r.Header.Set(v1.HeaderUser, url.PathEscape(c.User))
	}
	if c.OnGaps != nil {
		r.Header.Set(v1.HeaderPartial, "true")
	}
	if err := v1.CheckHeader(r.Header); err != nil {
		return nil, err
	}
	resp, err := c.http.Do(r)
	if err != nil {
		return nil, c.lost(ctx, err)
	}
	if missing := resp.Header.Get(v1.HeaderMissingShards); missing != "" && c.OnGaps != nil {
		c.OnGaps(missing)
	}
	return resp, nil
}

func (c *Client) authorize(r *http.Request) {
	if c.Token.Text != "" {
		r.Header.Set("Authorization", "Bearer "+c.Token.Text)
	}
}

// lost tells a connection that never came about from one that broke with the
// request on its way: then its outcome is unknown.
func (c *Client) lost(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return &Unreachable{Engine: c.engine, Err: op.Err}
	}
	if strings.HasPrefix(err.Error(), "dial ") { // our own shortening of a path
		return &Unreachable{Engine: c.engine, Err: err}
	}
	return &engine.Error{Code: engine.ErrOutcomeUnknown, Err: fmt.Errorf("the connection to %s broke: %w", c.engine, err)}
}

func problemIn(resp *http.Response, b []byte) error {
	media, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	p := &v1.Problem{}
	if media == "application/problem+json" && json.Unmarshal(b, p) == nil && p.Code != "" {
		if p.Invocation == "" {
			p.Invocation = resp.Header.Get(v1.HeaderInvocation)
		}
		return p
	}
	return fmt.Errorf("%s answered %s, which is not Pawl's /v1", resp.Request.URL, resp.Status)
}

// get reads a JSON answer into v.
func (c *Client) get(ctx context.Context, path string, query url.Values, v any) error {
	_, b, err := c.do(ctx, http.MethodGet, path, query, nil, nil)
	if err != nil {
		return err
	}
	return decode(b, v)
}

func decode(b []byte, v any) error {
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("decode answer: %w", err)
	}
	return nil
}
