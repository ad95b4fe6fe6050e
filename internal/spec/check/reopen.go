package check

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// failedTell is the last request of a failed invocation as a tell, with the results of its step.
type failedTell struct {
	request spec.Message
	kept    []spec.Message
	debts   []debt // the undos that a success has not sent
}

// runMethod is the method of a workflow, whose run an operator may redo after its success too.
const runMethod = "@workflow"

// noteEnded is called before an invocation ends with an error, or a run with a value.
func (c *Checker) noteEnded(id spec.ID, unsent []debt) {
	request, found := c.scheduled[id]
	if q := c.s.Request(id); q != nil {
		request, found = *q, true
	} else if i := slices.IndexFunc(c.s.Parked, func(m spec.Message) bool { return m.ID == id }); i >= 0 {
		request, found = c.s.Parked[i], true
	}
	if !found {
		return
	}
	request.Kind, request.Return, request.Sender, request.InPlace = spec.Tell, "", spec.Attempt{}, false
	request.Decided, request.Verdict, request.Step = false, "", max(request.Step, 1) // a scheduled request has no step yet
	x := failedTell{request: request, debts: unsent}
	for _, m := range c.s.Kept {
		if m.Return == id {
			x.kept = append(x.kept, m)
		}
	}
	put(c, c.reopenable, id, x)
}

// unsent returns the undos that an outcome does not send.
func (c *Checker) unsent(e *trace.Event) []debt {
	return slices.DeleteFunc(slices.Clone(c.debts[spec.ID(e.ID)]), func(d debt) bool {
		return e.End != trace.EndValue || d.when == trace.OpAlways || d.when == trace.OpFinally || d.when == trace.OpDeferred
	})
}

// forgiveEnded is forgive for the undo that a redo sends before it reopens its run.
func (c *Checker) forgiveEnded(id spec.ID, of string) {
	if x := c.reopenable[id]; x.debts != nil {
		x.debts = slices.DeleteFunc(slices.Clone(x.debts), func(d debt) bool { return d.of == of })
		put(c, c.reopenable, id, x)
	}
}

// reopen resumes an invocation that has ended with an error, or a run that has ended.
func (c *Checker) reopen(e *trace.Event) error {
	id := spec.ID(e.ID)
	x, failed := c.reopenable[id]
	if _, ended := c.outcomes[id]; !failed || !ended {
		return edge("%s is reopened, but has not ended with an error", id)
	}
	take(c, c.decided, id)
	take(c, c.overruled, id)
	put(c, c.reopened, id, true)
	put(c, c.debts, id, x.debts)
	c.s.Parked, c.s.Kept = append(slices.Clip(c.s.Parked), x.request), append(slices.Clip(c.s.Kept), x.kept...)
	return c.resume(e)
}
