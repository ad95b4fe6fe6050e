package v1

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// A page of invocations is one snapshot, and an invocation that goes on between two pages may be on neither. So a page may be long.
const (
	// MostInvocations is the largest limit of such a page.
	MostInvocations = 10_000
	mostPageBytes   = 64 << 20 // of inputs and results
)

// listInvocations serves GET /v1/invocations, newest first.
func (h *Handler) listInvocations(w http.ResponseWriter, r *http.Request) error {
	q, err := queryOf(r.URL.Query())
	if err != nil {
		return err
	}
	n, err := limitUpTo(r, MostInvocations)
	if err != nil {
		return err
	}
	if text := r.URL.Query().Get("cursor"); text != "" {
		if q.Order != "" {
			return problem(CodeBadRequest, "a list with order=%s has one page: leave the cursor out", q.Order)
		}
		if q.Behind, err = parseCursor(text, len(shardsOf(h.rt.Session()))); err != nil {
			return err
		}
	}
	if q.Limit = n; q.Order == "" {
		q.Limit++ // to know whether there is another page
	}
	p := Page[Invocation]{Items: []Invocation{}}
	var last engine.Cursor
	size := 0
	for in, err := range h.rt.Session().Operator().Invocations(r.Context(), q) {
		if err != nil {
			return err
		}
		if len(p.Items) == n || size > mostPageBytes && q.Order == "" {
			p.Next = cursorText(last)
			break
		}
		item := invocationOf(&in)
		p.Items, last, size = append(p.Items, item), in.Cursor, size+len(item.Input)+len(item.Value)
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, p)
}

// cursorText returns the place of the last invocation of a page.
func cursorText(c engine.Cursor) string {
	if c.Shards != "" {
		return c.Shards
	}
	return fmt.Sprintf("%d.%d", c.At, c.N)
}

// parseCursor reads a cursorText, which has a place for each shard.
func parseCursor(text string, shards int) (c engine.Cursor, err error) {
	places := strings.Count(text, shardSeparator) + 1
	for part := range strings.SplitSeq(text, shardSeparator) {
		at, n, _ := strings.Cut(part, ".")
		place, err := strconv.ParseUint(at, 10, 64)
		number, err2 := strconv.ParseUint(n, 10, 32)
		if c = (engine.Cursor{At: engine.Position(place), N: uint32(number)}); err != nil || err2 != nil || c.IsZero() || places != shards {
			return c, problem(CodeBadRequest, "cursor=%s does not come from a list of invocations", text)
		}
	}
	if shards > 1 {
		c = engine.Cursor{Shards: text}
	}
	return c, nil
}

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
	in, err := h.rt.Session().Operator().Invocation(r.Context(), id)
	if err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	w.Header().Set(HeaderInvocation, id.String())
	if in.Status.Over() || in.Status == engine.StatusParked {
		if err := h.settle(w, r); err != nil {
			return err
		}
		return h.endedAs(w, &in, id)
	}
	if wait == 0 {
		return h.accepted(w, r, id)
	}
	patient(w)
	ctx, cancel := context.WithTimeout(r.Context(), min(wait, h.cfg.MaxWait))
	defer cancel()
	if err := h.await(ctx, w, r, h.rt.Attach(id)); err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	return nil
}

// endedAs answers with the outcome that is kept with an invocation.
func (h *Handler) endedAs(w http.ResponseWriter, in *engine.Info, id engine.ID) error {
	switch {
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
	return h.answered(w, in.Outcome)
}

// gone tells an invocation that is no longer kept from one that is not known, as far as
// that can be told: an id that this session has drawn did exist. Name is the id as the request has it.
func (h *Handler) gone(name string, id engine.ID, err error) error {
	p := problemOf(err)
	if p.Code != engine.ErrNotFound || p.Kind != KindPawl {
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
