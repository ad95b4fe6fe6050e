package pawl

import (
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// IndexOption is the [TypeOption] that [Index] returns.
type IndexOption struct {
	fields []string
	where  []condition
}

// condition says that a durable field has a value.
type condition struct {
	field string
	value any
}

// Index declares an index that is sorted by some durable fields, for [Find] and [Count]. The fields are stored names of
// a [Value] of a string, a number, a bool or a time. The tag `pawl:",index"` is short for an Index of that one field.
//
//	pawl.Register[Auction](app, pawl.Index("seller", "ends").Where("status", "open"))
//
// An actor enters the index when it has set one of the fields, those of the conditions included. The others then count
// as their zero values. A type has at most 8 indexes, each with at most 8 fields.
//
// A changed declaration is a new index, which Pawl builds while the application runs. The former one stays for as long
// as a worker declares it.
func Index(fields ...string) IndexOption { return IndexOption{fields: slices.Clone(fields)} }

// Where returns the index for only those actors whose durable field has a value. A search repeats the condition with [Where].
func (x IndexOption) Where(field string, value any) IndexOption {
	x.where = append(slices.Clip(x.where), condition{field, value})
	return x
}

func (x IndexOption) typeOption(r *registration) { r.indexes = append(r.indexes, x) }

// addIndex declares the index in the tag of a durable field.
func (r *registration) addIndex(s *scan.Field) {
	if c, ok := r.columnOf(s); ok {
		r.addColumns(c)
	}
}

// addDeclaredIndexes declares the indexes of the options, once the durable fields are known.
func (r *registration) addDeclaredIndexes() {
	for _, x := range r.indexes {
		var columns []engine.Column
		for _, name := range x.fields {
			if c, _, ok := r.columnNamed(name); ok {
				columns = append(columns, c)
			}
		}
		for _, w := range x.where {
			if c, ok := r.conditionOf(w); ok {
				columns = append(columns, c)
			}
		}
		if len(columns) == len(x.fields)+len(x.where) {
			r.addColumns(columns...)
		}
	}
}

func (r *registration) addColumns(columns ...engine.Column) {
	var err error
	if r.t.rt.Indexes, err = engine.AddIndex(r.t.rt.Indexes, columns...); err != nil {
		r.mistake("%w", err)
	}
}

// conditionOf returns the column of a condition, or reports a mistake.
func (r *registration) conditionOf(w condition) (engine.Column, bool) {
	c, contents, ok := r.columnNamed(w.field)
	if !ok {
		return c, false
	}
	var err error
	if c.Equals, err = exactjson.Marshal(w.value, exactjson.PlainJSON); err == nil {
		err = exactjson.Unmarshal(c.Equals, reflect.New(contents).Interface())
	}
	if err != nil || string(c.Equals) == "null" && contents.Kind() != reflect.Pointer {
		r.mistake("Index: the field %s never has the value %#v: give Where a value of the type %v", w.field, w.value, contents)
		return c, false
	}
	return c, true
}

// columnNamed is columnOf for a stored name. It also returns the type of the values.
func (r *registration) columnNamed(name string) (_ engine.Column, contents reflect.Type, ok bool) {
	fields := r.t.state.Fields
	i := slices.IndexFunc(fields, func(s scan.Field) bool { return s.Name == name })
	if i < 0 {
		r.mistake("Index: the type has no durable field %q: use the name under which a pawl.Value is stored", name)
		return engine.Column{}, nil, false
	}
	c, ok := r.columnOf(&fields[i])
	return c, fieldTypeOf(fields[i].Type).Contents[0], ok
}

// columnOf returns the column of a durable field, or reports a mistake.
func (r *registration) columnOf(s *scan.Field) (c engine.Column, ok bool) {
	switch contents := fieldTypeOf(s.Type).Contents[0]; {
	case s.InMap || !isScalar(contents):
		r.mistake("field %s: an index needs a pawl.Value of a string, a number, a bool or a time", s.Path)
	case r.t.state.Codec.ContentType() != exactjson.Codec{}.ContentType():
		r.mistake("field %s: an index needs state in JSON, not %s", s.Path, r.t.state.Codec.ContentType())
	default:
		zero, _ := r.t.state.Codec.Marshal(reflect.New(contents).Interface()) // if it has no encoding, it counts as null
		return engine.Column{Name: s.Name, Fields: append([]string{s.Name}, s.Was...), Unset: zero}, true
	}
	return c, false
}

// isScalar reports whether the JSON of a type is neither an object nor an array.
func isScalar(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	_, text := reflect.PointerTo(t).MethodByName("MarshalText")
	return text || t.Kind() == reflect.String || t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64
}
