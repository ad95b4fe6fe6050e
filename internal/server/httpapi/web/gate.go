package web

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
)

// Hosts are names by which a server may be asked for. It is a flag (pflag.Value) that
// may be given any number of times.
type Hosts struct{ names []string }

// Set adds NAME or NAME:PORT.
func (h *Hosts) Set(name string) error {
	name = strings.ToLower(name)
	u, err := url.Parse("http://" + name)
	if err != nil || u.Hostname() == "" || u.Host != name {
		return errors.New("want a name such as pawl.example.com, or NAME:PORT")
	}
	h.names = append(h.names, name)
	return nil
}

// String is the names, with commas between.
func (h *Hosts) String() string { return strings.Join(h.names, ",") }

// Type returns the name of the flag's value in help texts.
func (*Hosts) Type() string { return "host" }

// gate tells the requests of programs from those of strangers' pages.
type gate struct {
	cross   http.CrossOriginProtection
	names   map[string]bool
	anyHost bool
	socket  bool // no browser speaks to it, but a proxy may
	refuse  func(http.ResponseWriter, *http.Request, error)
}

func newGate(cfg *Config, at net.Addr) *gate {
	g := &gate{names: map[string]bool{}, refuse: cfg.Refuse, socket: at.Network() == "unix"}
	g.anyHost = cfg.AnyHost || g.socket
	for _, name := range cfg.Hosts.names {
		g.names[hostname(name)] = true
		for _, scheme := range []string{"http://", "https://"} {
			if err := g.cross.AddTrustedOrigin(scheme + name); err != nil { // Set has checked it
				panic(err)
			}
		}
	}
	if g.refuse == nil {
		g.refuse = func(w http.ResponseWriter, _ *http.Request, why error) {
			http.Error(w, why.Error(), http.StatusForbidden)
		}
	}
	return g
}

// Gate rejects the requests of strangers' pages as [Serve] does, for a handler on the server of an
// application.
func Gate(h http.Handler, cfg Config) http.Handler { return newGate(&cfg, &net.TCPAddr{}).handler(h) }

func (g *gate) handler(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := g.check(r); err != nil {
			g.refuse(w, r, err)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// check returns why r is refused.
func (g *gate) check(r *http.Request) error {
	if name := hostname(r.Host); !g.anyHost && !local(name) && !g.names[name] {
		return fmt.Errorf("the request is for the host %q, which this server does not allow, to prevent DNS rebinding: use localhost or an address, or "+
			"allow the name with --allow-host", name)
	}
	site, origin := r.Header.Get("Sec-Fetch-Site"), r.Header.Get("Origin")
	switch {
	case site == "" && (origin == "" || g.socket): // a proxy names the host as it likes: Origin says nothing there
		return nil
	case r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Mode") == "navigate" && r.Header.Get("Sec-Fetch-Dest") == "document":
		return nil // a link that a person follows
	}
	asked := r.WithContext(r.Context())
	asked.Method = http.MethodPost // a GET may run a method too: that of a service
	if g.cross.Check(asked) != nil {
		return fmt.Errorf("the request comes from a web page of another origin (%q): if that page is yours, allow its host with --allow-host", origin)
	}
	return nil
}

// local reports whether name stands for a machine by itself: no answer of a DNS server
// leads a page there that has another name.
func local(name string) bool {
	return name == "" || name == "localhost" || strings.HasSuffix(name, ".localhost") || net.ParseIP(name) != nil
}

// hostname is the name in a Host header, in lower case.
func hostname(host string) string {
	name := (&url.URL{Host: host}).Hostname()
	name, _, _ = strings.Cut(name, "%") // the zone of an address
	return strings.ToLower(strings.TrimSuffix(name, "."))
}
