package v1

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/console"
	"github.com/pawl-go/pawl/internal/sys/owner"
)

// visitor is the sender of a request that has passed a door.
type visitor struct {
	access.Person
	cookie bool
	door   *access.Door // nil: nobody is asked for a token
}

type visitorKey struct{}

func visitorOf(r *http.Request) visitor {
	if v, ok := r.Context().Value(visitorKey{}).(visitor); ok {
		return v
	}
	return visitor{Person: access.Person{Role: access.Operator}}
}

// Guard passes on to h the requests whose sender the door knows, and those for the health checks,
// the login and the files of the console. The [Handler] behind it enforces the sender's role.
func Guard(h http.Handler, door *access.Door) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := visitor{door: door}
		v.Person, v.cookie = door.Identify(r)
		if nonce := door.Nonce(); nonce != "" {
			w.Header().Set(owner.HeaderNonce, nonce)
		}
		login := r.URL.Path == "/v1/session" && r.Method == http.MethodPost
		if v.Role != "" || login || strings.HasPrefix(r.URL.Path, "/v1/health/") || console.Serves(r) {
			serveWhileKnown(h, w, r, v, doorRecheck, func(r *http.Request) access.Person {
				p, _ := door.Identify(r)
				return p
			})
			return
		}
		if err := checkCommand(r); err != nil { // an older command finds no token, and one would not help it
			p := problemOf(err)
			write(w, p.Status, "application/problem+json", p)
			return
		}
		if r.Header.Get("Authorization") != "" {
			door.LogFailure(r, access.ErrWrongToken)
		}
		p := problem(CodeUnauthorized, "this server needs a token, and yours is missing or wrong. On the command line, set PAWL_TOKEN or --token-file. Over HTTP, send Authorization: Bearer TOKEN")
		if door.Nonce() != "" {
			p.Detail += ". The token is in ~/.pawl/token of the user who started the server. That user's commands find it if PAWL_TOKEN is not set"
		}
		w.Header().Set("WWW-Authenticate", `Bearer realm="pawl"`)
		write(w, p.Status, "application/problem+json", p)
	})
}

// Login is the body of POST /v1/session.
type Login struct {
	Token string `json:"token"`
}

// Session describes the sender of a request.
type Session struct {
	access.Person
	App    string `json:"app"`
	Cookie bool   `json:"cookie,omitempty"` // the sender has logged in, and can log out
}

// session serves GET /v1/session.
func (h *Handler) session(w http.ResponseWriter, r *http.Request) error {
	v := visitorOf(r)
	return respond(w, http.StatusOK, Session{v.Person, h.cfg.App, v.cookie})
}

// login serves POST /v1/session.
func (h *Handler) login(w http.ResponseWriter, r *http.Request) error {
	var in Login
	if err := body(r, &in); err != nil {
		return err
	}
	door := visitorOf(r).door
	if door == nil {
		return h.session(w, r)
	}
	p, err := door.Login(w, r, strings.TrimSpace(in.Token))
	switch {
	case errors.Is(err, access.ErrTooMany):
		return problem(engine.ErrOverloaded, "%s", err)
	case err != nil:
		return problem(CodeUnauthorized, "%s", err)
	}
	return respond(w, http.StatusOK, Session{p, h.cfg.App, true})
}

// logout serves DELETE /v1/session.
func (h *Handler) logout(w http.ResponseWriter, r *http.Request) error {
	if door := visitorOf(r).door; door != nil {
		door.Logout(w, r)
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// How often the sender of an open request is identified again.
const (
	doorRecheck  = 250 * time.Millisecond // a door reads its files twice a second, so a change counts within one
	loginRecheck = time.Second            // the login of an application, which may ask a database
)

// serveWhileKnown passes a request of a visitor on to h, and ends its context when identify no longer returns
// the same person with the same role. Otherwise a stream would outlast the right to read it.
func serveWhileKnown(h http.Handler, w http.ResponseWriter, r *http.Request, v visitor, every time.Duration, identify func(*http.Request) access.Person) {
	ctx, end := context.WithCancelCause(engine.WithPerson(context.WithValue(r.Context(), visitorKey{}, v), v.Name))
	defer end(nil)
	// An application with its own token is a worker. Its connection stays while the token is replaced.
	if worker := v.Name == "" && r.Header.Get("Upgrade") == LinesProtocol; v.Role != "" && !worker {
		watch := time.AfterFunc(every, func() {
			for ctx.Err() == nil && identify(r) == v.Person {
				select {
				case <-time.After(every):
				case <-ctx.Done():
				}
			}
			end(problem(CodeUnauthorized, "the token, the login or the role of this request has ended"))
		})
		defer watch.Stop()
	}
	h.ServeHTTP(w, r.WithContext(ctx))
}
