package v1

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/server/httpapi/console"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// Runtime is the part of a worker that the Handler uses. [Of] makes one from a
// dispatch.Worker.
type Runtime interface {
	Session() engine.Session
	// Go sends a call from outside and returns when its request is committed.
	Go(ctx context.Context, c dispatch.Call) (Wait, error)
	// Tell returns when the request is committed.
	Tell(ctx context.Context, c dispatch.Call) (engine.ID, error)
	// SendStart records the start of a workflow, and returns the wait for its answer.
	SendStart(ctx context.Context, c dispatch.Call) (func(context.Context) (dispatch.Started, error), error)
	Offer(ctx context.Context, o dispatch.Offer) error
	// SendRequest records an offer, and returns the wait for its reply.
	SendRequest(ctx context.Context, o dispatch.Offer) (func(context.Context) (*engine.Outcome, error), error)
	// Attach waits for an invocation, and with a token other than 0 only for that run. Its errors surface at Outcome.
	Attach(id engine.ID, token dispatch.Handle) Wait
	// Call makes a call from outside and waits for its outcome.
	Call(ctx context.Context, c dispatch.Call) (*engine.Outcome, error)
	// Remind sets or removes a reminder, and returns when that is committed.
	Remind(ctx context.Context, ch engine.ReminderChange) error
	// Reminder returns one reminder, or ErrNotFound.
	Reminder(ctx context.Context, a engine.Actor, name string) (*engine.Reminder, error)
	// PageOfReminders returns reminders of a type, and the cursor of the next page.
	PageOfReminders(ctx context.Context, typ, cursor string, limit int) ([]engine.Reminder, string, error)
	// Trigger fires a reminder now.
	Trigger(ctx context.Context, a engine.Actor, name, key string) (dispatch.Triggered, error)
	// Backfill starts the firings of a range that have no run.
	Backfill(ctx context.Context, b dispatch.Backfill) (dispatch.Backfilled, error)
	// Read runs a read-only method on recorded state.
	Read(ctx context.Context, c dispatch.Call) (*engine.Outcome, error)
	// Holders returns the invocations that a cancel of an actor is for.
	Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error)
	// Stop cancels invocations as the application does, and returns when that is committed.
	Stop(ctx context.Context, ids []engine.ID, reason string) error
}

// Wait is the wait for an invocation. A ctx that ends ends the wait only.
type Wait interface {
	ID() engine.ID
	Outcome(ctx context.Context) (*engine.Outcome, error)
}

// Config configures a Handler.
type Config struct {
	Runtime Runtime // required
	App     string  // the application's name
	// Schema returns the JSON Schemas of a method's input and result, each nil if it is
	// unknown or absent. If Schema is nil, GET /v1/types shows none.
	Schema func(typ, method string) (in, out map[string]any)
	// Archive copies the engine's data; nil: they cannot be copied.
	Archive engine.Exporter
	// Lines speaks with an application in another language until its connection ends, and
	// closes that. Distant is true for a connection over TCP. Nil: none is accepted.
	Lines func(ctx context.Context, conn io.ReadWriteCloser, distant bool)
	// Readers is the memory of follows and watches; nil: the handler shares none.
	Readers *live.Memory
	// PayloadLimit bounds a value in bytes; default large.Limit.
	PayloadLimit int64
	// Wait is how long a call without a Prefer header is waited for; default 1 minute. MaxWait
	// limits the wait that a client may ask for; default 10 minutes.
	Wait, MaxWait time.Duration
	// Heartbeat is how often a stream of events without any says that it lives;
	// default 15 s.
	Heartbeat time.Duration
	Logger    *slog.Logger // default slog.Default()
}

// setDefaults fills in the defaults.
func (c *Config) setDefaults() {
	if c.PayloadLimit <= 0 || c.PayloadLimit > large.Limit {
		c.PayloadLimit = large.Limit
	}
	if c.Wait <= 0 {
		c.Wait = time.Minute
	}
	if c.MaxWait <= 0 {
		c.MaxWait = 10 * time.Minute
	}
	if c.Heartbeat <= 0 {
		c.Heartbeat = 15 * time.Second
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
}

// Handler is the face: an http.Handler for all of /v1, and the console. Safe for concurrent use.
type Handler struct {
	cfg    Config
	rt     Runtime
	router router
	door   *door
	states sync.Mutex // serialises conditional writes of state

	trail   audit.Writer
	readers live.Hub
	answers documents
	streams atomic.Int32 // of events, open
}

// New makes a Handler.
func New(cfg Config) *Handler {
	cfg.setDefaults()
	h := &Handler{cfg: cfg, rt: cfg.Runtime, door: newDoor(), readers: live.Hub{Memory: cfg.Readers}}
	for _, r := range h.table() {
		r.serve = apartFromTrail(&r)
		if slices.Contains(actsInAllShards, actionOf(&r).name) {
			r.serve = h.inAllShards(r.serve)
		}
		r.serve = h.recording(&r)
		r.serve = h.lifting(&r)
		r.serve = h.admit(&r)
		if r.answersAtOnce() {
			r.serve = h.unlessStalled(r.serve)
		}
		h.router.handle(&r)
	}
	return h
}

// bodySlack is the number of bytes by which a body may exceed the input in it.
const bodySlack = 64 << 10

// ServeHTTP answers a request. A request that matches no route is answered with a Problem.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if console.Serves(r) {
		console.Serve(w, r)
		return
	}
	serve, allow, err := h.router.find(r)
	if allow != "" {
		w.Header().Set("Allow", allow)
	}
	if err = cmp.Or(checkCommand(r), err); err == nil {
		p := h.door.pass(w, r, int(h.cfg.PayloadLimit))
		defer p.leave()
		if r.URL.Path == settleManyPath {
			p.most = mostSettleBody
		}
		ctx := dispatch.WithHeader(r.Context(), r.Header)
		if r.Header[engine.HeaderPriority] != nil {
			ctx = dispatch.WithLabels(ctx, dispatch.LabelsOf(ctx).WithPriorityHeader(r.Header))
		}
		if ctx != r.Context() {
			r = r.WithContext(ctx)
		}
		err = serve(w, withGaps(w, r))
	}
	if err != nil {
		h.refuse(w, r, err)
	}
}

// refuse answers with the problem that err is.
func (h *Handler) refuse(w http.ResponseWriter, r *http.Request, err error) {
	p := problemOf(err)
	if p.Status >= 500 && !errors.Is(err, context.Canceled) { // else the client has left
		h.cfg.Logger.Warn("request failed", "method", r.Method, "path", r.URL.EscapedPath(),
			"code", p.Code, "error", err)
	}
	if p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	if id := w.Header().Get(HeaderInvocation); id == "" && p.Invocation != "" {
		w.Header().Set(HeaderInvocation, p.Invocation)
	} else if p.Invocation == "" {
		p.Invocation = id
	}
	write(w, p.Status, "application/problem+json", p)
}

// respond answers with v as JSON.
func respond(w http.ResponseWriter, status int, v any) error {
	write(w, status, "application/json", v)
	return nil
}

func write(w http.ResponseWriter, status int, contentType string, v any) {
	b, err := json.Marshal(v)
	if err != nil { // our own structs: a programmer's error
		panic(fmt.Sprintf("v1: encode %T: %v", v, err))
	}
	if a, ok := w.(*actAnswer); ok {
		a.value = v
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(b)+1))
	w.WriteHeader(status)
	send(w, append(b, '\n'))
}

// settle waits until the state that was just read is committed, and sets its position in
// the response.
func (h *Handler) settle(w http.ResponseWriter, r *http.Request) error {
	s := h.rt.Session()
	if _, ok := s.(engine.Sharded); ok { // it reads only committed state, and has no one position
		return nil
	}
	last := s.Last()
	if err := s.Wait(r.Context(), last); err != nil {
		return err
	}
	w.Header().Set(HeaderPosition, strconv.FormatUint(uint64(last), 10))
	return nil
}

// body reads a JSON body into v. An empty one leaves v as it is. A field that v
// does not have is a problem: a misspelt one would be left out in silence.
func body(r *http.Request, v any) error {
	b, err := received(r)
	if err != nil {
		return err
	}
	return decodeBody(b, v)
}

func decodeBody(b []byte, v any) (err error) {
	if len(b) == 0 {
		return nil
	}
	if b, err = human.JSON(b); err != nil {
		return problem(CodeBadRequest, "the body is %s", err)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	err = d.Decode(v)
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // it says Go's types
		where := "the body"
		if e.Field != "" {
			where = "the body's field " + e.Field
		}
		return problem(CodeBadRequest, "%s may not be a JSON %s; GET /v1/openapi.json describes it", where, e.Value)
	}
	if err != nil {
		return problem(CodeBadRequest, "the body: %s", err)
	}
	return nil
}

// limit reads the query parameter limit.
func limit(r *http.Request) (int, error) { return limitUpTo(r, 1000) }

func limitUpTo(r *http.Request, most int) (int, error) {
	const standard = 100
	text := r.URL.Query().Get("limit")
	if text == "" {
		return standard, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, problem(CodeBadRequest, "limit=%s is not a number of at least 1", text)
	}
	return min(n, most), nil
}
