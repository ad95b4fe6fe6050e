package v1

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// Update is a message of GET /v1/actors/{type}/{id}/follow/{log}, and of GET /v1/workflows/{type}/{id}/follow.
type Update = live.Update

// updateStream stands for a stream of Updates in the table of routes, and resultStream for one of results.
type (
	updateStream struct{}
	resultStream struct{}
)

// LogBounds marks a map as a log, whose keys are the positions from First to Next-1.
type LogBounds struct {
	First int64 `json:"first"`
	Next  int64 `json:"next"`
}

// followRun serves GET /v1/workflows/{type}/{id}/follow.
func (h *Handler) followRun(w http.ResponseWriter, r *http.Request) error {
	r.SetPathValue("log", engine.RunLog)
	return h.follow(w, r)
}

// follow serves GET /v1/actors/{type}/{id}/follow/{log}.
func (h *Handler) follow(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	waits := q.Get("follow") != "false"
	if waits && q.Has("follow") && q.Get("follow") != "true" {
		return problem(CodeBadRequest, "follow=%s: it is true or false", q.Get("follow"))
	}
	f, err := h.readers.Follow(h.rt, actorOf(r), r.PathValue("log"), cmp.Or(r.Header.Get(HeaderLastEvent), q.Get("after")))
	if errors.Is(err, engine.ErrBadPayload) || errors.Is(err, engine.ErrBadMethod) {
		return problem(CodeBadRequest, "%s", errors.Unwrap(err))
	}
	if err != nil {
		return err
	}
	defer f.Close()
	patient(w)
	placed := f.Placed()
	first, err := f.Present(r.Context())
	if errors.Is(err, loghead.ErrNoLog) {
		return problem(engine.ErrNotFound, "the field %s of %s is not a log", r.PathValue("log"), actorOf(r))
	}
	if err != nil {
		return err
	}
	next := f.Present
	if waits {
		next = f.Next
	}
	events := eventsOf(first)
	if len(first) == 0 && !placed { // a client that connects again must not be placed anew
		events = live.Place(f.Cursor())
	}
	serveLive(w, r, events, func(ctx context.Context) (live.Events, error) {
		updates, err := next(ctx)
		if err == nil && len(updates) == 0 {
			err = io.EOF
		}
		return eventsOf(updates), err
	})
	return nil
}

// eventsOf changes the values of updates that are not JSON.
func eventsOf(updates []live.Update) live.Events {
	for i := range updates {
		if u := &updates[i]; u.Kind == live.Entry {
			u.Value = jsonOrNull(view.JSON(u.Value))
		}
	}
	return live.EventsOf(updates...)
}

// watch serves GET /v1/actors/{type}/{id}/watch/{method}.
func (h *Handler) watch(w http.ResponseWriter, r *http.Request) error {
	c := dispatch.Call{To: actorOf(r), Method: r.PathValue("method"), FromOutside: true}
	if input := r.URL.Query().Get("input"); input != "" {
		if c.Payload = []byte(input); !json.Valid(c.Payload) {
			return problem(CodeBadRequest, "input=%s is not JSON", input)
		}
	}
	m, err := h.methodOf(c.To.Type, c.Method)
	if err = cmp.Or(engine.CheckNames(c.To, c.Method), err); err != nil {
		return err
	}
	if len(h.rt.Session().Members().Hosting(c.To.Type)) == 0 {
		return problem(engine.ErrNotFound, "no worker hosts the type %q", c.To.Type)
	}
	if m != nil && !m.ReadOnly {
		return problem(engine.ErrNoMethod, "%s.%s is not read-only, and cannot be watched", c.To.Type, c.Method)
	}
	watcher, err := h.readers.Watch(r.Context(), h.rt, c, "")
	if err != nil {
		return err
	}
	defer watcher.Close()
	patient(w)
	next := func(ctx context.Context) (live.Events, error) {
		result, err := watcher.Next(ctx)
		if err != nil {
			return nil, err
		}
		if result.Failure != nil {
			return nil, problemOfFailure(result.Failure)
		}
		return live.Event("", jsonOrNull(view.JSON(result.Value))), nil
	}
	first, err := next(r.Context())
	if err == nil {
		serveLive(w, r, first, next)
	}
	return err
}

// serveLive sends events until the client goes, the server shuts down, or next fails or returns io.EOF.
func serveLive(w http.ResponseWriter, r *http.Request, events live.Events, next func(context.Context) (live.Events, error)) {
	ctx, stop := live.UntilShutdown(r.Context())
	defer stop()
	s := live.NewStream(w)
	defer s.Close()
	var err error
	for err == nil && r.Method != http.MethodHead && s.Write(events) == nil {
		events, err = next(ctx)
	}
	if _, told := errors.AsType[*Problem](err); told || err != nil && !errors.Is(err, io.EOF) && ctx.Err() == nil {
		data, _ := json.Marshal(problemOf(err)) // our own struct
		s.End(data)
	}
}

// boundsOf returns nil unless the value of a flat durable field is that of a log.
func boundsOf(value []byte) *LogBounds {
	h, err := loghead.Parse(value)
	if err != nil {
		return nil
	}
	return &LogBounds{h.First, h.Next}
}

// from returns the key at which a listing begins. For a log, the given one may be a position.
func (b *LogBounds) from(key string) string {
	if b == nil {
		return key
	}
	position, _ := strconv.ParseInt(strings.TrimSuffix(key, "\x00"), 10, 64)
	if strings.HasSuffix(key, "\x00") { // behind a key
		position++
	}
	return loghead.Key(max(position, b.First))
}

// logField returns a log with its last entries.
func (h *Handler) logField(r *http.Request, name string, bounds *LogBounds) (Field, error) {
	from := max(bounds.First, bounds.Next-shownOfMap)
	c, err := h.scan(r, actorOf(r), name, loghead.Key(from), int(bounds.Next-from))
	c.Log, c.More = bounds, from > bounds.First
	return c, err
}
