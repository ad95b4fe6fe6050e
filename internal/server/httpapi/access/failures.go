package access

import (
	"cmp"
	"log/slog"
	"net"
	"net/http"
	"time"
)

// loggedFailures bounds the lines about failed logins in a minute, so that a stranger cannot fill the disk of the log.
const loggedFailures = 60

// failures counts the failed logins of the present minute.
type failures struct {
	until     time.Time
	logged    int
	notLogged int // since the last line
}

// LogFailure logs that the token of a request was refused. The line has the sender's address, and nothing of the token.
func (d *Door) LogFailure(r *http.Request, cause error) {
	if notLogged, ok := d.countFailure(time.Now()); ok {
		address, _, _ := net.SplitHostPort(r.RemoteAddr)
		attrs := []any{"address", address, "error", cause}
		if notLogged > 0 {
			attrs = append(attrs, "not_logged", notLogged)
		}
		cmp.Or(d.log, slog.Default()).Warn("a login has failed", attrs...)
	}
}

// countFailure reports whether a failure gets a line, and how many before it have had none.
func (d *Door) countFailure(now time.Time) (notLogged int, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := &d.failures
	if now.After(f.until) {
		f.until, f.logged = now.Add(time.Minute), 0
	}
	if f.logged == loggedFailures {
		f.notLogged++
		return 0, false
	}
	notLogged, f.notLogged = f.notLogged, 0
	f.logged++
	return notLogged, true
}
