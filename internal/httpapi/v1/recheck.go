package v1

import (
	"context"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/access"
)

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
	// An application with its own token is a component. Its connection stays while the token is replaced.
	if component := v.Name == "" && r.Header.Get("Upgrade") == LinesProtocol; v.Role != "" && !component {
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
