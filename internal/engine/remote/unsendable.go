package remote

import (
	"fmt"
	"log/slog"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// All calls of a worker share one session. So a message that cannot be made, sent or read fails only the call that it belongs to, and
// such a delivery parks only its invocation.

// beside answers a call on a goroutine of its own. The engine deals with its own panics, so a panic here has changed nothing.
func (a *agent) beside(c *wire.Call, answer func()) {
	a.s.owned.Go(func() {
		defer func() {
			if v := recover(); v != nil {
				a.reply(c, &wire.Reply{}, failQuery(a.s.cfg.Logger, a.name, bug.Of(v)))
			}
		}()
		answer()
	})
}

func failQuery(log *slog.Logger, worker string, p *bug.Panic) error {
	log.Error("remote engine: a bug in Pawl failed a query: report it with this stack", "component", worker, "panic", p.Value, "stack", p.Stack)
	return p.InQuery("at worker " + worker)
}

// replace is stream.replace.
func (a *agent) replace(value any, cause error) any {
	switch m := value.(type) {
	case *wire.Reply:
		return &wire.Reply{N: m.N, At: m.At, Error: wire.ErrorOf(cause)}
	case *wire.Page:
		return &wire.Reply{N: m.N, At: m.At, Error: wire.ErrorOf(cause)}
	case *wire.Delivered:
		a.s.owned.Go(func() { parkUndelivered(a.session, &m.Delivery, cause) })
		return &wire.Event{Op: wire.EventMembers} // changes nothing
	}
	return nil
}

func parkUndelivered(s engine.Session, d *engine.Delivery, cause error) {
	why := "its worker cannot receive it: upgrade Pawl in all processes, and resume it: " + wording.Unprefixed(cause.Error())
	_, _ = s.Park(engine.Attempt{ID: d.Request.ID, Step: d.Request.Step, N: d.Attempts}, engine.Fail(engine.ErrParked, why)) // else it has moved on
}

// refuseUnreadable answers a call whose error matches wire.ErrUnreadable.
func (a *agent) refuseUnreadable(kind wire.Kind, c *wire.Call, cause error) error {
	refusal := &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the server cannot read the request: %w", cause)}
	switch {
	case kind != wire.KindCall: // the worker then sends the outcome as a call
		a.answerPost(c, engine.Refused)
	case c.Op == wire.OpAnswered:
		a.answers.answer(c.N, &wire.Call{Error: wire.ErrorOf(refusal)})
	case c.Op.Unanswered(): // such a call may be lost
	case c.Op == wire.OpAcquire: // it has no reply, and only names and numbers
		return cause
	default:
		a.reply(c, &wire.Reply{}, refusal)
	}
	return nil
}

// unreadableReply returns the reply that stands for one whose error matches wire.ErrUnreadable.
func unreadableReply(r *wire.Reply, cause error) wire.Reply {
	return wire.Reply{N: r.N, At: r.At, Error: wire.ErrorOf(unavailable("read the answer of the server, whose Pawl may need an upgrade: %w", cause))}
}
