package v1

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/report"
)

// Tree is an invocation with those that it waits for.
type Tree struct {
	Invocation
	Children []Tree `json:"children,omitempty"`
	Asked    bool   `json:"asked,omitempty"` // it is the one that was asked for
}

// treeSize bounds the invocations of a tree.
const treeSize = 1000

// tree serves GET /v1/invocations/{inv}/tree: from the outermost caller, if it is
// known still.
func (h *Handler) tree(w http.ResponseWriter, r *http.Request) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	op := h.rt.Session().Operator()
	in, err := op.Invocation(r.Context(), id)
	if err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	if root := in.Request.Root().ID; root != id {
		if above, err := op.Invocation(r.Context(), root); err == nil {
			in = above
		}
	}
	left := treeSize
	out, err := grow(r.Context(), op, &in, id, &left)
	if err != nil {
		return err
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, out)
}

func grow(ctx context.Context, op engine.Operator, in *engine.Info, asked engine.ID, left *int) (Tree, error) {
	t := Tree{Invocation: invocationUpTo(in, report.MostValue), Asked: in.Request.ID == asked}
	if t.Asked {
		t.Invocation = invocationOf(in)
	}
	below := in.Callees
	if in.Tally != nil {
		for _, l := range in.Tally.Open {
			if !l.Delegate.IsZero() {
				below = append(below, l.Delegate)
			}
		}
	}
	for _, id := range below {
		if *left--; *left <= 0 {
			break
		}
		callee, err := op.Invocation(ctx, id)
		switch {
		case errors.Is(err, engine.ErrNotFound): // it has ended meanwhile
			continue
		case err != nil:
			return t, err
		}
		child, err := grow(ctx, op, &callee, asked, left)
		if err != nil {
			return t, err
		}
		t.Children = append(t.Children, child)
	}
	return t, nil
}

// savedRun serves an engine.SavedRun. The route is closed to viewers, since the origin would let them answer questions.
func (h *Handler) savedRun(w http.ResponseWriter, r *http.Request) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	b, err := engine.SaveRun(r.Context(), h.rt.Session(), id)
	if err != nil {
		return err
	}
	if err := enterToSend(r, large.Limit); err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.copy(w, r, "application/json", -1, func(out io.Writer) error { return h.stored().CopyBytes(r.Context(), out, append(b, '\n')) })
}
