package lines

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Backoff is a dispatch.Backoff on the wire. The SDK selects the errors, and times the attempts of actions.
type Backoff struct {
	Attempts int     `json:"attempts,omitempty"`
	First    Seconds `json:"first,omitempty"`
	Max      Seconds `json:"max,omitempty"`
	Timeout  Seconds `json:"timeout,omitempty"`

	ProgressTimeout Seconds `json:"progress_timeout,omitempty"`
	Patient         bool    `json:"patient,omitempty"`
	KeyLife         Seconds `json:"key_life,omitempty"`
}

// policy returns the default policy for a nil b.
func (b *Backoff) policy() dispatch.Backoff {
	if b == nil {
		return dispatch.Backoff{}
	}
	return dispatch.Backoff{
		Attempts: b.Attempts, First: b.First.Duration(), Max: b.Max.Duration(), Timeout: b.Timeout.Duration(),
		ProgressTimeout: b.ProgressTimeout.Duration(), Patient: b.Patient, KeyLife: b.KeyLife.Duration(),
	}
}

// limits returns the limits of an act.
func (m *Message) limits() (uses []dispatch.Use) {
	if m.Under == nil {
		return nil
	}
	for _, l := range append([]Limit{*m.Under}, m.Also...) {
		uses = append(uses, dispatch.Use{Limit: *l.limit(), Cost: l.Cost})
	}
	return uses
}

// failed returns the result of an end with an error. It asks for another attempt if the application
// does and the method's policy allows one, or after a temporary error of Pawl.
func (r *run) failed(m *Message) dispatch.Result {
	p := m.Error
	if m.InActivate {
		r.attempt.FailedInActivate()
	}
	if temporary := p.Pawl && engine.Code(p.Code).Retryable(); m.Retry || temporary {
		if again := r.attempt.Retry(&dispatch.FailureError{Failure: r.l.withSource(p.setback(), p)}, m.wait(), !temporary); again != nil {
			return dispatch.Result{Retry: again}
		}
	}
	return dispatch.Result{Failure: r.l.withSource(p.failure(), p)}
}

// wait returns the time before the retry that m asks for; negative for that of the policy.
func (m *Message) wait() time.Duration {
	if m.After == nil {
		return -1
	}
	return m.After.Duration()
}

// setBackoffs gives the methods of to their policies.
func (t *Type) setBackoffs(to *dispatch.Type) error {
	for method, b := range t.Backoff {
		if to.Methods[method] == nil {
			return errorf(engine.ErrBadMethod, "a backoff is for %s.%s, which is no method", to.Name, method)
		}
		if err := to.Methods[method].SetBackoff(b.policy()); err != nil {
			return err
		}
	}
	return nil
}

// saveProgress records the progress of a running action. Only a request waits for the commit.
func (r *run) saveProgress(ctx context.Context, m *Message) error {
	r.mu.Lock()
	a := r.mu.actions[r.actionID(m.Name, m.Key)]
	r.mu.Unlock()
	if a == nil {
		return notRunning(m.Name)
	}
	return a.Save(ctx, m.Turn, m.Value, m.N != 0)
}

// takeProgress handles the op progress before any later message of the run.
func (r *run) takeProgress(m *Message) {
	r.inOrder(func(ctx context.Context, _ error) (later, error) {
		err := r.saveProgress(ctx, m)
		if m.N == 0 {
			return nil, err
		}
		r.l.send(done(m.N, nil, err))
		return nil, nil
	})
}
