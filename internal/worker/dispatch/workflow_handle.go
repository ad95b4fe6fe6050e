package dispatch

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The runs with one id share the id of their invocation. The handle of a start has the token of its run (Started.Token), and so gets nothing of a later run.

// checkRunAfter is the time after which a wait asks whether its run still has the id. A shorter wait learns that from the outcome, without a round trip.
const checkRunAfter = time.Second

// CheckHandle is called before a client describes or cancels the run with a token. It returns ErrNotFound if a later run has the id.
// The token 0 stands for any run.
func (c *Worker) CheckHandle(ctx context.Context, id engine.ID, token uint64) error {
	if token == 0 {
		return nil
	}
	var in engine.Info
	n, err := c.present(ctx)
	for err == nil {
		if in, err = n.session.Operator().Invocation(ctx, id); !errors.Is(err, engine.ErrFenced) {
			break
		}
		n, err = n.after(ctx)
	}
	switch {
	case errors.Is(err, engine.ErrNotFound): // no run has the id
		return nil
	case err != nil:
		return err
	}
	return engine.CheckSameRun(id, token, in.Request.StartToken)
}

// AwaitRun is Await for the run with a token.
func (c *Worker) AwaitRun(ctx context.Context, id engine.ID, token uint64) (*engine.Outcome, error) {
	resp, err := c.Attach(id).responseUnlessReplaced(ctx, token)
	if err == nil && engine.CheckSameRun(id, token, resp.StartToken) != nil { // the outcome of an earlier run may have been on its way to another wait
		if resp, err = c.Attach(id).responseUnlessReplaced(ctx, token); err == nil {
			err = engine.CheckSameRun(id, token, resp.StartToken)
		}
	}
	return outcomeIn(resp, err)
}

// responseUnlessReplaced waits for the response to an Attach, and leaves nothing behind after an error.
func (p *Wait) responseUnlessReplaced(ctx context.Context, token uint64) (*engine.Response, error) {
	if token != 0 && !p.settled.Load() {
		var stop context.CancelCauseFunc
		ctx, stop = context.WithCancelCause(ctx)
		defer stop(nil)
		defer time.AfterFunc(checkRunAfter, func() {
			in, err := p.c.Session().Operator().Invocation(ctx, p.id)
			if err != nil || p.settled.Load() { // the outcome has the token too
				return
			}
			if err := engine.CheckSameRun(p.id, token, in.Request.StartToken); err != nil {
				stop(err)
			}
		}).Stop()
	}
	resp, err := p.response(ctx)
	if err == nil {
		return resp, nil
	}
	if p.leave(); token != 0 && errors.Is(context.Cause(ctx), engine.ErrNotFound) {
		return nil, context.Cause(ctx)
	}
	return nil, err
}
