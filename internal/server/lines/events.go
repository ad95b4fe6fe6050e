package lines

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Batch is an engine.Batch on the wire.
type Batch struct {
	Most    int     `json:"most"`
	Quiet   Seconds `json:"quiet,omitempty"`
	Longest Seconds `json:"longest,omitempty"`
}

func (b *Batch) batch() engine.Batch {
	return engine.Batch{Most: b.Most, Quiet: b.Quiet.Duration(), Longest: b.Longest.Duration()}
}

func (m *Message) offer() (dispatch.Offer, error) {
	if m.Cancels {
		return dispatch.CancelOffer(m.actor(), m.Reason, m.Key)
	}
	o := dispatch.Offer{
		Offer:  engine.Offer{Actor: m.actor(), Name: m.Name, Key: m.Key, Value: m.Value, UnlessEnded: m.UnlessEnded},
		Starts: m.Method == engine.WorkflowMethod, Input: m.Input, StartsNext: m.NextRun,
	}
	if o.Declared = dispatch.Declaration(m.Declared); m.Reply {
		o.Kind = engine.OfferRequest
	}
	return o, nil
}

// recordOffer records an offer from outside of methods. The member within bounds the wait for a reply.
func recordOffer(ctx context.Context, c *dispatch.Worker, m outsideRequest) (waiter, error) {
	o, err := m.offer()
	if err != nil {
		return nil, err
	}
	if o.Kind != engine.OfferRequest {
		committed, err := c.SendOffer(ctx, o)
		return func(ctx context.Context) (*engine.Outcome, error) { return nil, committed(ctx) }, err
	}
	send := c.SendRequest
	if m.by != nil {
		send = m.by.SendRequest
	}
	reply, err := send(ctx, o)
	if m.Within == nil {
		return reply, err
	}
	return func(ctx context.Context) (*engine.Outcome, error) {
		ctx, stop := context.WithTimeout(ctx, m.Within.deadline())
		defer stop()
		return reply(ctx)
	}, err
}

// onQuestion does the op close or reply.
func (r *run) onQuestion(m *Message) error {
	r.mu.Lock()
	q := r.mu.questions[m.Inv]
	r.mu.Unlock()
	switch {
	case q == nil:
		return errorf(engine.ErrBadMethod, "a workflow can only close, or reply to, a wait for an event of this attempt, and %.80q is no such wait", m.Inv)
	case m.Op == "reply":
		return q.Reply(m.Value)
	}
	return q.Close()
}

// describeAnswersTo is describeAnswers for the answers to some parts of a wait, of which some may be batches.
func describeAnswersTo(parts []*dispatch.Question, all []engine.Answered) []Answered {
	list := describeAnswers(all)
	for i, a := range all {
		if parts[i].TakesBatch() && a.Failure == nil {
			events, _ := engine.DecodeAnswers(a.Value) // the engine has encoded them
			list[i] = Answered{Name: a.Name, Answers: describeAnswers(events)}
		}
	}
	return list
}

func (r *run) noteEventUse(m *Message) error {
	r.mu.Lock()
	q := r.mu.questions[m.Inv]
	r.mu.Unlock()
	switch {
	case q == nil:
	case m.Text != "":
		return q.ReportUnread(m.Text)
	default:
		q.SetReceived(m.Used)
	}
	return nil
}

// beginRequestStep begins the op request.
func (w *workflowRun) beginRequestStep(ctx context.Context, m *Message) (later, error) {
	o, err := m.offer()
	undo, badUndo := m.undo()
	if err = cmp.Or(err, badUndo); err != nil {
		return nil, err
	}
	step, err := w.steps.NewRequest(m.labelled(ctx), o, undo, m.Within.deadline())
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
