package exactjson

import (
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
)

// A type codes itself if it has a method that encoding/json calls.

var textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()

func writesJSON(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[jsonv2.MarshalerTo]()) || t.Implements(reflect.TypeFor[json.Marshaler]())
}

func writesText(t reflect.Type) bool {
	return t.Implements(textMarshaler) || t.Implements(textAppender)
}

func readsJSON(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[jsonv2.UnmarshalerFrom]()) || t.Implements(reflect.TypeFor[json.Unmarshaler]())
}

// ownMarshaler reports whether a type encodes itself.
func ownMarshaler(t reflect.Type) bool {
	if t.Kind() == reflect.Interface {
		return false
	}
	p := reflect.PointerTo(t)
	return p.NumMethod() > 0 && (writesJSON(p) || writesText(p))
}

// ownUnmarshaler reports whether a type decodes itself.
func ownUnmarshaler(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.NumMethod() > 0 && (readsJSON(p) || p.Implements(textUnmarshaler))
}

// encodesByValue reports whether encoding/json calls the type's own encoder on a value that has no address.
func encodesByValue(t reflect.Type) bool {
	return writesJSON(t) || writesText(t) && !writesJSON(reflect.PointerTo(t))
}
