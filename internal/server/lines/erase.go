package lines

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/pawltype"
)

var errEraseInWorkflow = errorf(engine.ErrBadMethod, "a workflow cannot erase by itself, since a replay would erase again: call erase in an action")

// erases reports whether a request is the operation erase.
func (m *Message) erases() bool { return m.Op == "operate" && m.Name == "erase" }

func erase(ctx context.Context, c *dispatch.Worker, x *pawltype.Erasure) (any, error) {
	done, err := erasure.Do(ctx, c, x)
	if err != nil && engine.CodeOf(err) == "" {
		err = errorf(engine.ErrUnavailable, "erase: %v", err)
	}
	return done, err
}

// runInDatabases has the application run the statement of an erasure in each of its databases, and returns their number.
func (l *link) runInDatabases(ctx context.Context, statement string) (int, error) {
	answers := make(chan *Message, 1)
	m := &Message{Op: "erase", Run: l.numbers.Add(1), Body: Body{Text: statement}}
	l.decodes.Store(m.Run, answers)
	defer l.decodes.Delete(m.Run)
	l.send(m)
	select {
	case answer := <-answers:
		if answer.Error != nil {
			return 0, errors.New(answer.Error.Message)
		}
		return answer.Databases, nil
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	case <-l.ctx.Done():
		return 0, errorf(engine.ErrNotFound, "the application has left")
	}
}
