package v1

import (
	"context"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// start serves POST /v1/workflows/{type}/{id}.
func (h *Handler) start(w http.ResponseWriter, r *http.Request) error {
	r.SetPathValue("method", engine.WorkflowMethod)
	return h.tell(w, r)
}

// startNewRun serves POST /v1/workflows/{type}/{id}/runs.
func (h *Handler) startNewRun(w http.ResponseWriter, r *http.Request) error {
	r.SetPathValue("method", engine.WorkflowMethod)
	c, err := h.tellOf(r)
	if err != nil {
		return err
	}
	if c.NewRun = true; c.Key == "" {
		return problem(CodeBadRequest, "the start of a new run needs the header %s, by which Pawl knows its repetitions", HeaderKey)
	}
	return h.doTell(w, r, c)
}

// shortestStartWait lets a start that waits for no run get its answer, whatever the client prefers.
const shortestStartWait = time.Second

// doStart is doTell for a workflow. The answer is outcome_unknown if a new run waits for longer than the client does.
func (h *Handler) doStart(w http.ResponseWriter, r *http.Request, c dispatch.Call) error {
	ctx := r.Context()
	if c.NewRun {
		wait, err := h.waitOf(r)
		if err != nil {
			return err
		}
		patient(w)
		if c.Payload, err = h.storeApart(ctx, c.To, c.Payload); err != nil {
			return err
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, max(wait, shortestStartWait))
		defer cancel()
	}
	c.Tracked = true // its sender can ask for the outcome by the id of the run
	answer, err := h.rt.SendStart(r.Context(), c)
	if c.NewRun { // any other start waits only for its commit
		passageOf(r).leave()
	}
	if err != nil {
		return err
	}
	s, err := answer(ctx)
	if err != nil {
		return err
	}
	return h.started(w, r, s)
}
