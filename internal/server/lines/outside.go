package lines

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// maxRequests bounds the unanswered requests of a connection from outside of methods.
const maxRequests = 100_000

// waiter waits for the answer to a request that has been recorded.
type waiter func(context.Context) (*engine.Outcome, error)

// outsideRequest is a request without a run, and the action whose code has made it, or nil.
type outsideRequest struct {
	*Message
	by      *dispatch.Action
	started dispatch.Started // is set by the waiter of a start
}

// outside takes a request from outside of methods. The requests for one actor or topic form a
// lane: they are recorded in the order of their lines, and then waited for side by side.
func (l *link) outside(m *Message) error {
	switch m.Op {
	case "check", "console", "call", "start", "attach", "select", "count", "find", "answer", "offer", "schedule", "unschedule", "publish", "subscribe", "unsubscribe":
	case "holders", "stop", "status", "operate", "rehearse", "read_log":
	default:
		return unknownOp(m)
	}
	if l.requests.Add(1) > maxRequests {
		l.requests.Add(-1)
		l.send(done(m.N, nil, errorf(engine.ErrOverloaded, "%d requests of this process are unanswered: wait for some of them first", maxRequests)))
		return nil
	}
	request := outsideRequest{Message: m, by: l.actionOf(m)}
	lane := m.actor()
	if m.Topic != "" || m.Inv != "" {
		lane = engine.Actor{ID: m.Topic + m.Inv}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if queued, busy := l.mu.lanes[lane]; busy {
		l.mu.lanes[lane] = append(queued, request)
		return nil
	}
	l.mu.lanes[lane] = nil
	l.workers.run(&l.wg, func() { l.answer(lane, request, true) })
	return nil
}

// answer records the first request of a lane, lets the next one follow, and answers.
func (l *link) answer(lane engine.Actor, m outsideRequest, alone bool) {
	wait, err := l.record(&m, alone)
	l.mu.Lock()
	if queued := l.mu.lanes[lane]; len(queued) > 0 && l.ctx.Err() == nil {
		l.mu.lanes[lane] = queued[1:]
		l.workers.run(&l.wg, func() { l.answer(lane, queued[0], false) })
	} else {
		delete(l.mu.lanes, lane)
	}
	l.mu.Unlock()
	var o *engine.Outcome
	if err == nil && wait != nil {
		o, err = l.failingAlone(m.Message, wait)(l.ctx)
	}
	l.requests.Add(-1)
	if errors.Is(err, engine.ErrFenced) {
		l.end() // the application asks again on its next connection
	}
	answer := done(m.N, o, err)
	if err == nil {
		answer.Began, answer.RunToken = m.started.Began(), m.started.Handle
	}
	l.send(answer)
}

// record records a request. It returns no waiter if the request is done.
func (l *link) record(request *outsideRequest, alone bool) (waiter, error) {
	c, m := l.client, request.Message
	switch m.Op {
	case "check":
		return l.check(m)
	case "rehearse":
		return l.rehearse(m)
	case "console":
		return l.console(m), nil
	case "attach":
		return attach(c, m), nil
	case "select", "count":
		return search(c, m), nil
	case "read_log":
		return readEntries(c, m), nil
	case "holders", "stop":
		return cancelRequest(c, c, m), nil
	case "operate":
		return operate(c, m), nil
	case "status":
		return status(c, m), nil
	case "find":
		return findQuestion(c, m), nil
	case "answer":
		return nil, answerQuestion(l.ctx, c, m)
	case "offer":
		return recordOffer(m.labelled(l.ctx), c, *request)
	case "schedule", "unschedule":
		change, err := m.reminder()
		if err != nil {
			return nil, err
		}
		return nil, c.Remind(m.labelled(l.ctx), change)
	case "subscribe", "unsubscribe":
		s, err := m.subscription()
		switch {
		case err != nil:
		case m.Op == "subscribe":
			_, err = topics.Of(c).Subscribe(l.ctx, s)
		default:
			_, err = topics.Of(c).Unsubscribe(l.ctx, s.Actor, s.Name)
		}
		return nil, err
	}
	call, err := m.request()
	switch {
	case err != nil:
		return nil, err
	case m.Op != "call":
		return request.recordStart(m.labelled(l.ctx), c, call)
	case readOnly(c, &call):
		call.Key = ""
		return func(ctx context.Context) (*engine.Outcome, error) { return c.Read(m.labelled(ctx), call) }, nil
	}
	call.Awaited = alone
	p, err := c.SendCall(m.labelled(l.ctx), call)
	return p.Outcome, err
}

// recordStart records the op start or publish.
func (r *outsideRequest) recordStart(ctx context.Context, c *dispatch.Worker, call dispatch.Call) (waiter, error) {
	answer, err := c.SendStart(ctx, call)
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		r.started, err = answer(ctx)
		return valued(r.started.ID.String()), err
	}, err
}

// request returns the call or tell of a message.
func (m *Message) request() (call dispatch.Call, err error) {
	if m.Op == "publish" {
		call, err = topics.Event(m.Topic, m.Input), checkName("topic", m.Topic)
	} else {
		call, err = m.call()
	}
	call.Key, call.NewRun, call.Tracked, call.Within = m.Key, m.NewRun, m.Op == "start", m.Within.deadline()
	call.BriefKey = m.BriefKey
	if call.Declared = dispatch.Declaration(m.Declared); m.Op != "call" {
		call.NotBefore = m.due()
	}
	return call, cmp.Or(err, engine.CheckName("key", m.Key, engine.KeyLimit))
}

func attach(c *dispatch.Worker, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		id, err := engine.ParseID(m.Inv)
		if err != nil {
			return nil, &engine.Error{Code: engine.ErrNotFound, Err: err}
		}
		return c.AwaitRun(ctx, id, m.RunToken)
	}
}

// readOnly reports whether a living worker has the method of a call as read-only.
func readOnly(c *dispatch.Worker, call *dispatch.Call) bool {
	for _, t := range c.Session().Members().Hosting(call.To.Type) {
		if t.Reads(call.Method) {
			return true
		}
	}
	return false
}

// console returns the waiter for a request that the application has received for its console.
func (l *link) console(m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		if l.cfg.Console == nil {
			return nil, errorf(engine.ErrBadMethod, "this engine has no console")
		}
		answer, err := l.cfg.Console(ctx, m.Value)
		return valued(answer), err
	}
}

// inputSchemas returns [Hosting.Schema] for the types of a hello.
func inputSchemas(types map[string]*Type) func(typ, method string) (in, out map[string]any) {
	return func(typ, method string) (in, out map[string]any) {
		if t := types[typ]; t != nil {
			_ = json.Unmarshal(t.Inputs[method], &in) // the form does without the parts that cannot be read
		}
		return in, nil
	}
}
