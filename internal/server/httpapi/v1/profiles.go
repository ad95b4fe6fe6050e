package v1

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"runtime/pprof"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Package net/http/pprof is not used, since its import would add routes to the default mux of each application that embeds Pawl.

const (
	cpuProfile         = "cpu"
	defaultCPUSeconds  = "10"
	longestCPUSampling = 300 // seconds
)

// profile serves GET /v1/profiles/{name}, in the format of go tool pprof.
func (h *Handler) profile(w http.ResponseWriter, r *http.Request) error {
	var body bytes.Buffer
	var err error
	switch name := r.PathValue("name"); {
	case name == cpuProfile:
		patient(w)
		err = sampleCPU(r.Context(), &body, cmp.Or(r.URL.Query().Get("seconds"), defaultCPUSeconds))
	case pprof.Lookup(name) == nil:
		err = problem(engine.ErrNotFound, "there is no profile %q: ask for cpu, heap, allocs or goroutine", name)
	default:
		err = pprof.Lookup(name).WriteTo(&body, 0)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = body.WriteTo(w) // the client has gone
	return nil
}

func sampleCPU(ctx context.Context, to io.Writer, seconds string) error {
	n, err := strconv.Atoi(seconds)
	if err != nil || n < 1 || n > longestCPUSampling {
		return problem(CodeBadRequest, "seconds=%s: give a whole number from 1 to %d", seconds, longestCPUSampling)
	}
	if pprof.StartCPUProfile(to) != nil {
		return problem(CodeConflict, "this process is taking another CPU profile: ask again when that has ended")
	}
	defer pprof.StopCPUProfile()
	select {
	case <-time.After(time.Duration(n) * time.Second):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
