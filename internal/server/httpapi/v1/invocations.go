package v1

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// getInvocation serves GET /v1/invocations/{inv}.
func (h *Handler) getInvocation(w http.ResponseWriter, r *http.Request) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	in, err := h.rt.Session().Operator().Invocation(r.Context(), id)
	if err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, invocationOf(&in))
}

// outcome serves GET /v1/invocations/{inv}/outcome?wait=30s.
func (h *Handler) outcome(w http.ResponseWriter, r *http.Request) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	wait := time.Duration(0)
	if text := r.URL.Query().Get("wait"); text != "" {
		if wait, err = duration(text); err != nil {
			return problem(CodeBadRequest, "wait=%s: use a duration such as 30s", text)
		}
	}
	token, err := runTokenOf(r)
	if err != nil {
		return err
	}
	in, err := h.rt.Session().Operator().Invocation(r.Context(), id)
	if err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	if err := token.CheckResult(&in); err != nil {
		return err
	}
	w.Header().Set(HeaderInvocation, id.String())
	if in.Status.Over() || in.Status == engine.StatusParked {
		if err := h.settle(w, r); err != nil {
			return err
		}
		return h.endedAs(w, r, &in, id)
	}
	if callee := h.heldCallee(r.Context(), &in); callee != nil {
		return h.endedAs(w, r, callee, id)
	}
	if wait == 0 {
		return h.accepted(w, r, id)
	}
	patient(w)
	ctx, cancel := context.WithTimeout(r.Context(), min(wait, h.cfg.MaxWait))
	defer cancel()
	if err := h.await(ctx, w, r, h.rt.Attach(id, token.ForAnyInput())); err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	return nil
}

// heldCallee returns the held method below a method, or nil. The engine tells of it only those clients that wait when it stops.
func (h *Handler) heldCallee(ctx context.Context, in *engine.Info) *engine.Info {
	if in.HeldBy == nil || in.HeldBy.Status != engine.StatusParked || in.Request.IsRun() {
		return nil
	}
	callee, err := h.rt.Session().Operator().Invocation(ctx, in.HeldBy.ID)
	if err != nil || report.HoldOf(callee.Status, callee.LastError) == nil || !callee.Request.NestedIn(in.Request.ID) {
		return nil
	}
	return &callee
}

// runTokenOf reads the parameter run_token. Without it the result is zero, which stands for any run.
func runTokenOf(r *http.Request) (token dispatch.Handle, _ error) {
	text := r.URL.Query().Get("run_token")
	if token.UnmarshalText([]byte(text)) != nil {
		return token, problem(CodeBadRequest, "run_token=%s: use the field run_token of the answer to a start", text)
	}
	return token, nil
}

// endedAs answers with the outcome that is kept with an invocation.
func (h *Handler) endedAs(w http.ResponseWriter, r *http.Request, in *engine.Info, id engine.ID) error {
	switch {
	case report.HoldOf(in.Status, in.LastError) != nil: // as for a client that has waited
		p := problem(engine.ErrOutcomeUnknown, "%v.%s has stopped, and continues after a fix or a resume: %s. Details: pawl invocations show %v",
			in.Request.Actor, in.Request.Method, in.LastError.Text(), in.Request.ID)
		p.Invocation = id.String()
		return p
	case in.GivenUp:
		var cause *engine.Failure
		if in.Outcome != nil {
			cause = in.Outcome.Failure
		}
		p := problemOfFailure(engine.Parked(in.Request, cause))
		p.Invocation = id.String()
		return p
	case in.Outcome == nil:
		return payload(w, nil)
	}
	return h.answered(w, r, in.Outcome)
}

// gone tells an invocation that is no longer kept from one that is not known, as far as
// that can be told: an id that this session has drawn did exist. Name is the id as the request has it.
func (h *Handler) gone(name string, id engine.ID, err error) error {
	p := problemOf(err)
	if p.Code != engine.ErrNotFound || p.Kind != KindPawl || p.Status == http.StatusGone {
		return err
	}
	p.Detail, p.Invocation = "there is no invocation "+name+", or it ended too long ago", id.String()
	if h.rt.Session().NewID().Follows(id) {
		p.Status = http.StatusGone
		p.Detail = id.String() + " is no longer kept: it has ended, and its outcome was dropped after the retention time"
	}
	return p
}

func (h *Handler) idOf(r *http.Request) (engine.ID, error) { return h.parseID(r.PathValue("inv")) }

// parseID reads the id of an invocation, or "trial/ann" for the run of a workflow.
func (h *Handler) parseID(text string) (engine.ID, error) {
	if workflow, run, named := strings.Cut(text, "/"); named {
		return h.rt.Session().Origin().RunID(engine.Actor{Type: workflow, ID: run}), nil
	}
	id, err := engine.ParseID(text)
	if err != nil {
		return engine.ID{}, problem(engine.ErrNotFound, "%s is not an invocation id", text)
	}
	return id, nil
}
