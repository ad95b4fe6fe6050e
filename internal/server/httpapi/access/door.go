package access

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// HeaderUser carries the name of the user of a login proxy.
const HeaderUser = "X-Forwarded-User"

const (
	loginLasts  = 12 * time.Hour
	mostLogins  = 100                    // with one token; the oldest ends
	reread      = 500 * time.Millisecond // the age of the file of people at which it is read again
	wrongTokens = 5                      // a minute, from one address
)

// The errors of Login.
var (
	ErrWrongToken = errors.New("this server does not accept the token: check PAWL_TOKEN or --token-file")
	ErrTooMany    = errors.New("too many wrong tokens from this address: wait a minute")
)

// Door identifies the senders of requests. Logins are kept in memory only. It is safe for
// concurrent use.
type Door struct {
	// Tokens, unless it is nil, returns those that replace the application's own. It is set before the door is used.
	Tokens func() []string

	token, file string
	nonce       string // see AdmitOwner
	log         *slog.Logger

	mu      sync.Mutex
	people  people
	read    time.Time           // when the file was last read
	logins  map[digest]login    // by cookie
	cookies map[digest][]digest // by token, the oldest first
	wrong   map[string]guesses  // by address
	link    login               // see Link

	failures failures
}

type login struct {
	token digest
	until time.Time
}

type guesses struct {
	n     int
	until time.Time
}

// NewDoor returns a door for the application's own token and the people in a file; one may be
// empty. Changes of the file count within a second. If the file cannot be read, NewDoor returns
// the error together with a door that admits none of its people until the file is repaired.
func NewDoor(token, file string, log *slog.Logger) (*Door, error) {
	d := &Door{token: token, file: file, log: log, logins: map[digest]login{}, cookies: map[digest][]digest{}, wrong: map[string]guesses{}}
	return d, d.load()
}

func (d *Door) load() error {
	if d.file == "" && d.token != "" || time.Since(d.read) < reread {
		return nil
	}
	d.people, d.read = people{}, time.Now()
	text, err := human.ReadLines(d.file)
	if err == nil {
		d.people, err = parse(text)
	}
	if err != nil {
		return fmt.Errorf("read the people in %s: %w", d.file, err)
	}
	return nil
}

// holder returns the person with a token. mu is held.
func (d *Door) holder(token digest) Person {
	own := []string{d.token}
	if d.Tokens != nil {
		own = d.Tokens()
	}
	if d.token != "" && slices.ContainsFunc(own, func(t string) bool { return token == digestOf(t) }) {
		return Person{Role: Operator}
	}
	readable := d.people.roles != nil
	if err := d.load(); err != nil && readable {
		d.log.Error("no person can log in until the file of --people is fixed", "error", err)
	}
	return d.people.byToken[token]
}

// Identify returns the sender of a request, which has no role if it is not known, and whether it is
// known by a cookie.
func (d *Door) Identify(r *http.Request) (p Person, cookie bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		p = d.holder(digestOf(token))
		if names := r.Header.Values(HeaderUser); p.Role == proxy && len(names) == 1 && names[0] != "" && len(names[0]) <= 256 {
			p = Person{names[0], cmp.Or(d.people.roles[names[0]], d.people.roles["*"])}
		}
	} else if l := d.logins[cookieOf(r)]; time.Now().Before(l.until) {
		p, cookie = d.holder(l.token), true
	}
	if p.Role == proxy {
		return Person{}, false
	}
	return p, cookie
}

// Login sets a cookie for the holder of a token. It logs a failure too, since only the sender gets the error.
func (d *Door) Login(w http.ResponseWriter, r *http.Request, token string) (Person, error) {
	p, err := d.login(w, r, token)
	if err != nil {
		d.LogFailure(r, err)
	}
	return p, err
}

func (d *Door) login(w http.ResponseWriter, r *http.Request, token string) (Person, error) {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	now, key := time.Now(), digestOf(token)
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.wrong, func(_ string, g guesses) bool { return now.After(g.until) })
	g := d.wrong[address]
	if g.n >= wrongTokens {
		return Person{}, ErrTooMany
	}
	key = d.redeem(key, now)
	p := d.holder(key)
	if p.Role == "" || p.Role == proxy {
		d.wrong[address] = guesses{g.n + 1, cmp.Or(g.until, now.Add(time.Minute))}
		return Person{}, ErrWrongToken
	}
	value, older := rand.Text(), d.cookies[key]
	if len(older) == mostLogins {
		delete(d.logins, older[0])
		older = older[1:]
	}
	d.logins[digestOf(value)], d.cookies[key] = login{key, now.Add(loginLasts)}, append(older, digestOf(value))
	setCookie(w, r, value, int(loginLasts.Seconds()))
	return p, nil
}

// Logout ends the login of a request.
func (d *Door) Logout(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.logins, cookieOf(r))
	setCookie(w, r, "", -1)
}

// cookieName depends on the port, since browsers share cookies among the ports of a host.
func cookieName(r *http.Request) string {
	return fmt.Sprintf("pawl-%x", crc32.ChecksumIEEE([]byte(r.Host)))
}

func cookieOf(r *http.Request) digest {
	c, err := r.Cookie(cookieName(r))
	if err != nil {
		return digest{}
	}
	return digestOf(c.Value)
}

func setCookie(w http.ResponseWriter, r *http.Request, value string, seconds int) {
	http.SetCookie(w, &http.Cookie{
		Name: cookieName(r), Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteStrictMode,
		Secure: r.TLS != nil || strings.HasPrefix(r.Header.Get("Origin"), "https://"), // TLS may end before this server
	})
}
