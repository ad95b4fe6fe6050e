package lines

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Ending is a fate.Ending on the wire.
type Ending struct {
	Kind       fate.Kind  `json:"kind"`
	Place      fate.Place `json:"place,omitempty"`
	Selected   bool       `json:"selected,omitempty"`
	TimedOut   bool       `json:"timed_out,omitempty"`
	Idle       bool       `json:"idle,omitempty"`
	After      *Seconds   `json:"after,omitempty"`
	RetryAfter *Seconds   `json:"retry_after,omitempty"`
	Status     int        `json:"status,omitempty"`
	SQLState   string     `json:"sqlstate,omitempty"`
	RolledBack bool       `json:"rolled_back,omitempty"`
	Bug        bool       `json:"bug,omitempty"`
	KeyUnread  bool       `json:"key_unread,omitempty"`
	ForKey     bool       `json:"for_key,omitempty"`
	KeyClosed  bool       `json:"key_closed,omitempty"`
	Framework  bool       `json:"framework,omitempty"`

	Class string `json:"class,omitempty"` // with fate.Listed: the code that the error has as a refusal
	Text  string `json:"text,omitempty"`  // stands for the error in the record of a failed attempt

	Thrown json.RawMessage `json:"thrown,omitempty"` // comes back as Problem.LastThrown if the action attempt spends the attempts
}

func (s *Seconds) optional() *time.Duration {
	if s == nil {
		return nil
	}
	return new(s.Duration())
}

func (e *Ending) described() fate.Ending {
	return fate.Ending{
		Kind: e.Kind, Place: e.Place, Selected: e.Selected, Wait: e.After.optional(), RetryAfter: e.RetryAfter.optional(), Status: e.Status,
		SQLState: e.SQLState, RolledBack: e.RolledBack, KeyUnread: e.KeyUnread, ForKey: e.ForKey, KeyClosed: e.KeyClosed, Framework: e.Framework,
		TimedOut: e.TimedOut, Expired: e.TimedOut, Idle: e.Idle, Bug: e.Bug,
	}
}

// ending returns the description in an acted with an error. A small SDK may send what it has decided instead.
func (m *Message) ending() *Ending {
	switch {
	case m.Ending != nil:
		return m.Ending
	case m.Retry && m.Unexpected:
		return &Ending{Kind: fate.Unknown}
	case m.Retry:
		return &Ending{Kind: fate.Retry, After: m.After}
	case m.RolledBack:
		return &Ending{Kind: fate.Refusal, RolledBack: true}
	case m.Error.Code == "" || m.Error.Pawl:
		return &Ending{Kind: fate.Abandoned}
	}
	return &Ending{Kind: fate.Refusal}
}

// failedAttempt takes an acted with an error. It returns the answer that lets the next attempt run, or the end of the action.
func (r *run) failedAttempt(ctx context.Context, m *Message, a *action) *Message {
	e := m.ending()
	cause := m.Error.setback()
	f := a.Decide(e.described(), cause)
	if f.Next == fate.Give && f.Form != fate.GivenUp && f.Form != fate.Unconfirmed {
		return r.giveError(ctx, m, a, f)
	}
	if e.Text != "" {
		cause = &engine.Failure{Message: e.Text}
	}
	if f.Form == fate.GivenUp && e.Thrown != nil {
		cause = cause.Because(&engine.Failure{Message: "the exception of the last attempt as it was thrown", Reason: engine.ReasonLastThrown, Detail: e.Thrown})
	}
	if r.release(); f.Next == fate.TryAgain && r.l.isFull {
		r.l.send(&Message{Op: "again", Run: r.number, Key: a.Key()})
	}
	if r.method.Limit == nil { // a permit must not wait for a slot
		a.BeforeRetry = func(idly func(wait func())) { r.retake(ctx, idly) }
	}
	if last, err := a.Follow(ctx, f, cause); last != nil || err != nil {
		return done(m.N, last, err)
	}
	return r.perform(m, a)
}

// giveError ends an action whose error the code gets. If the answer has no error, the code gets the exception as it was thrown.
func (r *run) giveError(ctx context.Context, m *Message, a *action, f fate.Fate) *Message {
	p, e := *m.Error, m.ending()
	if f.Refusal {
		p.Stack, p.Undeclared = "", false // else it would be a bug
		if !e.RolledBack {
			p.Code = cmp.Or(p.Code, e.Class)
		}
	}
	reply := done(m.N, nil, nil)
	if !r.canRecord(&p) {
		a.LeaveUnrecorded(f)
	} else if o, err := a.Follow(ctx, f, p.failure()); err != nil || r.workflow != nil || f.Doubt {
		reply = done(m.N, o, err)
	}
	reply.Unknown = f.Doubt
	return reply
}

// canRecord reports whether a later attempt is to get an error from the record. A method can rebuild only the errors of the application.
func (r *run) canRecord(p *Problem) bool {
	if r.workflow == nil {
		return p.Code != "" && !p.Pawl
	}
	return !p.Pawl || p.Code != string(engine.ErrEnded) && !engine.Code(p.Code).Retryable()
}
