package lines

import (
	"context"
	"runtime/debug"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// answerLimit bounds the answer to a query, apart from the values in a page.
const answerLimit = 31 << 20

// isQuery reports whether a request only reads, so that a panic in it leaves nothing half changed.
func (m *Message) isQuery() bool {
	switch m.Op {
	case "select", "count", "status", "find", "holders", "get", "scan", "entries", "check", "read", "read_log":
		return true
	}
	return m.Op == "operate" && m.Name != "redo" && !m.erases() && !m.actsOnSchedule()
}

// failingAlone returns the waiter of a request. For a query, a panic becomes the error of that request. So it does for a request
// of the console, as on a server for HTTP.
func (l *link) failingAlone(m *Message, wait waiter) waiter {
	if !m.isQuery() && m.Op != "console" {
		return wait
	}
	return func(ctx context.Context) (_ *engine.Outcome, err error) {
		defer func() {
			if p := recover(); p != nil {
				l.log.Error("a query failed because of a bug in Pawl", "op", m.Op, "name", m.Name, "panic", p, "stack", string(debug.Stack()))
				err = errorf(engine.ErrUnavailable, "the query failed because of a bug in Pawl: %v", p)
			}
		}()
		return wait(ctx)
	}
}

// answerOfQuery is valued for a value of any size and content. It returns an error if the value cannot be part of a line.
func answerOfQuery(v any) (*engine.Outcome, error) {
	b, err := exactjson.ShowUnescaped(v)
	if err != nil {
		return nil, errorf(engine.ErrBadPayload, "encode the answer: %v", err)
	}
	if len(b) > answerLimit+2*valueBytesOf(v) { // escapes may double them
		return nil, errorf(engine.ErrTooLarge, "the answer has more than %d bytes: ask for fewer items, or read them in pages", answerLimit)
	}
	return &engine.Outcome{Value: b}, nil
}

func valueBytesOf(page any) int {
	switch page := page.(type) {
	case runPage:
		return page.valueBytes
	case hitPage:
		return page.valueBytes
	case entriesPage:
		return page.valueBytes
	}
	return 0
}
