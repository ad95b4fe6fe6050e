package lines

import (
	"cmp"
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// indexes returns the indexes of the type with a name.
func (t *Type) indexes(name string) (list []engine.Index, err error) {
	if len(t.Indexes) > engine.IndexLimit {
		return nil, errorf(engine.ErrBadMethod, "%s has %d indexes, and the limit is %d", name, len(t.Indexes), engine.IndexLimit)
	}
	for _, field := range t.Indexes {
		if t.Fields != nil && !slices.Contains(t.Fields, field) {
			return nil, errorf(engine.ErrBadMethod, "the indexes of %s name %s, which is none of its fields", name, field)
		}
		list = append(list, engine.Index{Name: field, Fields: []string{t.Field(field)}})
	}
	return list, nil
}

// search returns the waiter for a select or a count.
func search(c *dispatch.Worker, m *Message) waiter {
	s := engine.Search{Type: m.Type, Index: m.Name, Value: m.Value, From: m.From, Below: m.Below, Cursor: m.Cursor, Limit: m.Limit}
	if s.Count = m.Op == "count"; !s.Count {
		s.Limit = cmp.Or(s.Limit, 100)
	}
	return func(ctx context.Context) (*engine.Outcome, error) {
		page, err := c.Session().Operator().Find(ctx, s)
		if err != nil {
			return nil, err
		}
		return answerOfQuery(page)
	}
}
