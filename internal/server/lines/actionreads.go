package lines

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// readInAction returns the waiter for the op read, with which the code of an action makes a request that changes nothing.
func readInAction(c *dispatch.Worker, read *Message) waiter {
	m := new(*read)
	switch m.Op = m.Inner; {
	case m.Op == "call":
		return func(ctx context.Context) (*engine.Outcome, error) { return callInAction(m.labelled(ctx), c, m) }
	case m.Op == "select", m.Op == "count":
		return search(c, m)
	case m.Op == "read_log":
		return readEntries(c, m)
	case m.Op == "status":
		return status(c, m)
	case m.Op == "operate" && m.isQuery():
		return operate(c, m)
	}
	return func(context.Context) (*engine.Outcome, error) {
		return nil, errorf(engine.ErrReadOnly, "%s is used inside the action %q, which may only read: move it out of the action", cmp.Or(m.Name, m.Op), m.Action)
	}
}

func callInAction(ctx context.Context, c *dispatch.Worker, m *Message) (*engine.Outcome, error) {
	call, err := m.call()
	if err != nil {
		return nil, err
	}
	var o *engine.Outcome
	if err = dispatch.ErrNotReadOnly; call.Undo == nil {
		o, err = c.ReadInAction(ctx, call)
	}
	if errors.Is(err, dispatch.ErrNotReadOnly) {
		return nil, errorf(engine.ErrReadOnly, "%s is called inside the action %q, and is not a read-only method. A replay or a retry skips an action "+
			"that has ended: move the call out of the action, or declare the method read-only", wording.Call(call.To.Type, call.To.ID, call.Method), m.Action)
	}
	return o, err
}

// entriesPage is the value of a read_log.
type entriesPage struct {
	Items []logEntry `json:"items"`
	Next  string     `json:"next,omitempty"`

	valueBytes int
}

type logEntry struct {
	Position int64           `json:"position"`
	Value    json.RawMessage `json:"value,omitempty"`
	Marks    string          `json:"marks,omitempty"`
}

// readEntries returns the waiter for a read_log. Without the name of a log, it reads that of a run.
func readEntries(c *dispatch.Worker, m *Message) waiter {
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		stretch := live.Stretch{From: m.Position}
		if m.Cursor != "" {
			if stretch, err = live.ParseStretch(m.Cursor); err != nil {
				return nil, err
			}
		}
		entries, rest, err := live.ReadPage(ctx, c, m.actor(), cmp.Or(m.Map, engine.RunLog), stretch)
		if err != nil {
			return nil, err
		}
		page := entriesPage{Items: make([]logEntry, len(entries)), Next: rest.Cursor()}
		for i, e := range entries {
			item := &page.Items[i]
			_, item.Marks = args.CutMarks(e.Value)
			if item.Value, err = inline("an entry of the log "+m.Map, e.Value); err != nil {
				return nil, err
			}
			item.Position, page.valueBytes = e.Position, page.valueBytes+len(item.Value)
		}
		return answerOfQuery(page)
	}
}
