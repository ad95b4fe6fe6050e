// Package control is how a command talks to a running host: HTTP on a Unix socket
// beside its queues, which only the user that runs the host may open.
//
//	GET  /v1/queues                    how all queues stand at this host
//	GET  /v1/overview?limitMs=2000     how all hosts stand with them
//	POST /v1/queues/{queue}/switch     {"to": 2, "limitMs": 30000}
//	POST /v1/queues/{queue}/takeover   {"force": true, "limitMs": 30000}
//	POST /v1/queues/{queue}/append     {"entries": ["aGVsbG8="], "limitMs": 30000}; see ServeWithAppends
//
// Requests continue until they are answered, or the limit is over (0: there is none),
// or the client hangs up; errors are
// {"error": "..."} with a status of 400 and up.
package control

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/queue/replica"
)

// Status is how a host stands.
type Status struct {
	Host   replica.HostID  `json:"host"`
	Queues []replica.Stats `json:"queues"`
}

// Overview is how all hosts stand with the queues of the host that was asked.
type Overview struct {
	Host   replica.HostID     `json:"host"`
	Queues []replica.Overview `json:"queues"`
}

// DefaultPatience is how long the other hosts are waited for by a request that does
// not say.
const DefaultPatience = 2 * time.Second

// TakenOver is the result of a take-over.
type TakenOver struct {
	// Holds has the last entry of each host, when the take-over continued without enough
	// promises; empty otherwise.
	Holds []replica.HostHold `json:"holds,omitempty"`
}

type switchRequest struct {
	To replica.HostID `json:"to"`
	limit
}

type takeOverRequest struct {
	Force bool `json:"force"`
	limit
}

// limit is how long the host may take. It ends the wait at the host, not at the
// client, so that the answer says what the host waits for.
type limit struct {
	MS int64 `json:"limitMs"`
}

func limitOf(d time.Duration) limit { return limit{MS: d.Milliseconds()} }

func (l limit) context(ctx context.Context) (context.Context, context.CancelFunc) {
	if l.MS <= 0 {
		return context.WithCancel(ctx)
	}
	d := time.Duration(l.MS) * time.Millisecond
	return context.WithTimeoutCause(ctx, d, fmt.Errorf("not done after %v", d))
}

type problem struct {
	Error string `json:"error"`
}

// maxBody bounds a request.
const maxBody = 1 << 12

// Handler answers for a host. It rejects appends.
func Handler(h *replica.Host) http.Handler { return handler(h, false) }

func handler(h *replica.Host, appends bool) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/queues/{queue}/append", func(w http.ResponseWriter, r *http.Request) {
		if !appends {
			reply(w, nil, errNoAppends)
			return
		}
		appendEntries(w, r, h)
	})
	mux.HandleFunc("GET /v1/queues", func(w http.ResponseWriter, _ *http.Request) {
		reply(w, Status{Host: h.Self(), Queues: h.Stats()}, nil)
	})
	mux.HandleFunc("GET /v1/overview", func(w http.ResponseWriter, r *http.Request) {
		patience := limitOf(DefaultPatience)
		if text := r.FormValue("limitMs"); text != "" {
			ms, err := strconv.ParseInt(text, 10, 32)
			if err != nil || ms <= 0 {
				reply(w, nil, fmt.Errorf("%w: limitMs=%.20q: want a number of milliseconds above 0", errRequest, text))
				return
			}
			patience.MS = ms
		}
		ctx, cancel := patience.context(r.Context())
		defer cancel()
		reply(w, Overview{Host: h.Self(), Queues: h.Overviews(ctx)}, nil)
	})
	mux.HandleFunc("POST /v1/queues/{queue}/switch", func(w http.ResponseWriter, r *http.Request) {
		var req switchRequest
		command(w, r, h, &req, maxBody, func(q *replica.Queue) (any, error) {
			ctx, cancel := req.context(r.Context())
			defer cancel()
			return struct{}{}, q.RequestSwitch(ctx, req.To)
		})
	})
	mux.HandleFunc("POST /v1/queues/{queue}/takeover", func(w http.ResponseWriter, r *http.Request) {
		var req takeOverRequest
		command(w, r, h, &req, maxBody, func(q *replica.Queue) (any, error) {
			ctx, cancel := req.context(r.Context())
			defer cancel()
			holds, err := q.TakeOver(ctx, req.Force)
			return TakenOver{Holds: holds}, err
		})
	})
	return mux
}

func command(w http.ResponseWriter, r *http.Request, h *replica.Host, req any, maxBytes int64, do func(*replica.Queue) (any, error)) {
	d := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBytes))
	d.DisallowUnknownFields()
	if err := d.Decode(req); err != nil {
		reply(w, nil, fmt.Errorf("%w: %w", errRequest, err))
		return
	}
	q := h.Queue(r.PathValue("queue"))
	if q == nil {
		reply(w, nil, fmt.Errorf("queue %q: %w", r.PathValue("queue"), replica.ErrNoQueue))
		return
	}
	answer, err := do(q)
	reply(w, answer, err)
}

var errRequest = errors.New("read request")

func reply(w http.ResponseWriter, answer any, err error) {
	w.Header().Set("Content-Type", "application/json")
	switch {
	case err == nil:
	case errors.Is(err, errRequest):
		w.WriteHeader(http.StatusBadRequest)
	case errors.Is(err, replica.ErrNoQueue):
		w.WriteHeader(http.StatusNotFound)
	default:
		w.WriteHeader(http.StatusConflict)
	}
	if err != nil {
		answer = problem{Error: err.Error()}
	}
	_ = json.NewEncoder(w).Encode(answer) // the client has hung up
}

// Serve answers on the socket until ctx ends.
func Serve(ctx context.Context, ln net.Listener, h *replica.Host) error {
	return serve(ctx, ln, Handler(h))
}

// ServeWithAppends is Serve for a host whose queues take entries from other programs.
func ServeWithAppends(ctx context.Context, ln net.Listener, h *replica.Host) error {
	return serve(ctx, ln, handler(h, true))
}

func serve(ctx context.Context, ln net.Listener, routes http.Handler) error {
	s := &http.Server{
		Handler: routes, ReadHeaderTimeout: 10 * time.Second,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Close() })
	defer stop()
	if err := s.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve control socket: %w", err)
	}
	return nil
}
