package v1

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// HeaderLastEvent is sent by a client that takes a stream of events up again.
const HeaderLastEvent = "Last-Event-ID"

// EventEnd is the event by which a stream says why it ends; its data is a
// Problem.
const EventEnd = "end"

// The bounds of streams of events. A stream holds no more than one part of the
// journal in memory; a client that does not read is ended after eventPatience,
// and may take the stream up again.
const (
	maxEventStreams = 100
	eventPatience   = 30 * time.Second
)

// Event is an event of the application, as GET /v1/events sends it. Fields that say nothing
// of its kind are left out.
type Event struct {
	Position string           `json:"position"` // opaque; for after= and Last-Event-ID
	Event    engine.EventKind `json:"event"`
	Time     time.Time        `json:"time,omitzero"`   // when; left out if the record does not say
	Shard    *int             `json:"shard,omitempty"` // that has the record; only with several shards

	ID     string `json:"id,omitempty"` // of the invocation
	Type   string `json:"type,omitempty"`
	Actor  string `json:"actor,omitempty"` // the id of the actor
	Method string `json:"method,omitempty"`
	Path   string `json:"path,omitempty"` // of the actor
	Form   string `json:"form,omitempty"` // of a send: tell, nested or call
	Step   uint32 `json:"step,omitempty"`
	Caller string `json:"caller,omitempty"` // of a send: the invocation that waits for it

	// Of the invocation after the event, as in Invocation.
	Status      engine.Status `json:"status,omitempty"`
	Why         string        `json:"why,omitempty"`
	Attempts    int           `json:"attempts,omitempty"`
	LastError   string        `json:"last_error,omitempty"`
	NextAttempt time.Time     `json:"next_attempt,omitzero"`
	Began       time.Time     `json:"began,omitzero"`
	Ran         time.Duration `json:"ran_ns,omitempty"`

	// Of a tail: the next step.
	ToType   string `json:"to_type,omitempty"`
	ToActor  string `json:"to_actor,omitempty"`
	ToMethod string `json:"to_method,omitempty"`

	Error    *EventError `json:"error,omitempty"`
	Operator bool        `json:"operator,omitempty"` // an operator's doing
	Kept     bool        `json:"kept,omitempty"`     // a failed tell, kept for an operator

	Worker  string   `json:"component,omitempty"`
	Session uint64   `json:"session,omitempty"`
	Types   []string `json:"types,omitempty"`
	Version string   `json:"version,omitempty"`
	Epoch   uint64   `json:"epoch,omitempty"`

	Name   string     `json:"name,omitempty"` // of a reminder
	Due    time.Time  `json:"due,omitzero"`
	Writes int        `json:"writes,omitempty"`
	Keys   []EventKey `json:"keys,omitempty"` // the first 100 of the writes

	Person string `json:"person,omitempty"` // the operator that has caused it
}

// EventError is the error in an Event.
type EventError struct {
	Code    string `json:"code,omitempty"`
	Message string `json:"message"`
}

// eventStream stands for a stream of Events in the table of routes.
type eventStream struct{}

// events serves GET /v1/events: the application's events, as Server-Sent Events. It reads
// the journal at the speed of its client.
func (h *Handler) events(w http.ResponseWriter, r *http.Request) error {
	if n := h.streams.Add(1); n > maxEventStreams {
		h.streams.Add(-1)
		return problem(engine.ErrOverloaded, "%d streams of events are open, no more are served", maxEventStreams)
	}
	defer h.streams.Add(-1)
	s, err := h.openEvents(r)
	if err != nil {
		return err
	}
	defer s.source.close()
	s.w, s.rc = w, http.NewResponseController(w)
	patient(w)
	live.SetHeaders(w.Header())
	w.WriteHeader(http.StatusOK)
	if r.Method == http.MethodHead {
		return nil
	}
	ctx, stop := live.UntilShutdown(r.Context())
	defer stop()
	s.run(ctx, h)
	return nil
}

// stream is one client of the events.
type stream struct {
	w        io.Writer
	rc       *http.ResponseController
	source   *eventSource
	from, at eventPlace      // where the stream has begun, and how far it has read
	all      bool            // those of our own types too
	told     engine.Position // the sum of the newest positions that the client knows
	buf      []byte

	hidden bool // the client does not see the names of entries
}

// openEvents opens the tail that a request asks for: behind its Last-Event-ID,
// behind ?after=, or from now on.
func (h *Handler) openEvents(r *http.Request) (*stream, error) {
	q := r.URL.Query()
	f, err := eventFilter(r)
	if err != nil {
		return nil, err
	}
	logs, err := eventLogs(r.Context(), h.rt.Session(), f.ID)
	if err != nil {
		return nil, err
	}
	s := &stream{all: q.Get("all") != "" || topics.IsReserved(f.Type), from: endOf(logs)}
	s.hidden = visitorOf(r).Role == access.Monitor
	after := q.Get("after")
	if last := r.Header.Get(HeaderLastEvent); last != "" {
		after = last // of a client that comes back: newer than its URL
	}
	if after != "" {
		if s.from, err = parseEventPlace(after, len(logs)); err != nil {
			return nil, err
		}
	}
	follow := q.Get("follow")
	if follow != "" && follow != "true" && follow != "false" {
		return nil, problem(CodeBadRequest, "follow=%s: it is true or false", follow)
	}
	s.at = slices.Clone(s.from)
	s.source, err = openEventSource(r.Context(), logs, s.from, f, follow != "false", h.cfg.Heartbeat)
	if errors.Is(err, engine.ErrNotFound) {
		return nil, passed(after, err)
	}
	return s, err
}

// passed is the problem of a position that is not kept.
func passed(after string, err error) error {
	p := problemOf(err)
	p.Status, p.Title = http.StatusGone, "no longer kept"
	p.Detail = fmt.Sprintf("the events behind %s cannot be told: %s; begin with ?after=0, the oldest kept, or without a position for new events",
		after, p.Detail)
	return p
}

// run tells events until the client, the tail or the worker ends.
func (s *stream) run(ctx context.Context, h *Handler) {
	ctx, cancel := context.WithCancelCause(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		select {
		case <-h.rt.Session().Fenced():
			cancel(problem(engine.ErrFenced, "this process has ended; ask another one, starting after the last position"))
		case <-ctx.Done():
		}
	}()
	defer func() { cancel(nil); <-watched }()
	if s.write(": events\nretry: 1000\n\n") != nil {
		return
	}
	for {
		err := s.tell(ctx, h.cfg.Heartbeat)
		switch {
		case err == nil:
		case errors.Is(err, errNotRead):
			return
		default:
			s.last(ctx, err)
			return
		}
	}
}

var errNotRead = errors.New("the client does not read")

// tell writes the next events, or that there are none.
func (s *stream) tell(ctx context.Context, beat time.Duration) error {
	next, cancel := context.WithTimeout(ctx, beat)
	defer cancel()
	shard, events, err := s.source.next(next)
	if err != nil && (next.Err() == nil || ctx.Err() != nil) {
		return err
	}
	s.buf = s.buf[:0]
	for i := range events {
		s.append(&events[i], shard)
	}
	if s.source.advance(s.at); len(s.buf) > 0 {
		return s.write(string(s.buf))
	}
	// How far it is, for a client that takes the stream up again much later. It
	// is no event: a browser takes the id, and dispatches nothing.
	if at := s.at.sum(); at > s.told {
		s.told = at
		return s.write("id: " + s.at.String() + "\n\n")
	}
	return s.write(":\n\n")
}

func (s *stream) append(e *engine.Event, shard int) {
	if s.from[shard].covers(e) || !s.all && topics.IsReserved(e.Actor.Type) || isRepeated(e, shard) {
		return
	}
	s.at[shard] = eventPosition{at: e.At, n: e.N}
	out := eventOf(e, shard, s.at)
	if s.hidden {
		out.Keys = nil
	}
	data, err := json.Marshal(out)
	if err != nil { // our own struct: a programmer's error
		panic(fmt.Sprintf("v1: encode event: %v", err))
	}
	s.told = s.at.sum()
	s.buf = fmt.Appendf(s.buf, "id: %s\nevent: %s\ndata: %s\n\n", out.Position, out.Event, data)
}

// write sends to the client, which has to take it in time.
func (s *stream) write(text string) error {
	_ = s.rc.SetWriteDeadline(time.Now().Add(eventPatience)) // a recorder has none
	if _, err := io.WriteString(s.w, text); err != nil {
		return errNotRead
	}
	if err := s.rc.Flush(); err != nil {
		return errNotRead
	}
	return nil
}

// last says why the stream ends, if anybody is there to hear it.
func (s *stream) last(ctx context.Context, err error) {
	defer func() { _ = s.rc.SetWriteDeadline(time.Time{}) }()
	if errors.Is(err, io.EOF) {
		return
	}
	if ctx.Err() != nil {
		if err = context.Cause(ctx); errors.Is(err, ctx.Err()) { // the client has gone, or this server is ending
			return
		}
	}
	p := problemOf(err)
	if p.Code == engine.ErrNotFound {
		p = problemOf(passed(s.at.String(), err))
	}
	if data, err := json.Marshal(p); err == nil {
		_ = s.write("event: " + EventEnd + "\ndata: " + string(data) + "\n\n")
	}
}

// eventFilter reads type, id, method, invocation and event, a list of kinds.
func eventFilter(r *http.Request) (engine.EventFilter, error) {
	q := r.URL.Query()
	f := engine.EventFilter{Type: q.Get("type"), ID: q.Get("id"), Method: q.Get("method")}
	if f.ID != "" && f.Type == "" {
		return f, problem(CodeBadRequest, "id=%s needs a type", f.ID)
	}
	var err error
	if f.Values, err = flag(q.Get, "values"); err != nil {
		return f, err
	}
	if v := visitorOf(r); f.Values && v.Role == access.Monitor {
		return f, forbid(v, "it sees no values")
	}
	if text := q.Get("invocation"); text != "" {
		if f.Invocation, err = engine.ParseID(text); err != nil {
			return f, problem(CodeBadRequest, "invocation=%s is not an invocation id", text)
		}
	}
	for _, list := range q["event"] {
		for name := range strings.SplitSeq(list, ",") {
			if name == "" {
				continue
			}
			if kind := engine.EventKind(name); slices.Contains(engine.EventKinds, kind) {
				f.Kinds = append(f.Kinds, kind)
				continue
			}
			return f, unknownEvent(name)
		}
	}
	return f, nil
}

func unknownEvent(name string) error {
	var names []string
	for _, k := range engine.EventKinds {
		names = append(names, string(k))
	}
	if near := Nearest(name, names); near != "" {
		return problem(CodeBadRequest, "event=%s: there is none. Did you mean %s?", name, near)
	}
	return problem(CodeBadRequest, "event=%s: it is one of %s", name, strings.Join(names, ", "))
}

// eventOf describes an event of a shard. The place is the one behind the event.
func eventOf(e *engine.Event, shard int, place eventPlace) *Event {
	out := &Event{
		Position: place.String(), Event: e.Kind, Time: e.Time,
		Type: e.Actor.Type, Actor: e.Actor.ID, Method: e.Method, Step: e.Step,
		ToType: e.To.Type, ToActor: e.To.ID, ToMethod: e.ToMethod, Operator: e.Operator, Kept: e.Kept,
		Worker: e.Worker, Session: e.Session, Version: e.Version, Epoch: e.Epoch,
		Name: e.Name, Due: e.Due, Writes: e.Writes, Keys: keysOf(e), Person: e.Person,
	}
	if len(place) > 1 {
		out.Shard = new(shard)
	}
	for _, t := range e.Types {
		if !topics.IsReserved(t) {
			out.Types = append(out.Types, t)
		}
	}
	if !e.ID.IsZero() {
		out.ID = e.ID.String()
		out.tellInvocation(e)
	}
	if !e.Caller.IsZero() {
		out.Caller = e.Caller.String()
	}
	if e.Actor.Type != "" {
		out.Path = ActorPath(e.Actor)
	}
	if e.Kind == engine.EventSend {
		out.Form = view.FormOf(e.Form)
	}
	if f := e.Failure; f != nil {
		out.Error = &EventError{Code: f.Code, Message: f.Message}
	}
	return out
}

// tellInvocation sets the state of the invocation after the event.
func (out *Event) tellInvocation(e *engine.Event) {
	in := engine.Info{
		Request: &engine.Request{Frame: engine.Frame{ID: e.ID, Actor: e.Actor}, NotBefore: e.Due},
		Status:  e.Status(), Attempts: e.Attempt, LastError: e.Failure, Ran: e.Ran,
	}
	if e.Failure != nil {
		in.Outcome = &engine.Outcome{Failure: e.Failure}
	}
	if in.Status == engine.StatusRetrying {
		in.NextAttempt = e.Due
	}
	if e.Ran > 0 && e.Kind != engine.EventRetry {
		in.Began = e.Time.Add(-e.Ran)
	}
	in.Why = in.Explain(e.Time)
	if e.Kind == engine.EventAction && e.Failure != nil {
		if in.Why = e.Failure.Text(); e.Attempt > 0 {
			in.Why = fmt.Sprintf("attempt %d of the action failed: %s", e.Attempt, in.Why)
		}
	}
	v := view.Of(&in)
	out.Status, out.Why, out.Attempts, out.LastError = v.Status, v.Why, v.Attempts, v.LastError
	out.NextAttempt, out.Began, out.Ran = v.NextAttempt, v.Began, v.Ran
}
