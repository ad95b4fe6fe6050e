package limiter

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// Awaited returns the name of a limit for which an invocation waits, or "". The limiter may be nil.
func (r *Limiter) Awaited(id engine.ID) string {
	name, _, _ := r.wait(id, false)
	return name
}

// Explain returns engine.Info.Limit. The limiter may be nil.
func (r *Limiter) Explain(id engine.ID) string {
	name, why, queued := r.wait(id, true)
	if why == "" { // it waits in another shard, or not at all
		return name
	}
	return fmt.Sprintf("%s: %s, %d queued", name, why, queued)
}

// ExplainMethod is Explain for a request that has not begun at a worker, and that no report names.
func (r *Limiter) ExplainMethod(m *Holder, request *engine.Request) string {
	if r == nil {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for name, c := range r.crowds {
		if x := c.permit.Crowd; c.holder == m && x.Type == request.Actor.Type && engine.SameName(x.Method, request.Method) {
			return fmt.Sprintf("%s: %s, %d queued", name, c.why, x.Waiting)
		}
	}
	return ""
}

// Why returns the part of a limit that holds an invocation back, such as "2 of 2 run for tenant=acme", or "".
func (r *Limiter) Why(id engine.ID) string {
	_, why, _ := r.wait(id, true)
	return why
}

// wait returns the limit for which an invocation waits, and with details the reason and the length of its line.
func (r *Limiter) wait(id engine.ID, details bool) (name, why string, queued int) {
	if r == nil {
		return "", "", 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if list := r.waiters[id]; list != nil {
		t := list[0].InLine()
		if l := r.limits[t.Limit.Name]; details {
			why, queued = l.Why(t), l.Waiting()
		}
		return t.Limit.Name, why, queued
	}
	if list := r.elsewhere[id]; list != nil {
		return list[0].Limit.Name, "", 0
	}
	for name, c := range r.crowds {
		if _, waits := c.since[id]; waits {
			return name, c.why, c.permit.Crowd.Waiting
		}
	}
	return "", "", 0
}

// Uses describes all limits, sorted by name.
func (r *Limiter) Uses() []report.Limit {
	all := []report.Limit{}
	r.mu.Lock()
	for _, l := range r.limits {
		u := l.Use(r.now())
		u.Shares = l.Shares(func() {})
		all = append(all, u)
	}
	for _, c := range r.crowds {
		all = append(all, c.use(r.now()))
	}
	r.mu.Unlock()
	slices.SortFunc(all, func(a, b report.Limit) int { return cmp.Compare(a.Name, b.Name) })
	return all
}
