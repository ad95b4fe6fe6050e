package lines

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// setVersions gives a type the versions of its state. Its conversions are those of the code that a check has numbered, or with 0 of the hosted code.
func (l *link) setVersions(name string, t *Type, rehearsal int64) error {
	v, err := stateversion.New(t.StateVersion, t.Conversions)
	switch {
	case err != nil:
		return errorf(engine.ErrBadMethod, "%s: %w", name, err)
	case v == nil:
		return nil
	case !t.mayHaveFields():
		return errorf(engine.ErrBadMethod, "%s has a version of its state, but no durable field", name)
	}
	if t.Fields != nil {
		v.FieldOf = t.flatField
	}
	v.Convert = func(ctx context.Context, to int, fields map[string][]byte) (stateversion.Change, error) {
		m := &Message{Op: "convert"}
		m.Type, m.StateVersion, m.Rehearsal = name, to, rehearsal
		return l.convert(ctx, t, m, fields)
	}
	t.versions = v
	return nil
}

// flatField implements stateversion.Versions.FieldOf. The application rejects the names of its maps itself.
func (t *Type) flatField(key string) (string, bool) {
	stored := t.Field(key)
	if t.isLog(stored) || !slices.ContainsFunc(t.Fields, func(field string) bool { return t.Field(field) == stored }) {
		return key, false
	}
	return stored, true
}

// convert lets the application run one conversion. That may be older or newer than a rename, so it gets a renamed field under both names.
func (l *link) convert(ctx context.Context, t *Type, m *Message, fields map[string][]byte) (c stateversion.Change, err error) {
	m.State = map[string]json.RawMessage{}
	keys := map[string]string{} // by the names in the message
	for key, recorded := range fields {
		if t.isLog(key) || len(recorded) == 0 {
			continue
		}
		value, err := inline("the field "+key, recorded)
		if err != nil {
			return c, err
		}
		m.State[key], keys[key] = value, key
		if present, _ := t.field(key); fields[present] == nil {
			m.State[present], keys[present] = value, key
		}
	}
	answer, err := l.askToConvert(ctx, m)
	if err != nil {
		return c, err
	}
	for _, name := range answer.Reads {
		if key, exists := keys[name]; exists {
			c.Read = append(c.Read, key)
		}
	}
	for _, name := range answer.Unset {
		c.Unset = append(c.Unset, t.Field(name))
	}
	c.Set = map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(answer.Set)) {
		key := t.Field(name)
		if first, isTwice := c.Set[key]; !isTwice || bytes.Equal(first, fields[key]) { // of its two names, the one with a new value counts
			c.Set[key] = answer.Set[name]
		}
	}
	return c, nil
}

func (l *link) askToConvert(ctx context.Context, m *Message) (*Message, error) {
	if err := m.checkSize(); err != nil {
		return nil, err
	}
	answers := make(chan *Message, 1)
	m.Run = l.numbers.Add(1)
	l.decodes.Store(m.Run, answers)
	defer l.decodes.Delete(m.Run)
	l.send(m)
	select {
	case answer := <-answers:
		if answer.Error != nil {
			return nil, errors.New(answer.Error.Message)
		}
		return answer, nil
	case <-ctx.Done():
	case <-l.ctx.Done():
	}
	return nil, stateversion.ErrInterrupted
}
