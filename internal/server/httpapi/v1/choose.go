package v1

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// A bulk command has two phases, between which an operator may think for minutes: a dry run chooses the invocations, and
// a second request changes them by their ids. Each change has an engine.Condition, so it applies only in the state that was chosen.

// chosen are the invocations that a request names, or whose filter selects.
func (h *Handler) chosen(ctx context.Context, in *Many, b *bulk) ([]ActedOn, error) {
	return withoutGaps(ctx, func(ctx context.Context) ([]ActedOn, error) { return h.choose(ctx, in, b) })
}

func (h *Handler) choose(ctx context.Context, in *Many, b *bulk) (list []ActedOn, err error) {
	switch {
	case len(in.IDs) > 0 && len(in.Filter) > 0:
		return nil, problem(CodeBadRequest, "give either ids or a filter, not both")
	case len(in.IDs) > 0:
		return h.named(ctx, in, b)
	case len(in.If)+len(in.Shown) > 0:
		return nil, problem(CodeBadRequest, "if and shown need ids")
	}
	q, err := queryOfFields(in.Filter)
	if err == nil && q == (engine.Query{By: q.By}) {
		err = problem(CodeBadRequest, "ids and an empty filter, which would select all: give either ids or a filter")
	}
	if err != nil {
		return nil, err
	}
	listed := b.narrow(q)
	listed.WithoutValues = true
	for info, err := range h.rt.Session().Operator().Invocations(ctx, listed) {
		if err != nil {
			return nil, err
		}
		if hold := report.HoldOf(info.Status, info.LastError); in.Accept.IsForHeld() && (hold == nil || in.Accept == engine.AcceptLoss && hold.Lost == nil) {
			continue
		}
		if !b.namedReports || q.Only == engine.OpenReports || !info.Request.IsReport() {
			list = append(list, in.selects(&info, b, engine.Condition{Query: q, Shown: b.shown(&info)}))
		}
	}
	if b.resumes {
		sortForResume(list, in.DryRun)
	}
	return list, nil
}

// narrow limits a query that names no status to the statuses to which the command applies.
func (b *bulk) narrow(q engine.Query) engine.Query {
	var statuses []string
	for _, s := range engine.Statuses {
		if b.on(s) {
			statuses = append(statuses, string(s))
		}
	}
	q.Status = cmp.Or(q.Status, engine.Status(strings.Join(statuses, ",")))
	return q
}

func (b *bulk) shown(info *engine.Info) string {
	if b.anyStep {
		return info.Identity()
	}
	return info.State()
}

// named are the invocations that a request names. It returns an error if one of them is
// unknown, so that a slip of the keyboard does nothing.
func (h *Handler) named(ctx context.Context, in *Many, b *bulk) (list []ActedOn, err error) {
	q, err := queryOfFields(in.If)
	if err != nil {
		return nil, err
	}
	q.Since, q.Until = time.Time{}, time.Time{} // "10m" means another time by now
	for _, text := range in.IDs {
		id, err := h.parseID(text)
		if err != nil {
			return nil, err
		}
		info, err := h.rt.Session().Operator().Invocation(ctx, id)
		if err != nil {
			return nil, h.gone(text, id, err)
		}
		c := engine.Condition{Query: q, Shown: cmp.Or(in.Shown[text], in.Shown[id.String()])}
		if !in.DryRun || c.Check(&info, h.rt.Session().Origin()) == nil {
			list = append(list, in.selects(&info, b, c))
		}
	}
	return list, nil
}

// selects describes an invocation before the command.
func (m *Many) selects(info *engine.Info, b *bulk, c engine.Condition) ActedOn {
	one := ActedOn{ID: info.Request.ID.String(), Status: info.Status, actor: info.Request.Actor, condition: c, place: info.Place, parkedAs: c.Shown, stage: b.stageOf(info)}
	if c.Shown == "" && info.Status == engine.StatusParked {
		one.parkedAs = info.State()
	}
	if m.DryRun {
		all := bareInvocation(info)
		one.Invocation, one.Shown = &all, b.shown(info)
	}
	return one
}

// queryOfFields reads a filter of a body.
func queryOfFields(fields map[string]string) (engine.Query, error) {
	const known = " " + filter + " "
	values := map[string][]string{}
	for k, v := range fields {
		if !strings.Contains(known, " "+k+" ") {
			return engine.Query{}, problem(CodeBadRequest, "filter %s: it is one of%s", k, known)
		}
		values[k] = []string{v}
		if err := selects(k, values[k]); err != nil {
			return engine.Query{}, err
		}
	}
	return queryOf(values)
}
