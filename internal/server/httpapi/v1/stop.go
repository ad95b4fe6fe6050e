package v1

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Reason is the body of POST /v1/actors/{type}/{id}/cancel.
type Reason struct {
	Reason string `json:"reason,omitempty"`
}

// cancelHolders serves POST /v1/actors/{type}/{id}/cancel. The answer lists the invocations that it
// has cancelled.
func (h *Handler) cancelHolders(w http.ResponseWriter, r *http.Request) error {
	var in Reason
	a, err := targetOf(r)
	waits, badFlag := flag(r.URL.Query().Get, "or_wait")
	if err = cmp.Or(err, badFlag, body(r, &in)); err != nil {
		return err
	}
	ids, err := dispatch.CancelActor(r.Context(), h.rt, a, in.Reason, waits)
	if err != nil {
		return asBadRequest(err)
	}
	out := Acted{Items: []ActedOn{}}
	for _, id := range ids {
		info, err := h.rt.Session().Operator().Invocation(r.Context(), id)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		}
		out.Items = append(out.Items, ActedOn{ID: id.String(), Status: info.Status, actor: a})
	}
	return respond(w, http.StatusOK, out)
}

// stop is a soft cancel. It refuses an unknown invocation, which the engine would ignore.
func (h *Handler) stop(ctx context.Context, op engine.Operator, id engine.ID, in *Many) error {
	info, err := op.Invocation(ctx, id)
	if err == nil && !info.Status.Over() {
		err = engine.ConditionOf(ctx).Check(&info, h.rt.Session().Origin())
	}
	if err != nil {
		return err
	}
	return h.rt.Stop(ctx, []engine.ID{id}, in.reason())
}

// apply cancels an invocation. An engine does not tell an invocation that has ended from an unknown one.
func (c *Cancel) apply(ctx context.Context, op engine.Operator, id engine.ID) error {
	err := op.Cancel(ctx, id, c.reason(), c.Force)
	if errors.Is(err, engine.ErrNotFound) {
		if info, lookup := op.Invocation(ctx, id); lookup == nil && info.Status.Over() {
			return &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("work that has ended cannot be canceled")}
		}
	}
	return asConflict(err)
}

func (c *Cancel) check() error {
	if c.Soft && c.Force {
		return problem(CodeBadRequest, "a cancellation cannot be both soft and forced")
	}
	return nil
}

// within reads the time until the deadline of an invocation; zero for none. A text of 0 or less is a
// deadline that passes at once.
func within(text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	unsigned, past := strings.CutPrefix(text, "-")
	d, err := duration(unsigned)
	switch {
	case err != nil:
		return 0, problem(CodeBadRequest, "within=%s: use a duration, such as 90s or 1h", text)
	case past || d == 0:
		return time.Nanosecond, nil
	}
	return d, nil
}
