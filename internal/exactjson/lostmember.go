package exactjson

import (
	"reflect"
	"slices"
	"strings"
)

// LostMember returns the name of a member of a JSON value, at any depth, that is not empty and for which t has no field; "" for none.
// With onlyRenamed a member counts only if its struct also has a field for which the value has no member.
func LostMember(value []byte, t reflect.Type, onlyRenamed bool) string {
	return LostMemberExcept(value, t, onlyRenamed, func(string) bool { return false })
}

// LostMemberExcept is LostMember for the members whose names are not accepted.
func LostMemberExcept(value []byte, t reflect.Type, onlyRenamed bool, accepted func(name string) bool) string {
	if ownUnmarshaler(t) {
		return ""
	}
	if kindOf(value) == '{' && t.Kind() == reflect.Struct {
		return lostOfStruct(membersOf(value), t, onlyRenamed, accepted)
	}
	for _, part := range partsOf(value, t) {
		if name := LostMemberExcept(part, t.Elem(), onlyRenamed, accepted); name != "" {
			return name
		}
	}
	return ""
}

// emptyValues are the zero values of Go's types, of times and of UUIDs.
var emptyValues = []string{"null", "false", "0", "0.0", `""`, "[]", `"0001-01-01T00:00:00Z"`, `"00000000-0000-0000-0000-000000000000"`}

// isEmptyValue is also true for an object whose members are all empty.
func isEmptyValue(value []byte) bool {
	if kindOf(value) != '{' {
		return slices.Contains(emptyValues, string(value))
	}
	o := membersOf(value)
	return !slices.ContainsFunc(o.names, func(name string) bool { return !isEmptyValue(o.values[name]) })
}

func lostOfStruct(o object, t reflect.Type, onlyRenamed bool, accepted func(string) bool) string {
	fields := slices.DeleteFunc(slices.Clone(jsonFields(t)), func(f jsonField) bool { return f.dropped })
	counts := !onlyRenamed || slices.ContainsFunc(fields, func(f jsonField) bool { return o.get(f.member) == nil })
	for _, name := range o.names {
		i := slices.IndexFunc(fields, func(f jsonField) bool { return strings.EqualFold(f.member, name) })
		if i >= 0 {
			if lost := LostMemberExcept(o.values[name], fields[i].Type, onlyRenamed, accepted); lost != "" {
				return lost
			}
		} else if counts && !isEmptyValue(o.values[name]) && !accepted(name) {
			return name
		}
	}
	return ""
}
