package web_test

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/server/httpapi/web/webtest"
)

// chrome are the headers with which a browser says where a request comes from.
func chrome(site, mode, dest string, more ...string) []string {
	return append([]string{"Sec-Fetch-Site: " + site, "Sec-Fetch-Mode: " + mode, "Sec-Fetch-Dest: " + dest}, more...)
}

// TestWhoIsAnswered sends what programs and browsers send, over TCP.
func TestWhoIsAnswered(t *testing.T) {
	const evil = "Origin: https://evil.example"
	var hosts web.Hosts
	if err := hosts.Set("Pawl.example.com:8443"); err != nil {
		t.Fatal(err)
	}
	closed := serve(t, web.Config{})
	proxied := serve(t, web.Config{Hosts: hosts})
	asksForToken := serve(t, web.Config{AnyHost: true})
	for name, c := range map[string]struct {
		at, method, host string // of none: the address itself
		headers          []string
		ok               bool
	}{
		"curl":                          {closed, "POST", "", []string{"Content-Type: application/x-www-form-urlencoded"}, true},
		"curl by name":                  {closed, "POST", "localhost:7070", nil, true},
		"curl by the address of IPv6":   {closed, "DELETE", "[::1]:7070", nil, true},
		"curl by a name of loopback":    {closed, "PUT", "pawl.LOCALHOST.", nil, true},
		"fetch of Node":                 {closed, "POST", "", []string{"Sec-Fetch-Mode: cors", "Content-Type: text/plain;charset=UTF-8"}, true},
		"a person at the address bar":   {closed, "GET", "", chrome("none", "navigate", "document"), true},
		"a link on another page":        {closed, "GET", "", chrome("cross-site", "navigate", "document"), true},
		"a page of the port itself":     {closed, "POST", "", chrome("same-origin", "cors", "empty", "Origin: http://"+closed), true},
		"an old browser's own page":     {closed, "POST", "", []string{"Origin: http://" + closed}, true},
		"a simple POST of a page":       {closed, "POST", "", chrome("cross-site", "no-cors", "empty", evil, "Content-Type: text/plain"), false},
		"a form of a page":              {closed, "POST", "", chrome("cross-site", "navigate", "document", evil), false},
		"an image of a page":            {closed, "GET", "", chrome("cross-site", "no-cors", "image"), false},
		"a frame of a page":             {closed, "GET", "", chrome("cross-site", "navigate", "iframe"), false},
		"a page of another port":        {closed, "POST", "", chrome("same-site", "no-cors", "empty", "Origin: http://localhost:3000"), false},
		"a preflight":                   {closed, "OPTIONS", "", chrome("cross-site", "cors", "empty", evil), false},
		"a sandboxed frame":             {closed, "POST", "", []string{"Origin: null"}, false},
		"an old browser's foreign page": {closed, "POST", "", []string{evil}, false},
		"rebinding, reading":            {closed, "GET", "evil.example:7070", chrome("same-origin", "cors", "empty"), false},
		"rebinding, without any header": {closed, "GET", "evil.example", nil, false},
		"rebinding, writing":            {closed, "POST", "evil.example:7070", []string{"Origin: http://evil.example:7070"}, false},
		"rebinding to look like ours":   {closed, "GET", "localhost.evil.example", nil, false},
		"a proxy that keeps the host":   {proxied, "POST", "pawl.example.com", nil, true},
		"a page behind the proxy":       {proxied, "POST", "", []string{"Origin: https://pawl.example.com:8443"}, true},
		"a page beside the proxy":       {proxied, "POST", "", []string{"Origin: https://pawl.example.com"}, false},
		"rebinding past the proxy":      {proxied, "GET", "evil.example", nil, false},
		"any name with a token":         {asksForToken, "POST", "engine.internal.example:7070", nil, true},
		"a page against a token":        {asksForToken, "POST", "", chrome("cross-site", "no-cors", "empty", evil), false},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c.method, "http://"+c.at+"/", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		for _, line := range c.headers {
			k, v, _ := strings.Cut(line, ": ")
			r.Header.Set(k, v)
		}
		status, text := do(t, r)
		if want := map[bool]int{true: 200, false: 403}[c.ok]; status != want || !c.ok && !strings.Contains(text, "--allow-host") {
			t.Errorf("%s: %d %s, want %d", name, status, text, want)
		}
	}
}

func serve(t *testing.T, cfg web.Config) (address string) {
	t.Helper()
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	cfg.Logger = slog.New(slog.DiscardHandler)
	s := web.Serve(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), cfg)
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String()
}

func do(t *testing.T, r *http.Request) (int, string) {
	t.Helper()
	tr := &http.Transport{}
	defer tr.CloseIdleConnections()
	resp, err := tr.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

// TestSocketBehindProxy: a proxy before a Unix socket names any host, and strangers' pages
// are still told by what browsers say.
func TestSocketBehindProxy(t *testing.T) {
	l := make(webtest.Pipes)
	s := web.Serve(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), web.Config{Logger: slog.New(slog.DiscardHandler)})
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	c := l.Connect()
	defer c.Close()
	for headers, want := range map[string]int{
		"Host: pawl": 200,
		"Host: localhost\r\nOrigin: http://pawl.example.com":                                 200,
		"Host: localhost\r\nOrigin: https://evil.example\r\nSec-Fetch-Site: cross-site":      403,
		"Host: localhost\r\nOrigin: https://pawl.example.com\r\nSec-Fetch-Site: same-origin": 200,
	} {
		if resp, text := webtest.Get(t, c, "POST / HTTP/1.1\r\n"+headers+"\r\nContent-Length: 0\r\n\r\n"); resp.StatusCode != want {
			t.Errorf("%q: %s %s, want %d", headers, resp.Status, text, want)
		}
	}
}

func TestHostsAreNames(t *testing.T) {
	for name, ok := range map[string]bool{
		"pawl.example.com": true, "pawl.example.com:8443": true, "[::1]:80": true,
		"": false, "https://pawl.example.com": false, "pawl.example.com/x": false, "a b": false, "ann@pawl": false, ":80": false,
	} {
		if err := new(web.Hosts).Set(name); (err == nil) != ok {
			t.Errorf("%q: %v", name, err)
		}
	}
}
