package v1

import (
	"net"
	"net/http"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/web"
)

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
