package exactjson

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Schema returns the JSON Schema of the texts that encoding/json decodes into a type without an
// error. If the type is a struct, a text needs one of its fields, unless all are optional. opaque reports that only decoding can tell.
func Schema(t reflect.Type) (text []byte, opaque bool) {
	m := shapeMaker{names: map[reflect.Type]string{}, made: schema{}}
	root := m.inline(t)
	if needsField(t) {
		root["minProperties"] = 1
	}
	if len(m.made) > 0 {
		root["$defs"] = m.made
	}
	if m.opaque {
		root[engine.DecoderKeyword] = t.String()
	}
	text, _ = json.Marshal(root) // it has only maps, strings and finite numbers
	return text, m.opaque
}

type schema = map[string]any

type shapeMaker struct {
	names  map[reflect.Type]string
	made   schema // by name
	opaque bool   // a part decodes itself
}

// of returns the schema of a type. A named type that can contain itself is defined once.
func (m *shapeMaker) of(t reflect.Type) schema {
	if t.Name() == "" || isBasic(t) || t.Kind() == reflect.Interface || ownUnmarshaler(t) {
		return m.inline(t)
	}
	name, known := m.names[t]
	if !known {
		name = fmt.Sprint("t", len(m.names))
		m.names[t] = name
		m.made[name] = m.inline(t)
	}
	return schema{"$ref": "#/$defs/" + name}
}

func (m *shapeMaker) inline(t reflect.Type) schema {
	switch p := reflect.PointerTo(t); {
	case t == timeType:
		return schema{"type": "string", "format": "date-time"}
	case t == reflect.TypeFor[big.Int]():
		return schema{"type": "integer"}
	case t == reflect.TypeFor[json.Number]():
		return schema{"type": []string{"number", "integer", "string"}, "contentSchema": schema{"type": []string{"number", "integer"}}}
	case readsJSON(p):
		m.opaque = m.opaque || t != rawMessageType
		return schema{}
	case p.Implements(textUnmarshaler):
		m.opaque = true
		return schema{"type": "string"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return orNull(m.of(t.Elem()))
	case reflect.Slice:
		if isBytes(t) {
			return schema{"type": []string{"string", "array", "null"}, "contentEncoding": "base64", "items": m.of(t.Elem())}
		}
		return schema{"type": []string{"array", "null"}, "items": m.of(t.Elem())}
	case reflect.Array:
		return schema{"type": "array", "items": m.of(t.Elem()), "minItems": t.Len(), "maxItems": t.Len()}
	case reflect.Map:
		s := schema{"type": []string{"object", "null"}, "additionalProperties": m.of(t.Elem())}
		if key := t.Key(); reflect.PointerTo(key).Implements(textUnmarshaler) {
			s["propertyNames"] = m.of(key)
		} else if key.Kind() != reflect.String {
			s["propertyNames"] = schema{"contentSchema": scalarShape(key)}
		}
		return s
	case reflect.Struct:
		return m.object(t)
	default:
		return scalarShape(t)
	}
}

func scalarShape(t reflect.Type) schema {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Bool:
		return schema{"type": "boolean"}
	case t.Kind() == reflect.String:
		return schema{"type": "string"}
	case zero.CanInt():
		least := int64(-1) << (t.Bits() - 1)
		return schema{"type": "integer", "minimum": least, "maximum": ^least}
	case zero.CanUint():
		return schema{"type": "integer", "minimum": 0, "maximum": uint64(math.MaxUint64) >> (64 - t.Bits())}
	case t.Kind() == reflect.Float32:
		return schema{"type": "number", "minimum": float32(-math.MaxFloat32), "maximum": float32(math.MaxFloat32)}
	case t.Kind() == reflect.Float64:
		return schema{"type": "number"}
	case t.Kind() == reflect.Interface && t.NumMethod() == 0:
		return schema{}
	default:
		return schema{"type": "null"} // nothing else decodes
	}
}

// needsField reports whether a type is a struct, or points to one, with a field that is not optional.
func needsField(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.Kind() == reflect.Struct && !ownUnmarshaler(t) &&
		slices.ContainsFunc(jsonFields(t), func(f jsonField) bool { return !f.dropped && !f.optional() })
}

// optional reports whether a field is a pointer or an interface, or is omitted when it is empty.
func (f *jsonField) optional() bool {
	k := f.Type.Kind()
	mayBeOmitted := f.omitEmpty || f.omitZero || f.behindPointer || f.takesOthers
	return mayBeOmitted || k == reflect.Pointer || k == reflect.Interface
}

// object returns the schema of a struct. Each JSON field may be absent. It may also be null, unless that
// would become false or 0 in a field that is not optional.
func (m *shapeMaker) object(t reflect.Type) schema {
	properties := schema{}
	for _, f := range jsonFields(t) {
		if f.dropped || f.takesOthers {
			continue
		}
		s := m.of(f.Type)
		if f.quoted {
			s = schema{"type": "string", "contentSchema": s}
		}
		if f.optional() {
			s = orNull(s)
		} else if s["type"] == "string" && !f.quoted {
			s["type"] = []string{"string", "null"}
		} else if s["$ref"] != nil || s["type"] == "object" {
			s = schema{"anyOf": []schema{s, {"type": "null"}}}
		}
		properties[f.field] = s
	}
	if len(properties) == 0 {
		return schema{"type": "object"}
	}
	return schema{"type": "object", "properties": properties, "ignoreCase": true}
}

// orNull returns a schema that also accepts null. Null comes first, so that it is the example.
func orNull(s schema) schema {
	switch t := s["type"].(type) {
	case string:
		s["type"] = []string{"null", t}
	case []string:
		if t[0] != "null" && t[len(t)-1] != "null" {
			s["type"] = append([]string{"null"}, t...)
		}
	default:
		if s["$ref"] != nil {
			return schema{"anyOf": []schema{{"type": "null"}, s}}
		}
	}
	return s
}
