package exactjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// formerNames returns the names in a field's tag `pawl:",was=newer,was=older"`.
func formerNames(tag reflect.StructTag) (names []string) {
	for part := range strings.SplitSeq(tag.Get("pawl"), ",") {
		if name, ok := strings.CutPrefix(part, "was="); ok && name != "" {
			names = append(names, name)
		}
	}
	return names
}

// HasFormerNames reports whether a field of a type, at any depth, declares a former name.
func HasFormerNames(t reflect.Type) bool { return codingOf(t).renames }

// WithPresentNames returns a JSON value in which each JSON field with a former name of a field of t has the field's present name.
// If an object has both names, the former one stays as it is, and so becomes a JSON field that t lacks. It includes [FromGo126].
func WithPresentNames(value []byte, t reflect.Type) []byte {
	if value = FromGo126(value, t); !HasFormerNames(t) || !json.Valid(value) {
		return value
	}
	return renamed(value, t)
}

func renamed(value []byte, t reflect.Type) []byte {
	switch kind := kindOf(value); {
	case !HasFormerNames(t) || !mayHaveFields(t):
	case t.Kind() == reflect.Pointer:
		return renamed(value, t.Elem())
	case kind == '[' && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		elements := elementsOf(value)
		for i := range elements {
			elements[i] = renamed(elements[i], t.Elem())
		}
		return enclosed("[", elements, "]")
	case kind == '{' && t.Kind() == reflect.Map:
		o, fields := fieldsOf(value), [][]byte(nil)
		for _, name := range o.names {
			fields = append(fields, field(name, renamed(o.values[name], t.Elem())))
		}
		return enclosed("{", fields, "}")
	case kind == '{' && t.Kind() == reflect.Struct:
		return renamedStruct(fieldsOf(value), codingOf(t).fields)
	}
	return value
}

func renamedStruct(o object, fields []jsonField) []byte {
	var jsonFields [][]byte
	for _, name := range o.names {
		value := o.values[name]
		if i := slices.IndexFunc(fields, func(f jsonField) bool { return !f.dropped && strings.EqualFold(f.nameIn(o, fields), name) }); i >= 0 {
			name, value = fields[i].field, renamed(value, fields[i].Type)
		}
		jsonFields = append(jsonFields, field(name, value))
	}
	return enclosed("{", jsonFields, "}")
}

// nameIn returns the newest of a field's names that an object has, or else its present name. A former name that another of the fields shares does not count.
func (f *jsonField) nameIn(o object, fields []jsonField) string {
	applies := func(name string) bool { return o.get(name) != nil && !isShared(name, fields) }
	if i := slices.IndexFunc(f.was, applies); i >= 0 && o.get(f.field) == nil {
		return f.was[i]
	}
	return f.field
}

// UnusableFormerNames returns the reason and the remedy for each former name in a type that [WithPresentNames] does not apply.
func UnusableFormerNames(t reflect.Type) (reasons []string) {
	seen := map[reflect.Type]bool{}
	for waiting := []reflect.Type{t}; len(waiting) > 0; waiting = waiting[1:] {
		if t = waiting[0]; seen[t] || !HasFormerNames(t) {
			continue
		}
		if seen[t] = true; ownUnmarshaler(t) {
			reasons = append(reasons, TypeLabel(t)+" decodes itself: read the former name in its own decoder, and remove the tag")
			continue
		}
		c, parts := ownCoding(t)
		for _, f := range c.fields {
			for _, name := range f.was {
				if !f.dropped && isShared(name, c.fields) {
					reasons = append(reasons, fmt.Sprintf("%s.%s: the former name %q belongs to two fields: remove it, or give the other field another name in JSON", TypeLabel(t), f.Name, name))
				}
			}
		}
		waiting = append(waiting, parts...)
	}
	return reasons
}

// isShared reports whether several fields have or have had a name.
func isShared(name string, fields []jsonField) bool {
	has := func(f jsonField) bool { return !f.dropped && f.hasName(name) }
	first := slices.IndexFunc(fields, has)
	return first >= 0 && slices.ContainsFunc(fields[first+1:], has)
}

// hasName reports whether a name is the present or a former name of a field, in any case.
func (f *jsonField) hasName(name string) bool {
	return strings.EqualFold(f.field, name) || slices.ContainsFunc(f.was, func(was string) bool { return strings.EqualFold(was, name) })
}
