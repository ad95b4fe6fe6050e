package lines

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// runFilter selects runs of a workflow.
type runFilter struct {
	Workflow string            `json:"workflow"`
	ID       *string           `json:"id"`
	Status   engine.Status     `json:"status"`
	Labels   map[string]string `json:"labels"`
	At       string            `json:"at"`
	Release  string            `json:"release"`
	Since    time.Time         `json:"since"`
	Until    time.Time         `json:"until"`
	By       engine.TimeOf     `json:"by"`
	Limit    *int              `json:"limit"`
}

func (f *runFilter) query() (q engine.Query, err error) {
	q = engine.Query{
		Type: f.Workflow, Method: engine.WorkflowMethod, OnlyRuns: true, Status: f.Status, At: f.At, Release: f.Release,
		Since: f.Since, Until: f.Until, By: f.By, Limit: *cmp.Or(f.Limit, new(view.UsualRuns)), WithoutValues: true,
	}
	if err := cmp.Or(view.CheckRunLimit(q.Limit), view.CheckBy(q.By)); err != nil {
		return q, err
	}
	if f.ID != nil {
		if q.ID = *f.ID; q.ID == "" { // it would select all runs
			return q, errorf(engine.ErrBadPayload, "the id of a run is empty")
		}
	}
	for status := range strings.SplitSeq(string(f.Status), ",") {
		if f.Status != "" && !slices.Contains(engine.Statuses, engine.Status(status)) {
			return q, errorf(engine.ErrBadPayload, "the status %q is none of %v", status, engine.Statuses)
		}
	}
	q.Labels, err = engine.LabelFilter(f.Labels)
	return q, err
}

// listedRun is an item of the operations runs and page.
type listedRun struct {
	ID      string            `json:"id"`
	Status  engine.Status     `json:"status"`
	Why     string            `json:"why"`
	Labels  map[string]string `json:"labels"`
	At      []string          `json:"at"`
	Release string            `json:"release"`
	Created time.Time         `json:"created"`
	Ended   time.Time         `json:"ended,omitzero"`

	// Values is the text of a message with the input and the outcome. An SDK parses it apart from the page, so a value that
	// its parser refuses does not fail that page.
	Values     string `json:"values,omitempty"`
	Unreadable string `json:"unreadable,omitempty"` // why Values lacks something
}

// addValues sets Values and Unreadable.
func (r *listedRun) addValues(in *engine.Info, fetch engine.Fetch) error {
	if large.Size(in.Request.Payload)+large.Size(cmp.Or(in.Outcome, &engine.Outcome{}).Value) > listedLimit {
		r.Unreadable = "the input and the result are too large for a list"
		return nil
	}
	if err := fetch.WhileKept(large.Limit).Info(in); err != nil {
		return err
	}
	m, o := &Message{Op: "done"}, cmp.Or(in.Outcome, &engine.Outcome{})
	var badInput, badResult error
	m.Input, badInput = inlineIfKept("the input", args.AsValue(in.Request.Payload))
	m.Value, badResult = inlineIfKept("the result", o.Value)
	if o.Failure != nil {
		m.Error = problemOf(o.Failure)
	}
	if err := cmp.Or(badInput, badResult); err != nil {
		r.Unreadable = Refusal(err).Message
	}
	r.Values = strings.TrimSuffix(string(m.Append(nil)), "\n")
	return nil
}

func inlineIfKept(what string, value []byte) (json.RawMessage, error) {
	if large.Is(value) {
		return nil, errorf(engine.ErrNotFound, "the history no longer keeps %s of this run, which had %d bytes", what, large.Size(value))
	}
	return inline(what, value)
}

// runPage is the value of the operation page.
type runPage struct {
	Runs []json.RawMessage `json:"runs"`
	Next string            `json:"next,omitempty"`

	valueBytes int // of all listedRun.Values
}

func readRuns(ctx context.Context, c *dispatch.Worker, q engine.Query, mostBytes int) (page runPage, err error) {
	page.Runs = []json.RawMessage{}
	page.Next, err = view.ReadPage(ctx, c.Invocations, q, mostBytes, func(in *engine.Info) (int, error) {
		run := listedRun{
			ID: in.Request.Actor.ID, Status: in.Status, Why: in.Why, Labels: view.LabelsOf(in),
			At: append([]string{}, in.At...), Release: in.Release, Created: in.Request.Created.UTC(), Ended: in.Ended.UTC(),
		}
		if !q.WithoutValues {
			if err := view.AddInput(ctx, c.Session().Operator(), in); err != nil {
				return 0, err
			}
			if err := run.addValues(in, c.Fetch(ctx, in.Request.Actor)); err != nil {
				return 0, err
			}
			page.valueBytes += len(run.Values)
		}
		b, err := exactjson.ShowUnescaped(run)
		if err != nil {
			return 0, errorf(engine.ErrBadPayload, "encode the run %v: %v", in.Request.Actor, err)
		}
		page.Runs = append(page.Runs, b)
		return len(b), nil
	})
	return page, err
}

// listRuns returns a list without a cursor. Its caller could not tell that runs are missing, so it fails if they do not fit a line.
func listRuns(ctx context.Context, c *dispatch.Worker, f *runFilter) (any, error) {
	q, err := f.query()
	if err != nil {
		return nil, err
	}
	page, err := readRuns(ctx, c, q, answerLimit) // a page that ends early exceeds that limit
	return page.Runs, err
}

// pageFilter is the input of the operation page.
type pageFilter struct {
	runFilter
	Cursor string `json:"cursor"`
	Values bool   `json:"values"`
}

func pageOfRuns(ctx context.Context, c *dispatch.Worker, f *pageFilter) (any, error) {
	q, err := f.query()
	if err == nil {
		q.Behind, err = view.ParseCursor(f.Cursor, c.Session())
	}
	if err != nil {
		return nil, err
	}
	q.WithoutValues = !f.Values
	return readRuns(ctx, c, q, view.RunPageBytes)
}
