package view

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The bounds of a page of runs in the four languages.
const (
	UsualRuns    = 100
	MostRuns     = 10_000
	RunPageBytes = 4 << 20
)

// List is engine.Operator.Invocations.
type List func(context.Context, engine.Query) iter.Seq2[engine.Info, error]

// ReadPage calls add for up to q.Limit invocations, which must be positive. The page also ends with the invocation at which the sizes
// that add returns exceed mostBytes. ReadPage returns the cursor of the next page, or "" if no invocation follows.
func ReadPage(ctx context.Context, list List, q engine.Query, mostBytes int, add func(*engine.Info) (size int, err error)) (next string, _ error) {
	var last engine.Cursor
	left := q.Limit
	q.Limit++ // to know whether there is another page
	for in, err := range list(ctx, q) {
		if err != nil {
			return "", err
		}
		if left == 0 || mostBytes < 0 {
			return cursorText(last), nil
		}
		size, err := add(&in)
		if err != nil {
			return "", err
		}
		last, left, mostBytes = in.Cursor, left-1, mostBytes-size
	}
	return "", nil
}

// AddInput looks up the input of an ended run whose steps are not kept, which a list lacks. The input stays empty if the
// history has dropped it.
func AddInput(ctx context.Context, op engine.Operator, in *engine.Info) error {
	if !in.Status.Over() || !in.Request.IsRun() || len(in.Request.Payload) > 0 {
		return nil
	}
	whole, err := op.Invocation(ctx, in.Request.ID)
	if err == nil && whole.Ended.Equal(in.Ended) { // else the id has another run by now
		in.Request = whole.Request
	}
	if errors.Is(err, engine.ErrNotFound) {
		return nil
	}
	return err
}

// CheckRunLimit returns ErrBadPayload for a limit that no page of runs can have.
func CheckRunLimit(limit int) error {
	if limit < 1 || limit > MostRuns {
		return badPayload("the limit of a list of runs is from 1 to %d, and not %d", MostRuns, limit)
	}
	return nil
}

// CheckBy returns ErrBadPayload for an unknown engine.Query.By.
func CheckBy(by engine.TimeOf) error {
	if by != "" && by != engine.TimeOfCreation && by != engine.TimeOfEnd {
		return badPayload("a range of times is by created or ended, and not by %.80q", by)
	}
	return nil
}

func badPayload(format string, args ...any) error {
	return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(format, args...)}
}
