package exactjson

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// jsonField is a field of a struct, or of a struct embedded in it, as encoding/json sees it.
type jsonField struct {
	reflect.StructField          // Index leads from the outer struct to the field
	member              string   // its name in JSON
	tagged              bool     // the tag gives that name
	was                 []string // its former names: see WithPresentNames
	omitEmpty, omitZero bool
	quoted              bool // by the option "string"
	behindPointer       bool // an embedded pointer is on the way to it
	dropped             bool // it is unexported, or another field has taken its name
	takesOthers         bool // by the option "embed", it holds all members that have no field
}

var memberName = regexp.MustCompile(`^[\pL\p{Nd}!#$%&()*+\-./:;<=>?@\[\]^_{|}~ ]+$`)

// jsonFields returns the fields of a struct, except those that are tagged `json:"-"`.
func jsonFields(t reflect.Type) []jsonField {
	fields := appendJSONFields(nil, []reflect.Type{t}, nil, false)
	exported := slices.DeleteFunc(slices.Clone(fields), func(f jsonField) bool { return f.dropped })
	for i, f := range fields {
		// Of the fields of one name, the least deep counts, then the tagged one; of equals, none.
		fields[i].dropped = f.dropped || slices.ContainsFunc(exported, func(g jsonField) bool {
			return g.member == f.member && !slices.Equal(g.Index, f.Index) &&
				(len(g.Index) < len(f.Index) || len(g.Index) == len(f.Index) && (g.tagged || !f.tagged))
		})
	}
	return fields
}

// appendJSONFields appends the fields of the last of a chain of embedded structs.
func appendJSONFields(fields []jsonField, chain []reflect.Type, index []int, behindPointer bool) []jsonField {
	for f := range chain[len(chain)-1].Fields() {
		tag := f.Tag.Get("json")
		if tag == "-" || f.Name == "_" {
			continue
		}
		options := strings.Split(tag, ",")
		name, options := memberName.FindString(options[0]), options[1:]
		f.Index = slices.Concat(index, f.Index)
		inner := f.Type
		if inner.Kind() == reflect.Pointer && inner.Name() == "" {
			inner = inner.Elem()
		}
		asksToEmbed := f.IsExported() && name == "" && slices.Contains(options, "embed")
		embedded := (f.Anonymous || asksToEmbed) && inner.Kind() == reflect.Struct
		if embedded && name == "" && !slices.Contains(chain, inner) {
			fields = appendJSONFields(fields, append(slices.Clip(chain), inner), f.Index, behindPointer || inner != f.Type)
			continue
		}
		fields = append(fields, jsonField{
			StructField: f, member: cmp.Or(name, f.Name), was: formerNames(f.Tag), tagged: name != "", behindPointer: behindPointer,
			omitEmpty: slices.Contains(options, "omitempty"), omitZero: slices.Contains(options, "omitzero"),
			quoted:  slices.Contains(options, "string") && isBasic(inner),
			dropped: embedded && name == "" || !embedded && !f.IsExported(), takesOthers: asksToEmbed && takesAnyMember(inner),
		})
	}
	return fields
}

// hasPlaceForAll reports whether a struct with these fields keeps the members that have no field of their own.
func hasPlaceForAll(fields []jsonField) bool {
	return slices.ContainsFunc(fields, func(f jsonField) bool { return f.takesOthers && !f.dropped })
}

// takesAnyMember reports whether a field of a type can hold the members that have no field.
func takesAnyMember(t reflect.Type) bool {
	return t == rawMessageType || t.Kind() == reflect.Map && t.Key().Kind() == reflect.String
}

// isBasic reports whether a type is a bool, a real number or a string.
func isBasic(t reflect.Type) bool {
	return t.Kind() == reflect.String || t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64
}

// isBytes reports whether JSON encodes a type as base64.
func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8 && !ownMarshaler(t.Elem())
}
