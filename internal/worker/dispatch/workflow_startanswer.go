package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the starts of clients, which learn whether they have begun a run. See decision 211.

// Started is the result of a tell that may start a run.
type Started struct {
	ID     engine.ID
	Answer engine.StartAnswer
	Handle Handle
}

// Began returns the answer for JSON: nil if there is none.
func (s Started) Began() *bool {
	if s.Answer == engine.StartUnanswered {
		return nil
	}
	return new(s.Answer == engine.StartBegan)
}

// Start is Tell with the answer to the start of a workflow. With Call.NewRun it may wait for the last run and its undos.
func (c *Worker) Start(ctx context.Context, call Call) (Started, error) {
	answer, err := c.SendStart(ctx, call)
	if err != nil {
		return Started{}, err
	}
	return answer(ctx)
}

// SendStart is Start up to the record, so that a sender can share one commit among many requests. Answer does the rest, and is called once.
func (c *Worker) SendStart(ctx context.Context, call Call) (answer func(context.Context) (Started, error), err error) {
	if call.NewRun {
		return c.sendNewRun(ctx, call)
	}
	p, at, err := c.send(ctx, call, engine.KindTell, false)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (Started, error) {
		answer, token := p.started, p.resp.StartToken
		if answer == engine.StartBegan {
			token = p.req.StartToken
		}
		id, err := p.told(ctx, at)
		return Started{id, answer, c.handleOf(&call, answer, token)}, err
	}, nil
}

// nameStart gives a client's call its token, if the call is a start with a key.
func (c *Worker) nameStart(call *Call) {
	if call.Method == engine.WorkflowMethod && call.Key != "" {
		call.startToken = engine.StartToken(call.Key)
	}
}

// repeatStart is send for a start whose answer an earlier incarnation has lost. It looks for the run of that start first, since a brief
// Keep may have freed the id meanwhile.
func (c *Worker) repeatStart(ctx context.Context, lost *Wait, call Call, inline bool) (*Wait, engine.Position, error) {
	r := &lost.req
	if in, err := c.sessionOf(r.Actor).Operator().Invocation(ctx, r.ID); err == nil && isRunOf(r, in.Request) {
		p := &Wait{c: c, id: r.ID}
		if r.Kind != engine.KindTell {
			p = c.attach(ctx, r.ID)
		}
		p.req, p.started = *r, engine.StartBegan
		return p, c.session.Last(), p.err
	}
	p, at, err := c.send(ctx, call, r.Kind, inline)
	if err != nil && engine.CodeOf(err) != engine.ErrOutcomeUnknown { // the first attempt may have counted
		return nil, 0, lost.unknown(err)
	}
	return p, at, err
}

// isRunOf reports whether a start has begun a run. A stored run may lack the token.
func isRunOf(start, run *engine.Request) bool {
	return run.StartToken == start.StartToken || run.StartToken == 0 && run.Created.Equal(start.Created)
}
