package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The runs with one id share the id of their invocation. The handle of a start has the token of its run, and so gets nothing of a later run.

// checkRunAfter is the time after which a wait asks whether its run still has the id. A shorter wait learns that from the outcome, without a round trip.
const checkRunAfter = time.Second

// Handle ties a wait to a start. The zero value stands for any run and any input. SDKs and HTTP clients keep its text, as run_token.
type Handle struct {
	token uint64 // the engine.Request.StartToken of the run that the start has begun or found; 0 if it is unknown
	input startInput
}

// handleOf returns the handle of a client's start, given its answer and the token of its run.
func (c *Worker) handleOf(start *Call, answer engine.StartAnswer, token uint64) Handle {
	if answer != engine.StartFound || start.fires != nil { // a schedule may have changed its input since the first firing
		return Handle{token: token}
	}
	return Handle{token, c.inputOfStart(start.To, start.Payload, 0)}
}

// MarshalText returns the token. If the start may have found a run, the numbers of its startInput follow.
func (h Handle) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// String is MarshalText. It is empty for the zero value.
func (h Handle) String() string {
	switch in := h.input; {
	case in.fingerprint != 0 && !in.hasOwnCodec:
		return fmt.Sprintf("%d-%d-%d", h.token, in.fingerprint, in.token)
	case h.token != 0:
		return strconv.FormatUint(h.token, 10)
	}
	return ""
}

// UnmarshalText is the reverse of MarshalText.
func (h *Handle) UnmarshalText(text []byte) (err error) {
	if *h = (Handle{}); len(text) == 0 {
		return nil
	}
	numbers := []*uint64{&h.token, &h.input.fingerprint, &h.input.token}
	for i, part := range strings.SplitN(string(text), "-", len(numbers)) {
		if *numbers[i], err = strconv.ParseUint(part, 10, 64); err != nil {
			return fmt.Errorf("read the token of a run: %w", err)
		}
	}
	return nil
}

// CheckRun returns ErrNotFound if an invocation is a later run than that of the handle.
func (h Handle) CheckRun(in *engine.Info) error {
	return engine.CheckSameRun(in.Request.ID, h.token, in.Request.StartToken)
}

// CheckResult is CheckRun for a reader of the result. It returns ErrKeyReused if the run has another input than the handle's start.
func (h Handle) CheckResult(in *engine.Info) error {
	if err := h.CheckRun(in); err != nil || !h.input.differsFrom(in) {
		return err
	}
	return engine.OtherInput(in.Request.ID, in.Request.Actor)
}

// ForAnyInput returns the handle without its input, for a wait behind CheckResult.
func (h Handle) ForAnyInput() Handle { return Handle{token: h.token} }

// CheckHandle is called before a client describes or cancels the run of a handle. It returns ErrNotFound if a later run has the id.
func (c *Worker) CheckHandle(ctx context.Context, id engine.ID, h Handle) error {
	if h.token == 0 {
		return nil
	}
	in, err := c.lookUp(ctx, id)
	if in == nil {
		return err
	}
	return h.CheckRun(in)
}

// lookUp describes an invocation, in whichever incarnation. It returns nil if there is none.
func (c *Worker) lookUp(ctx context.Context, id engine.ID) (*engine.Info, error) {
	var in engine.Info
	n, err := c.present(ctx)
	for err == nil {
		if in, err = n.session.Operator().Invocation(ctx, id); !errors.Is(err, engine.ErrFenced) {
			break
		}
		n, err = n.after(ctx)
	}
	switch {
	case errors.Is(err, engine.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return &in, nil
}

// AwaitRun is Await for the run of a handle. It returns ErrKeyReused, without waiting, if the handle's start has found a run with another input.
func (c *Worker) AwaitRun(ctx context.Context, id engine.ID, h Handle) (*engine.Outcome, error) {
	isChecked, err := c.checkInput(ctx, id, h)
	if err != nil {
		return nil, err
	}
	token := h.token
	resp, err := c.Attach(id).responseUnlessReplaced(ctx, token)
	if err == nil && engine.CheckSameRun(id, token, resp.StartToken) != nil { // the outcome of an earlier run may have been on its way to another wait
		if resp, err = c.Attach(id).responseUnlessReplaced(ctx, token); err == nil {
			err = engine.CheckSameRun(id, token, resp.StartToken)
		}
	}
	if err == nil && !isChecked { // the start was still on its way to another shard
		_, err = c.checkInput(ctx, id, h)
	}
	return (&Wait{c: c, id: id}).awaited(ctx, resp, err)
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
