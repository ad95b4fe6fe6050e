package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/pawl-go/pawl/mesh/gauges"
)

func TestThePageShowsTheOutput(t *testing.T) {
	page, err := os.ReadFile("../../docs/parts/mesh.md")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	if want := "```console\n$ go run ./examples/prices\n" + out.String() + "```\n"; !strings.Contains(string(page), want) {
		t.Errorf("docs/parts/mesh.md lacks\n%s", want)
	}
}

func TestMetrics(t *testing.T) {
	node, err := startNode("a")
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	if err := spawnBoard(node); err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	// snippet: mesh-metrics
	registry := prometheus.NewRegistry()
	registry.MustRegister(gauges.New(node)) // github.com/pawl-go/pawl/mesh/gauges
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	// end of snippet
	answer := httptest.NewRecorder()
	mux.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil))
	if want := "\npawl_mesh_actors{node=\"a\"} 1\n"; !strings.Contains(answer.Body.String(), want) {
		t.Errorf("the metrics lack %q:\n%s", want, answer.Body)
	}
}
