package lines

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// abilityRequests has the ops request, refuse and reject of a workflow, and the members of and action in an offer.
const abilityRequests = "requests"

// beginRequestStep begins the op request.
func (w *workflowRun) beginRequestStep(ctx context.Context, m *Message) (later, error) {
	o, err := m.offer()
	undo, badUndo := m.undo()
	if err = cmp.Or(err, badUndo); err != nil {
		return nil, err
	}
	step, err := w.steps.NewRequest(o, undo, m.Within.deadline())
	if err != nil {
		return nil, err
	}
	ctx = w.abandonableContext(ctx, m, step.Handover)
	return func() {
		outcome, err := step.Outcome(ctx)
		w.deliver(step.Handover, done(m.N, outcome, err))
	}, nil
}

// reject does the op reject.
func (r *run) reject(m *Message) {
	r.mu.Lock()
	q := r.mu.questions[m.Inv]
	r.mu.Unlock()
	if q != nil {
		q.Reject(m.Text)
	}
}

// actionOf returns the running action whose code has sent an offer, or nil. The reader calls it, so the end of that code comes later.
func (l *link) actionOf(m *Message) *dispatch.Action {
	if m.Action == "" {
		return nil
	}
	l.mu.Lock()
	r := l.mu.runs[m.Of]
	l.mu.Unlock()
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.mu.actions {
		if a.Key() == m.Action {
			return a.Action
		}
	}
	return nil
}
