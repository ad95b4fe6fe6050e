package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// LostMember returns the name of a member of a JSON value, at any depth, that is not empty and for which t has no field; "" for none.
// With onlyRenamed a member counts only if its struct also has a field for which the value has no member.
func LostMember(value []byte, t reflect.Type, onlyRenamed bool) string {
	var parts [][]byte
	switch kind := kindOf(value); {
	case ownUnmarshaler(t):
	case t.Kind() == reflect.Pointer:
		parts = [][]byte{value}
	case kind == '[' && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		parts = elementsOf(value)
	case kind == '{' && t.Kind() == reflect.Map:
		o := membersOf(value)
		for _, name := range o.names {
			parts = append(parts, o.values[name])
		}
	case kind == '{' && t.Kind() == reflect.Struct:
		return lostOfStruct(membersOf(value), t, onlyRenamed)
	}
	for _, part := range parts {
		if name := LostMember(part, t.Elem(), onlyRenamed); name != "" {
			return name
		}
	}
	return ""
}

var emptyValues = []string{"null", "false", "0", `""`, "[]", "{}"}

func lostOfStruct(o object, t reflect.Type, onlyRenamed bool) string {
	fields := slices.DeleteFunc(slices.Clone(jsonFields(t)), func(f jsonField) bool { return f.dropped })
	counts := !onlyRenamed || slices.ContainsFunc(fields, func(f jsonField) bool { return o.get(f.member) == nil })
	for _, name := range o.names {
		i := slices.IndexFunc(fields, func(f jsonField) bool { return strings.EqualFold(f.member, name) })
		if i >= 0 {
			if lost := LostMember(o.values[name], fields[i].Type, onlyRenamed); lost != "" {
				return lost
			}
		} else if counts && !slices.Contains(emptyValues, string(o.values[name])) {
			return name
		}
	}
	return ""
}
