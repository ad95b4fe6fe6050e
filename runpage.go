package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
)

// RunPage is one page of a list of runs, as [Workflow.Page] returns it.
type RunPage[In, Out any] struct {
	Runs []ListedRun[In, Out]
	Next string // [Query.Cursor] for the next page; empty if no run follows. It needs no escapes in a URL
}

// ListedRun is a run on a [RunPage]. [Invocation] explains the fields from Status to Ended.
type ListedRun[In, Out any] struct {
	ID      string // as it was passed to [Workflow.Start]
	Status  Status
	Why     string
	Labels  map[string]string
	At      []string
	Release string
	Created time.Time
	Ended   time.Time

	// The remaining fields are zero without [Query.Values].
	Input  In    // of the start, or of the last tail call
	Result Out   // of a run that is done
	Err    error // with which the run has ended or was parked
	// Unreadable says why Input or Result is zero: the value does not decode as its type, or the history has dropped the input of an ended run.
	Unreadable string
}

// Page returns one page of the runs that match q, for example for a list on a web page. To get the next page, pass
// [RunPage.Next] as the cursor:
//
//	page, err := Order.Page(ctx, pawl.Query{Label: "customer=ann", Limit: 20, Cursor: r.FormValue("cursor")})
//
// A page has up to [Query.Limit] runs, which is 100 by default and at most 10,000, and ends early after 4 MiB. A run
// that changes between two pages moves to the first page, so you may miss it; docs/guides/runs.md shows how to get
// every run. Page returns [ErrBadPayload] for a malformed cursor.
func (w Workflow[In, Out]) Page(ctx context.Context, q Query) (RunPage[In, Out], error) {
	o, err := originOfView(ctx)
	if err != nil {
		return RunPage[In, Out]{}, err
	}
	q.Limit = cmp.Or(q.Limit, view.UsualRuns)
	eq, err := w.narrow(q).forEngine(o.comp.Session())
	if err = cmp.Or(err, view.CheckRunLimit(q.Limit)); err != nil {
		return RunPage[In, Out]{}, err
	}
	eq.WithoutValues = !q.Values
	runs := []ListedRun[In, Out]{}
	next, err := view.ReadPage(ctx, o.comp.Invocations, eq, view.RunPageBytes, func(in *engine.Info) (size int, err error) {
		run := ListedRun[In, Out]{
			ID: in.Request.Actor.ID, Status: in.Status, Why: in.Why, Labels: view.LabelsOf(in),
			At: in.At, Release: in.Release, Created: in.Request.Created, Ended: in.Ended,
		}
		if q.Values {
			err = view.AddInput(ctx, o.comp.Session().Operator(), in)
			size = run.setValues(o.app.cfg.Codec, in)
		}
		runs = append(runs, run)
		return size + len(run.ID) + len(in.Why) + len(in.Labels) + len(in.Request.Labels), err
	})
	if err != nil {
		return RunPage[In, Out]{}, fmt.Errorf("list runs: %w", err)
	}
	return RunPage[In, Out]{Runs: runs, Next: next}, nil
}

// setValues decodes the input and the outcome, and returns their recorded size.
func (r *ListedRun[In, Out]) setValues(c Codec, in *engine.Info) (size int) {
	input, o := args.AsValue(in.Request.Payload), cmp.Or(in.Outcome, &engine.Outcome{})
	var badInput, badResult error
	r.Input, badInput = decodeOrZero[In](c, "input", input)
	r.Result, badResult = decodeOrZero[Out](c, "result", o.Value)
	if _, none := any(r.Input).(None); !none && len(input) == 0 && in.Status.Over() {
		badInput = errors.New("the history has no input of this run")
	}
	if err := errors.Join(badInput, badResult); err != nil {
		r.Unreadable = err.Error()
	}
	if f := o.Failure; f != nil {
		r.Err, size = errorOf(f), len(f.Message)+len(f.Detail)
	}
	return size + len(input) + len(o.Value)
}

// decodeOrZero is decodeAs without the parts that were decoded before an error.
func decodeOrZero[T any](c Codec, what string, b []byte) (zero T, _ error) {
	v, err := valuecodec.DecodeAs[T](c, b)
	if err != nil {
		return zero, fmt.Errorf("decode %s: %w", what, err)
	}
	return v, nil
}
