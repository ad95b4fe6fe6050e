package instance

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// Conversion is the content of a pawl.Convert.
type Conversion struct {
	To       int
	Old, New reflect.Type
	// Run takes a pointer to an Old, and returns one to a New.
	Run func(old any) (any, error)

	reads, returns []scan.Field
}

// Versions returns the versions of the type's state, and reports the mistakes in its conversions. Declared is 0 unless the type names its version.
func (t *Type) Versions(declared int, conversions []Conversion, mistake func(format string, args ...any)) *stateversion.Versions {
	byTarget := map[int]*Conversion{}
	var targets []int
	for _, c := range conversions {
		c.reads, c.returns = t.fieldsOf(c.Old, c.To, mistake), t.fieldsOf(c.New, c.To, mistake)
		byTarget[c.To], targets = &c, append(targets, c.To)
	}
	v, err := stateversion.New(declared, targets)
	switch {
	case err != nil:
		mistake("%w", err)
	case v != nil && t.IsWorkflow:
		mistake("a workflow has no state to convert: put a change of its code under Patched")
	case v != nil:
		v.FieldOf = t.fieldOf
		v.Convert = func(_ context.Context, to int, fields map[string][]byte) (stateversion.Change, error) {
			return t.convert(byTarget[to], fields)
		}
	}
	return v
}

// fieldsOf returns the durable fields that a struct of a conversion names.
func (t *Type) fieldsOf(s reflect.Type, to int, mistake func(format string, args ...any)) []scan.Field {
	name := exactjson.TypeLabel(s)
	if s.Kind() != reflect.Struct {
		mistake("Convert(%d): %s is no struct: use one with a field for each durable field that the conversion reads or returns", to, name)
		return nil
	}
	for f := range s.Fields() {
		if slices.ContainsFunc([]reflect.Type{f.Type, reflect.PointerTo(f.Type)}, t.Code.IsField) {
			mistake("Convert(%d): %s.%s is a durable field: use its plain value, as int for a pawl.Value[int]", to, name, f.Name)
			return nil
		}
	}
	_, isJSON := t.Codec.(exactjson.Codec)
	fields, _ := (&scan.Fields{
		TypeOf: func(of reflect.Type) *scan.FieldType { return &scan.FieldType{Contents: []reflect.Type{of}} },
		IsJSON: isJSON, Mistake: mistake, Index: func(*scan.Field) {},
	}).Scan(s, name)
	return fields
}

// fieldOf implements stateversion.Versions.FieldOf.
func (t *Type) fieldOf(key string) (string, bool) {
	if owner, ok := t.Keys[key]; ok && !t.Fields[owner.Field].Log {
		return t.Fields[owner.Field].Name, true
	}
	return key, false
}

// convert runs one conversion.
func (t *Type) convert(c *Conversion, fields map[string][]byte) (change stateversion.Change, _ error) {
	old := reflect.New(c.Old)
	for i := range c.reads {
		switch keys := t.storedKeys(&c.reads[i], fields); len(keys) {
		case 0:
		case 1:
			if err := t.decodeWhole(fields[keys[0]], within(old, &c.reads[i])); err != nil {
				return change, fmt.Errorf("decode %s: %s", keys[0], valuecodec.WithoutValues(err))
			}
			change.Read = append(change.Read, keys[0])
		default:
			return change, fmt.Errorf("both %s and %s have a value: delete one with pawl state", keys[0], keys[1])
		}
	}
	converted, err := c.Run(old.Interface())
	if err != nil {
		return change, errors.New(err.Error()) // its causes mean nothing to Pawl
	}
	change.Set = map[string][]byte{}
	for i := range c.returns {
		key, value := c.returns[i].Name, within(reflect.ValueOf(converted), &c.returns[i]).Elem()
		if value.Kind() == reflect.Pointer && value.IsNil() {
			change.Unset = append(change.Unset, key)
		} else if change.Set[key], err = valuecodec.Encode(t.Codec, value.Interface()); err != nil {
			return change, fmt.Errorf("encode %s: %w", key, err)
		}
	}
	return change, nil
}

// storedKeys returns the keys under which a field has a value. The former names that the actor declares count too.
func (t *Type) storedKeys(f *scan.Field, fields map[string][]byte) []string {
	keys := append([]string{f.Name}, f.Was...)
	if owner, ok := t.Keys[f.Name]; ok {
		keys = append(append(keys, t.Fields[owner.Field].Name), t.Fields[owner.Field].Was...)
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { _, has := fields[key]; return !has })
}

// decodeWhole decodes a recorded value into a pointer, unless a part of it would be lost.
func (t *Type) decodeWhole(rec []byte, into reflect.Value) error {
	rec = valuecodec.PresentNames(t.Codec, rec, into.Type().Elem())
	if err := valuecodec.DecodeStrictly(t.Codec, rec, into.Type().Elem()); err != nil {
		return err
	}
	return valuecodec.Decode(t.Codec, rec, into.Interface())
}

// within returns a pointer to a field of the struct to which s points. The field need not be exported, as in an actor.
func within(s reflect.Value, f *scan.Field) reflect.Value {
	return reflect.NewAt(f.Type, unsafe.Add(s.UnsafePointer(), f.Offset))
}
