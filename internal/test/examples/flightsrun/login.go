package flightsrun

import (
	"crypto/subtle"
	"log/slog"
	"net/http"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
)

// The airline is killed many times, and a login of the console would end with each process. So its cookie is a key that
// every process derives from the user's token.
const keyName = "airline"

// Key returns the credential of the console at an address, which is also a bearer token.
func Key(address string) string {
	return access.OwnersToken(slog.Default()).For("airline " + address)
}

// Link returns the URL of a screen of the console at an address. It logs in.
func Link(address, screen string) string {
	return "http://" + address + "/ui/" + screen + "?" + keyName + "=" + Key(address)
}

// admitOwner returns the console for those who have followed a Link.
func admitOwner(app *pawl.App, address string) http.Handler {
	key := []byte(Key(address))
	console := app.Console(pawl.WithLogin(func(r *http.Request) (name, role string) {
		shown := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		if c, err := r.Cookie(keyName); err == nil {
			shown = c.Value
		}
		if subtle.ConstantTimeCompare([]byte(shown), key) == 1 {
			role = "operator"
		}
		return "", role
	}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if shown := r.URL.Query().Get(keyName); shown != "" && strings.HasPrefix(r.URL.Path, "/ui/") {
			http.SetCookie(w, &http.Cookie{Name: keyName, Value: shown, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode})
			http.Redirect(w, r, r.URL.Path, http.StatusSeeOther)
			return
		}
		console.ServeHTTP(w, r)
	})
}
