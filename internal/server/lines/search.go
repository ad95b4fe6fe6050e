package lines

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Index is the declaration of an index in a hello. A string stands for the index of that one field.
type Index struct {
	Fields []string                   `json:"fields"`
	Where  map[string]json.RawMessage `json:"where,omitempty"`
	First  map[string]json.RawMessage `json:"first,omitempty"` // the values that these fields have in a new object
}

// UnmarshalJSON implements json.Unmarshaler.
func (x *Index) UnmarshalJSON(b []byte) error {
	var field string
	if json.Unmarshal(b, &field) == nil {
		x.Fields = []string{field}
		return nil
	}
	type members Index
	return json.Unmarshal(b, (*members)(x))
}

// unset returns the value as which a field counts for an actor that has not stored it. Other first values may be a time or a random
// number, with which each process would declare another index.
func (x *Index) unset(field string) []byte {
	if first := x.First[field]; slices.Contains([]string{"false", "true", "0", "0.0", `""`, string(x.Where[field])}, string(first)) {
		return first
	}
	return nil
}

// indexes returns the indexes of the type with a name.
func (t *Type) indexes(name string) (list []engine.Index, err error) {
	for _, x := range t.Indexes {
		var columns []engine.Column
		for i, field := range slices.Concat(x.Fields, slices.Sorted(maps.Keys(x.Where))) {
			if t.Fields != nil && !slices.Contains(t.Fields, field) {
				return nil, errorf(engine.ErrBadMethod, "the indexes of %s name %s, which is none of its fields", name, field)
			}
			c := engine.Column{Name: field, Fields: []string{t.Field(field)}, Unset: x.unset(field)}
			if i >= len(x.Fields) {
				c.Equals = x.Where[field]
			}
			columns = append(columns, c)
		}
		if len(columns) > 1 && slices.ContainsFunc(columns, t.isCollection) {
			return nil, errorf(engine.ErrBadMethod, "an index of %s names a map or a log: use fields with a string, a number, a bool or a time", name)
		}
		if list, err = engine.AddIndex(list, columns...); err != nil {
			return nil, errorf(engine.ErrBadMethod, "%s: %w", name, err)
		}
	}
	return list, nil
}

func (t *Type) isCollection(c engine.Column) bool {
	return slices.Contains(t.Maps, c.Name) || slices.Contains(t.Logs, c.Name)
}

// hitPage is the value of a select or a count.
type hitPage struct {
	Items []listedHit `json:"items"`
	Next  string      `json:"next,omitempty"`

	valueBytes int // of all listedHit.Values
}

type listedHit struct {
	engine.Hit
	// Values is the text of a message whose state has the fields that were named, with their marks.
	Values string `json:"values,omitempty"`
}

// search returns the waiter for a select or a count.
func search(c *dispatch.Worker, m *Message) waiter {
	s := engine.Search{
		Type: m.Type, Index: m.Name, Value: m.Value, From: m.From, Below: m.Below, Cursor: m.Cursor, Limit: m.Limit, Descending: m.Descending, Fields: m.Fields,
	}
	for _, field := range slices.Sorted(maps.Keys(m.Having)) {
		s.Where = append(s.Where, engine.Equality{Column: field, Value: m.Having[field]})
	}
	if s.Count = m.Op == "count"; !s.Count {
		s.Limit = cmp.Or(s.Limit, 100)
	}
	return func(ctx context.Context) (*engine.Outcome, error) {
		hits, err := c.Find(ctx, s)
		if err != nil {
			return nil, err
		}
		page := hitPage{Items: []listedHit{}, Next: hits.Next}
		for _, h := range hits.Items {
			values, err := valuesOfHit(&s, &h)
			if err != nil {
				return nil, err
			}
			page.Items, page.valueBytes = append(page.Items, listedHit{h, values}), page.valueBytes+len(values)
		}
		return answerOfQuery(page)
	}
}

// valuesOfHit returns listedHit.Values.
func valuesOfHit(s *engine.Search, h *engine.Hit) (_ string, err error) {
	if len(s.Fields) == 0 {
		return "", nil
	}
	if h.Size() > listedLimit {
		return "", errorf(engine.ErrTooLarge, "the fields of %s/%s have %d bytes, and a search returns at most %d: read them with a method", s.Type, h.ID, h.Size(), listedLimit)
	}
	m := &Message{Op: "done", Body: Body{State: map[string]json.RawMessage{}}}
	for i, value := range h.Fields {
		if len(value) == 0 {
			continue
		}
		if m.State[s.Fields[i]], err = inline("the field "+s.Fields[i]+" of "+s.Type+"/"+h.ID, value); err != nil {
			return "", err
		}
	}
	return strings.TrimSuffix(string(m.Append(nil)), "\n"), nil
}
