package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"
)

// gatewayTimeout is the time after which the gateway of a silent partner gives up.
const gatewayTimeout = 10 * time.Second

var partnerNames = []string{"bank", "carrier", "fraud", "mail", "model"}

// withOutages adds the route that sets the state of a partner, and applies that state to the partner's requests.
func withOutages(partners http.Handler) http.Handler {
	var states sync.Map // by partner
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{partner}/state", func(w http.ResponseWriter, r *http.Request) {
		state, err := io.ReadAll(r.Body)
		switch partner := r.PathValue("partner"); {
		case !slices.Contains(partnerNames, partner):
			http.Error(w, "the partners are "+strings.Join(partnerNames, ", "), http.StatusNotFound)
		case err != nil || !slices.Contains([]string{"up", "down", "busy", "locked", "silent"}, string(state)):
			http.Error(w, "send up, down, busy, locked or silent as the body", http.StatusBadRequest)
		default:
			states.Store(partner, string(state))
		}
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		switch state, _ := states.Load(partnerOf(r.URL.Path)); state {
		case "down":
			writeJSON(w, http.StatusServiceUnavailable, answer{Error: "down"})
		case "busy":
			w.Header().Set("Retry-After", "1")
			writeJSON(w, http.StatusTooManyRequests, answer{Error: "busy"})
		case "locked":
			writeJSON(w, http.StatusUnauthorized, answer{Error: "locked"})
		case "silent":
			partners.ServeHTTP(httptest.NewRecorder(), r)
			_, _ = io.Copy(io.Discard, r.Body) // the server notices a client that leaves only after the whole body is read
			select {
			case <-r.Context().Done():
			case <-time.After(gatewayTimeout):
				writeJSON(w, http.StatusGatewayTimeout, answer{Error: "no answer"})
			}
		default:
			partners.ServeHTTP(w, r)
		}
	})
	return mux
}
