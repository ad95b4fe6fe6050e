package v1

import (
	"net/http"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/console"
)

// Relay is /v1 of a process that is not always a worker. Without a Handler it is live, and
// answers everything else as unavailable. The zero value has none. It is safe for concurrent use.
type Relay struct{ handler atomic.Pointer[Handler] }

// To passes the requests from now on to h, which may be nil.
func (x *Relay) To(h *Handler) { x.handler.Store(h) }

// ServeHTTP implements http.Handler.
func (x *Relay) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch h := x.handler.Load(); {
	case h != nil:
		h.ServeHTTP(w, r)
	case console.Serves(r):
		console.Serve(w, r)
	case r.URL.Path == "/v1/health/live":
		_ = h.live(w, r) // it needs no handler, and its answer can be encoded
	default:
		p := problem(engine.ErrUnavailable, "this process reaches no leader of the engine; its log says why")
		write(w, p.Status, "application/problem+json", p)
	}
}
