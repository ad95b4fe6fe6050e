package dispatch

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// A start that finds a run with another input has no result. The worker compares the two inputs when it is asked for that result,
// so a start costs no more, and a run records the answer as the outcome of its wait. See decision 222.

// startInput describes the input of a start that may have found a run. The zero value matches any run.
type startInput struct {
	fingerprint uint64
	token       uint64 // of the start, if that may have begun the run. A retry or a replay of it then matches, whatever its input
	hasOwnCodec bool   // the fingerprint is that of the decoded input, since a codec may give one value different bytes each time
}

// inputOfStart may call the application's codec, so no mutex may be held.
func (c *Worker) inputOfStart(run engine.Actor, input []byte, token uint64) startInput {
	if c.cfg.DecodeInput == nil {
		return startInput{fingerprint: fingerprint.OfStart(run, input), token: token}
	}
	return startInput{c.fingerprintOfDecoded(run, input), token, true}
}

// fingerprintOfDecoded returns 0 if the codec hides the value, or if the input is not kept.
func (c *Worker) fingerprintOfDecoded(run engine.Actor, input []byte) uint64 {
	if len(input) == 0 {
		return 0
	}
	if input = c.cfg.DecodeInput(input); input == nil {
		return 0
	}
	return fingerprint.OfStart(run, input)
}

func (s startInput) differsFrom(run *engine.Info) bool {
	return run.Request.StartToken != s.token && fingerprint.Differ(s.fingerprint, run.Fingerprint)
}

// hasOtherInput reports whether another start has begun a run with another input.
func (c *Worker) hasOtherInput(ctx context.Context, run *engine.Info, s startInput) (bool, error) {
	if !s.hasOwnCodec {
		return s.differsFrom(run), nil
	}
	r := run.Request
	if r.Step > 1 || fingerprint.IsOfBytes(run.Fingerprint) { // a tail call has replaced the input, or the run is an older one
		return false, nil
	}
	input, err := c.fetchOutside(ctx, r.Actor, r.Payload)
	if errors.Is(err, engine.ErrNotFound) { // the history has only its beginning
		return false, nil
	} else if err != nil {
		return false, err
	}
	return s.differsFrom(&engine.Info{Request: r, Fingerprint: c.fingerprintOfDecoded(r.Actor, input)}), nil
}

// lookAgainAfter is the pause after a look at a run for which the engine was unavailable.
const lookAgainAfter = 100 * time.Millisecond

// checkInput is Handle.CheckResult for the run that has an id. Like the wait for a result, it outlasts a failover. It returns false if there is no such run.
func (c *Worker) checkInput(ctx context.Context, id engine.ID, h Handle) (isChecked bool, _ error) {
	if h.input.fingerprint == 0 {
		return true, nil
	}
	in, err := c.lookUp(ctx, id)
	for err != nil && ctx.Err() == nil && engine.CodeOf(err).Retryable() {
		select {
		case <-time.After(lookAgainAfter):
			in, err = c.lookUp(ctx, id)
		case <-ctx.Done():
		}
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return false, (&Wait{id: id}).unknown(context.Cause(ctx))
	case in == nil:
		return false, err
	case h.CheckRun(in) != nil:
		return true, h.CheckRun(in)
	}
	switch differs, err := c.hasOtherInput(ctx, in, h.input); {
	case err != nil:
		return false, (&Wait{id: id}).unknown(err)
	case differs:
		return true, engine.OtherInput(id, in.Request.Actor)
	}
	return true, nil
}
