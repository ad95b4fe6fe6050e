package v1

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// MostInvocations is the largest limit of a page of invocations. Such a page is one snapshot, and an invocation that continues between
// two pages may be on neither. So a page may be long.
const MostInvocations = 10_000

// listInvocations serves GET /v1/invocations, newest first.
func (h *Handler) listInvocations(w http.ResponseWriter, r *http.Request) error {
	p, err := h.pageFor(r)
	if err != nil {
		return err
	}
	if err := p.read(r.Context()); err != nil {
		return err
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, p.Page)
}

// invocationPage collects encoded invocations, so that it knows their size.
type invocationPage struct {
	Page[json.RawMessage]
	op        engine.Operator
	q         engine.Query
	allInputs bool // see view.AddInput
	room      *pageRoom
}

// pageFor returns the empty page for the parameters of a request.
func (h *Handler) pageFor(r *http.Request) (p *invocationPage, err error) {
	v, s := r.URL.Query(), h.rt.Session()
	p = &invocationPage{Page: Page[json.RawMessage]{Items: []json.RawMessage{}}, op: s.Operator(), room: newPageRoom(r)}
	if p.q, err = queryOf(v); err != nil {
		return nil, err
	}
	if p.q.Limit, err = limitUpTo(r, MostInvocations); err != nil {
		return nil, err
	}
	if v.Get("cursor") != "" && p.q.Order != "" {
		return nil, problem(CodeBadRequest, "a list with order=%s has one page: leave the cursor out", p.q.Order)
	}
	if p.q.Behind, err = view.ParseCursor(v.Get("cursor"), s); err != nil {
		return nil, problem(CodeBadRequest, "cursor=%.80s does not come from a list of invocations", v.Get("cursor"))
	}
	p.allInputs, err = flag(v.Get, "values")
	p.q.WithoutValues = v.Has("values") && !p.allInputs
	return p, err
}

// read fills the page. A list with an order has no next page, so once it is full it continues without values.
func (p *invocationPage) read(ctx context.Context) (err error) {
	add := func(in *engine.Info) (int, error) { return p.add(ctx, in) }
	if p.q.Order == "" {
		p.Next, err = view.ReadPage(ctx, p.op.Invocations, p.q, p.room.most, add)
		return err
	}
	next, err := view.ReadPage(ctx, p.op.Invocations, p.q, 2*p.room.most, add)
	if next != "" && len(p.Items) < p.q.Limit {
		return problem(engine.ErrTooLarge, "a list with order=%s has one page, which has room for %d of these invocations: lower the limit", p.q.Order, len(p.Items))
	}
	return err
}

func (p *invocationPage) add(ctx context.Context, in *engine.Info) (size int, _ error) {
	isFull := p.room.isFull()
	if p.allInputs && !isFull {
		if err := view.AddInput(ctx, p.op, in); err != nil {
			return 0, err
		}
	}
	describe := invocationOf
	if isFull || p.q.WithoutValues {
		describe = bareInvocation
	}
	item := describe(in)
	item.ValuesOmitted = isFull
	b, err := json.Marshal(&item)
	if err != nil {
		return 0, fmt.Errorf("encode invocation %s: %w", item.ID, err)
	}
	p.Items = append(p.Items, b)
	return len(b), p.room.take(len(b))
}
