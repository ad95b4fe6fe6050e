package leadertest

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Crash stops the callers, and kills all candidates.
func (s *Site) Crash() {
	s.Pause()
	s.Must(s.App.Close())
	for _, p := range s.processes {
		p.Kill()
	}
}

// Restart starts a candidate with further parameters after Crash, and joins it without callers.
func (s *Site) Restart(parameters string) {
	s.Start(parameters)
	s.connect()
}

// ReportsLoss requires that the metrics have a loss.
func (s *Site) ReportsLoss() {
	s.t.Helper()
	lost := regexp.MustCompile(`\npawl_last_loss_timestamp_seconds [1-9]`)
	s.Await("the metric of the loss", func() bool {
		r, w := httptest.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://localhost/metrics", http.NoBody), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		s.App.Console(login.Anyone).ServeHTTP(w, r)
		return lost.MatchString(w.Body.String())
	})
}

// Damage has damage change a record of a stopped application and return its place. The engine must stop until an
// operator gives that record up, and then remember the loss.
func Damage(t *testing.T, url string, damage func() (place string)) {
	s := Open(t, url, 1)
	s.Crash()
	s.Restart("&checkpoint_every=1h") // the next records are in no checkpoint
	s.Counts("a", 1)
	s.Crash()
	place := damage()
	Rejects(t, url+"&lost=accept", "damaged="+place)
	Finds(t, url, "log", engine.Unsafe, "damaged at place "+place)
	s.Restart("&damaged=" + place)
	s.Counts("b", 1)
	s.Crash()
	s.Restart("")
	s.Counts("b", 2)
	s.ReportsLoss()
	Finds(t, url, "losses", engine.Warning, "damaged at place "+place)
}
