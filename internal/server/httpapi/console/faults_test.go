//go:build packages

package console_test

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// The tests of package leader cause the faults themselves.
func TestAFaultOfTheEngineIsShown(t *testing.T) {
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "roastery", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	s.must(app.Start(t.Context()))
	routes := http.NewServeMux()
	routes.Handle("/", app.Console(login.Anyone))
	routes.HandleFunc("/v1/problems", func(w http.ResponseWriter, _ *http.Request) {
		problems := new(report.Census).Problems()
		problems.Faults = []report.Fault{{Cause: "state_full", Error: "there is no room", Remedy: "Raise maxmemory.", Since: time.Unix(1e9, 0)}}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(problems)
	})
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	s.url = server.URL

	p := s.open("overview")
	p.Shows("nav a b", "1")
	p.Click(".say a", "The engine needs an operator")
	p.Shows(".cause", "there is no room")
	p.Shows(".cause", "Raise maxmemory.")
	picture(p, "problems-fault")
}
