package stateversion

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// conversion is the state of an actor on its way through the conversions of its type.
type conversion struct {
	*Versions
	fields map[string][]byte
	// By the names of Versions.FieldOf, these have the version of the conversion that has last returned a field, or has read it without returning it.
	returned, consumed map[string]int
}

// convert returns the writes that lead from a version to the current one.
func (v *Versions) convert(ctx context.Context, from int, fields []engine.Field, limit int) (writes []engine.Write, _ error) {
	c := conversion{Versions: v, fields: make(map[string][]byte, len(fields)), returned: map[string]int{}, consumed: map[string]int{}}
	for _, f := range fields {
		c.fields[f.Field] = f.Value
	}
	before := maps.Clone(c.fields)
	for to := from + 1; to <= v.Current; to++ {
		if err := c.step(ctx, to); err != nil {
			return nil, err
		}
	}
	if err := c.checkFields(); err != nil {
		return nil, err
	}
	for _, f := range fields {
		if _, stays := c.fields[f.Field]; !stays {
			writes = append(writes, engine.Write{Op: engine.Delete, Key: f.Key})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(c.fields)) {
		value := c.fields[key]
		if old, existed := before[key]; existed && bytes.Equal(old, value) {
			continue
		}
		if len(value) > limit {
			return nil, fmt.Errorf("the conversion to version %d returns %d bytes for %s, and the limit is %d", c.returned[c.nameOf(key)], len(value), key, limit)
		}
		writes = append(writes, engine.Write{Op: engine.Put, Key: engine.Key{Field: key}, Value: value})
	}
	return writes, nil
}

// step applies one conversion.
func (c *conversion) step(ctx context.Context, to int) error {
	change, err := c.call(ctx, to)
	if err != nil {
		return fmt.Errorf("the conversion to version %d has failed: %w", to, err)
	}
	for _, key := range change.Read {
		if _, exists := c.fields[key]; exists {
			delete(c.fields, key)
			delete(c.returned, c.nameOf(key))
			c.consumed[c.nameOf(key)] = to
		}
	}
	unread := map[string]bool{}
	for key := range c.fields {
		unread[c.nameOf(key)] = true
	}
	for _, key := range append(slices.Sorted(maps.Keys(change.Set)), change.Unset...) {
		name := c.nameOf(key)
		if unread[name] || key == Key {
			return fmt.Errorf("the conversion to version %d would overwrite %s, which has a value: let it read that field too", to, key)
		}
		delete(c.consumed, name)
		if value, isSet := change.Set[key]; isSet {
			c.fields[key], c.returned[name] = value, to
		}
	}
	return nil
}

func (c *conversion) call(ctx context.Context, to int) (_ Change, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()
	return c.Convert(ctx, to, c.fields)
}

// checkFields rejects conversions that put a value where the type does not look, or that clear a field which they only meant to read.
func (c *conversion) checkFields() error {
	if c.FieldOf == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(c.returned)) {
		if _, has := c.FieldOf(name); !has {
			return fmt.Errorf("the conversion to version %d returns %s, but the type has no such durable field with a single value", c.returned[name], name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.consumed)) {
		if _, has := c.FieldOf(name); has {
			return fmt.Errorf("the conversion to version %d reads %s, and so would delete it, but the type still has that field: return it too", c.consumed[name], name)
		}
	}
	return nil
}

func (c *conversion) nameOf(key string) string {
	if c.FieldOf == nil {
		return key
	}
	name, _ := c.FieldOf(key)
	return name
}
