package v1

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// call serves POST /v1/actors/{type}/{id}/call/{method}.
func (h *Handler) call(w http.ResponseWriter, r *http.Request) error {
	c, err := h.callOf(r)
	if err != nil {
		return err
	}
	return h.doCall(w, r, c)
}

// tell serves POST /v1/actors/{type}/{id}/tell/{method}.
func (h *Handler) tell(w http.ResponseWriter, r *http.Request) error {
	c, err := h.tellOf(r)
	if err != nil {
		return err
	}
	return h.doTell(w, r, c)
}

func (h *Handler) tellOf(r *http.Request) (dispatch.Call, error) {
	c, err := h.callOf(r)
	if q := r.URL.Query(); err == nil {
		c.NotBefore, err = due(q.Get("delay"), q.Get("at"))
	}
	return c, err
}

// invoke serves POST /v1/invocations: a call or a tell with its target in the
// body, for names that make awkward paths.
func (h *Handler) invoke(w http.ResponseWriter, r *http.Request) error {
	var in Request
	if err := body(r, &in); err != nil {
		return err
	}
	if in.Type == "" || in.ID == "" || in.Method == "" {
		return problem(CodeBadRequest, "the body needs type, id and method")
	}
	c := dispatch.Call{
		To: engine.Actor{Type: in.Type, ID: in.ID}, Method: in.Method,
		Payload: in.Input, Key: in.Key, FromOutside: true,
	}
	err := cmp.Or(engine.CheckNames(c.To, c.Method), engine.CheckName("key", c.Key, engine.KeyLimit))
	if err != nil {
		return err
	}
	if c.Key == "" {
		if c.Key, err = keyOf(r); err != nil {
			return err
		}
	}
	if c.NotBefore, err = due(in.Delay, in.At); err != nil {
		return err
	}
	if c.Within, err = within(in.Within); err != nil {
		return err
	}
	switch in.Verb {
	case "", "call":
		if !c.NotBefore.IsZero() {
			return problem(CodeBadRequest, "only a tell can be delayed")
		}
		return h.doCall(w, r, c)
	case "tell":
		return h.doTell(w, r, c)
	}
	return problem(CodeBadRequest, "verb %q is neither call nor tell", in.Verb)
}

func (h *Handler) doCall(w http.ResponseWriter, r *http.Request, c dispatch.Call) error {
	wait, err := h.waitOf(r)
	if err != nil {
		return err
	}
	m, err := h.methodOf(c.To.Type, c.Method)
	if err != nil {
		return err
	}
	patient(w)
	if m != nil && m.ReadOnly {
		return h.doRead(w, r, c, wait)
	}
	ctx, cancel := context.WithTimeout(r.Context(), wait)
	defer cancel()
	c.Awaited = wait > 0
	if c.Payload, err = h.storeApart(r.Context(), c.To, c.Payload); err != nil {
		return err
	}
	p, err := h.rt.Go(large.WithReferences(r.Context()), c)
	if passageOf(r).leave(); err != nil {
		return err
	}
	w.Header().Set(HeaderInvocation, p.ID().String())
	return h.await(ctx, w, r, p)
}

// doRead answers with the result of a read-only method. It leaves no invocation
// to ask for later, so one that cannot be waited for is waited for as usual.
func (h *Handler) doRead(w http.ResponseWriter, r *http.Request, c dispatch.Call, wait time.Duration) error {
	if wait == 0 {
		wait = h.cfg.Wait
	}
	if c.Within > 0 {
		wait = min(wait, c.Within)
	}
	ctx, cancel := context.WithTimeout(r.Context(), wait)
	defer cancel()
	o, err := h.rt.Read(large.WithReferences(ctx), c)
	if err != nil && ctx.Err() != nil && r.Context().Err() == nil {
		return problem(engine.ErrUnavailable, "the state that %s.%s has read is not committed after %v; ask again", c.To, c.Method, wait)
	}
	if err != nil {
		return err
	}
	return h.answered(w, r, o)
}

// patient lifts the server's time limit for reading a request, which has been
// read: net/http would cancel the request's context when it passes.
func patient(w http.ResponseWriter) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // a recorder has none
}

// await answers with the outcome of p, or 202 when ctx ends before it.
func (h *Handler) await(ctx context.Context, w http.ResponseWriter, r *http.Request, p Wait) error {
	o, err := p.Outcome(large.WithReferences(ctx))
	switch {
	case err == nil:
		return h.answered(w, r, o)
	case ctx.Err() != nil && r.Context().Err() == nil &&
		(errors.Is(err, engine.ErrOutcomeUnknown) || errors.Is(err, ctx.Err())):
		return h.accepted(w, r, p.ID())
	}
	return err
}

func (h *Handler) answered(w http.ResponseWriter, r *http.Request, o *engine.Outcome) error {
	if o.Failure != nil {
		return problemOfFailure(o.Failure)
	}
	return h.whole(w, r, o.Value)
}

// accepted answers that an invocation continues after the HTTP request.
func (h *Handler) accepted(w http.ResponseWriter, r *http.Request, id engine.ID) error {
	return h.started(w, r, dispatch.Started{ID: id})
}

// started is accepted with the answer to a start.
func (h *Handler) started(w http.ResponseWriter, r *http.Request, s dispatch.Started) error {
	out := Accepted{ID: s.ID.String(), Began: s.Began(), RunToken: s.Handle.String()}
	location := "/v1/invocations/" + out.ID + "/outcome"
	if in, err := h.rt.Session().Operator().Invocation(r.Context(), s.ID); err == nil && s.Handle.CheckRun(&in) == nil {
		if out.Status = in.Status; s.Handle.CheckResult(&in) != nil { // a client that follows it must not get the result of another input
			location += "?run_token=" + out.RunToken
		}
	}
	w.Header().Set(HeaderInvocation, out.ID)
	w.Header().Set("Location", location)
	return respond(w, http.StatusAccepted, out)
}

func (h *Handler) doTell(w http.ResponseWriter, r *http.Request, c dispatch.Call) error {
	if _, err := h.methodOf(c.To.Type, c.Method); err != nil {
		return err
	}
	if c.Method == engine.WorkflowMethod {
		return h.doStart(w, r, c)
	}
	id, err := h.rt.Tell(r.Context(), c)
	if err != nil {
		return err
	}
	return h.accepted(w, r, id)
}

// methodOf finds a method among those of the living workers. It is nil if no worker
// hosts the type now, or a worker does not list its methods: the request then waits for
// a worker that has the method.
func (h *Handler) methodOf(typ, method string) (*engine.Method, error) {
	var names []string
	for _, t := range h.rt.Session().Members().Hosting(typ) {
		if !t.Closed() {
			return nil, nil
		}
		if m := t.Method(method); m != nil {
			return m, nil
		}
		for i := range t.Methods {
			if !t.Methods[i].Internal() {
				names = append(names, t.Methods[i].Name)
			}
		}
	}
	if names == nil {
		return nil, nil
	}
	slices.Sort(names)
	names = slices.Compact(names)
	p := problem(engine.ErrNoMethod, "%s has no method %s; it has %s", typ, method, strings.Join(names, ", "))
	if method == engine.WorkflowMethod {
		p.Detail = typ + " is an actor type, not a workflow: call or tell one of its methods: " + strings.Join(names, ", ")
	} else if near := Nearest(method, names); near != "" {
		p.Detail = typ + " has no method " + method + ". Did you mean " + near + "?"
	}
	p.Method = method
	return nil, p
}

func (h *Handler) callOf(r *http.Request) (dispatch.Call, error) {
	to, err := targetOf(r)
	if err != nil {
		return dispatch.Call{}, err
	}
	limit, err := within(r.URL.Query().Get("within"))
	if err != nil {
		return dispatch.Call{}, err
	}
	key, err := keyOf(r)
	if err != nil {
		return dispatch.Call{}, err
	}
	in, err := h.valueOf(r, asInput, actorIs(to))
	return dispatch.Call{To: to, Method: r.PathValue("method"), Payload: in, Key: key, Within: limit, FromOutside: true}, err
}

// targetOf is actorOf for requests that would create an actor: one without an id is
// refused.
func targetOf(r *http.Request) (engine.Actor, error) {
	a := actorOf(r)
	if err := a.Check(); err != nil {
		return a, problem(CodeBadRequest, "%s", err)
	}
	return a, engine.CheckNames(a, r.PathValue("method"))
}

func actorOf(r *http.Request) engine.Actor {
	return engine.Actor{Type: r.PathValue("type"), ID: r.PathValue("id")}
}

// waitOf reads Prefer: wait=30 and respond-async (RFC 7240).
func (h *Handler) waitOf(r *http.Request) (time.Duration, error) {
	wait := h.cfg.Wait
	for _, line := range r.Header.Values("Prefer") {
		for part := range strings.SplitSeq(line, ",") {
			name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
			switch strings.ToLower(strings.TrimSpace(name)) {
			case "respond-async":
				return 0, nil
			case "wait":
				n, err := strconv.Atoi(strings.Trim(strings.TrimSpace(value), `"`))
				if err != nil || n < 0 {
					return 0, problem(CodeBadRequest, "Prefer: wait=%s is not a number of seconds", value)
				}
				wait = time.Duration(n) * time.Second
			}
		}
	}
	return min(wait, h.cfg.MaxWait), nil
}

// due reads when a tell may begin; the zero time is now.
func due(delay, at string) (time.Time, error) {
	switch {
	case delay != "" && at != "":
		return time.Time{}, problem(CodeBadRequest, "give either delay or at, not both")
	case at != "":
		t, err := time.Parse(time.RFC3339Nano, at)
		if err != nil {
			return time.Time{}, problem(CodeBadRequest, "at=%s: use a time such as 2026-01-02T15:04:05Z", at)
		}
		return t, nil
	case delay != "":
		d, err := duration(delay)
		if err != nil {
			return time.Time{}, problem(CodeBadRequest, "delay=%s: use a duration such as 90s or 1h", delay)
		}
		if d == 0 {
			return time.Time{}, nil
		}
		return time.Now().Add(d), nil
	}
	return time.Time{}, nil
}

// duration reads "30s" or a bare number of seconds; negative ones are refused.
func duration(s string) (time.Duration, error) {
	if n, err := strconv.ParseUint(s, 10, 31); err == nil {
		return time.Duration(n) * time.Second, nil
	}
	return engine.ParseAge(s)
}
