package exactjson

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// jsonField is a field of a struct, or of a struct embedded in it, as encoding/json sees it.
type jsonField struct {
	reflect.StructField          // Index leads from the outer struct to the field
	field               string   // its name in JSON
	tagged              bool     // the tag gives that name
	was                 []string // its former names: see WithPresentNames
	omitEmpty, omitZero bool
	quoted              bool // by the option "string"
	quotedSinceGo127    bool // Go 1.26 has not recognized that option
	formatted           bool // it has the option "format", which encoding/json rejects
	behindPointer       bool // an embedded pointer is on the way to it
	dropped             bool // it is unexported, or another field has taken its name
	takesOthers         bool // by the option "embed", it holds all JSON fields that have no field
}

// tagRules returns the name in a tag, or "" for none, and the options.
type tagRules func(tag string) (name string, options []string)

var (
	identifier  = regexp.MustCompile(`^[\pL_][\pL\pN_]*`)
	nameInGo126 = regexp.MustCompile(`^[\pL\p{Nd}!#$%&()*+\-./:;<=>?@\[\]^_{|}~ ]+$`)
)

// presentTag keeps only the identifier at the beginning of an option, and of a name with a quote or a backslash.
func presentTag(tag string) (name string, options []string) {
	options = strings.Split(tag, ",")
	if name, options = string([]rune(options[0])), options[1:]; strings.ContainsAny(name, "\\'\"`") {
		name = identifier.FindString(name)
	}
	for i, option := range options {
		if !strings.HasPrefix(option, "format:") {
			options[i] = identifier.FindString(option)
		}
	}
	return name, options
}

func tagInGo126(tag string) (name string, options []string) {
	options = strings.Split(tag, ",")
	return nameInGo126.FindString(options[0]), slices.DeleteFunc(options[1:], func(option string) bool { return option == "embed" })
}

// jsonFields returns the fields of a struct, except those that are tagged `json:"-"`.
// The caller must not change the result.
func jsonFields(t reflect.Type) []jsonField {
	fields, known := presentFields.Load(t)
	if !known {
		fields, _ = presentFields.LoadOrStore(t, fieldsBy(presentTag, t))
	}
	return fields.([]jsonField)
}

var presentFields sync.Map // the results of jsonFields, by type

func fieldsBy(rules tagRules, t reflect.Type) []jsonField {
	fields := rules.appendFields(nil, []reflect.Type{t}, nil, false)
	exported := slices.DeleteFunc(slices.Clone(fields), func(f jsonField) bool { return f.dropped })
	for i, f := range fields {
		// Of the fields of one name, the least deep counts, then the tagged one; of equals, none.
		fields[i].dropped = f.dropped || slices.ContainsFunc(exported, func(g jsonField) bool {
			return g.field == f.field && !slices.Equal(g.Index, f.Index) &&
				(len(g.Index) < len(f.Index) || len(g.Index) == len(f.Index) && (g.tagged || !f.tagged))
		})
	}
	return fields
}

// appendFields appends the fields of the last of a chain of embedded structs.
func (rules tagRules) appendFields(fields []jsonField, chain []reflect.Type, index []int, behindPointer bool) []jsonField {
	for f := range chain[len(chain)-1].Fields() {
		tag := f.Tag.Get("json")
		if tag == "-" || f.Name == "_" {
			continue
		}
		name, options := rules(tag)
		f.Index = slices.Concat(index, f.Index)
		inner := f.Type
		if inner.Kind() == reflect.Pointer && inner.Name() == "" {
			inner = inner.Elem()
		}
		asksToEmbed := f.IsExported() && name == "" && slices.Contains(options, "embed")
		embedded := (f.Anonymous || asksToEmbed) && inner.Kind() == reflect.Struct
		if embedded && name == "" && !slices.Contains(chain, inner) {
			fields = rules.appendFields(fields, append(slices.Clip(chain), inner), f.Index, behindPointer || inner != f.Type)
			continue
		}
		_, now := presentTag(tag)
		_, then := tagInGo126(tag)
		fields = append(fields, jsonField{
			quotedSinceGo127: slices.Contains(now, "string") && !slices.Contains(then, "string") && isBasic(inner),
			formatted:        slices.ContainsFunc(options, func(option string) bool { return strings.HasPrefix(option, "format:") }),
			StructField:      f, field: cmp.Or(name, f.Name), was: formerNames(f.Tag), tagged: name != "", behindPointer: behindPointer,
			omitEmpty: slices.Contains(options, "omitempty"), omitZero: slices.Contains(options, "omitzero"),
			quoted:  slices.Contains(options, "string") && isBasic(inner),
			dropped: embedded && name == "" || !embedded && !f.IsExported(), takesOthers: asksToEmbed && takesAnyField(inner),
		})
	}
	return fields
}

// hasPlaceForAll reports whether a struct with these fields keeps the JSON fields that have no field of their own.
func hasPlaceForAll(fields []jsonField) bool {
	return slices.ContainsFunc(fields, func(f jsonField) bool { return f.takesOthers && !f.dropped })
}

// takesAnyField reports whether a field of a type can hold the JSON fields that have no field.
func takesAnyField(t reflect.Type) bool {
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
