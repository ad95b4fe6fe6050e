package sidecar

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// metrics serves GET /metrics: the metrics of the Host, the engine's counts as /v1 has
// them, and those of the Go process, as KAR's runtime does.
func (s *sidecar) metrics() http.Handler {
	reg := prometheus.NewRegistry()
	reg.MustRegister(s.host, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	own := promhttp.HandlerFor(reg, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, DisableCompression: true})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), countsTimeout)
		defer cancel()
		r = r.Clone(ctx)
		r.Header.Del("Accept") // selects the text format, to which more can be appended
		own.ServeHTTP(w, r)
		text, _ := v1.Metrics(ctx, s.member.Session()) // the others are useful without an engine
		fmt.Fprint(w, text)
	})
}

// countsTimeout bounds the wait for the engine's metrics.
const countsTimeout = 5 * time.Second
