package exactjson

import (
	"encoding/json"
	"reflect"
	"sync"
	"time"
)

// coding describes how encoding/json treats the values of a type.
type coding struct {
	safe      bool // every value comes back equal, if its text is UTF-8
	byAddress bool // a part encodes and decodes itself, but encodes only through a pointer
	encodes   bool // the type or its pointer has MarshalJSON or MarshalText
	decodes   bool // its pointer has UnmarshalJSON or UnmarshalText
	irregular bool // only decoding a value shows whether it comes back
	renames   bool // a field of the type or of a part has a former name
	fields    []jsonField
	flat      []flatField // nil unless marshalFlat can write the type

	hasInterface   bool        // the type or a part is an interface
	differsInGo126 bool        // the type or a part had another form there: see go126.go
	fieldsInGo126  []jsonField // nil if they are the present ones
}

var (
	codings        sync.Map // the results of codingOf, by type
	rawMessageType = reflect.TypeFor[json.RawMessage]()
	timeType       = reflect.TypeFor[time.Time]()
)

func codingOf(t reflect.Type) *coding {
	if c, known := codings.Load(t); known {
		return c.(*coding)
	}
	c, parts := ownCoding(t)
	for seen := map[reflect.Type]bool{}; len(parts) > 0; {
		part := parts[0]
		if parts = parts[1:]; !seen[part] {
			seen[part] = true
			p, more := ownCoding(part)
			c.safe, c.byAddress, c.renames = c.safe && p.safe, c.byAddress || p.byAddress, c.renames || p.renames
			c.hasInterface, c.differsInGo126 = c.hasInterface || p.hasInterface, c.differsInGo126 || p.differsInGo126
			parts = append(parts, more...)
		}
	}
	c.flat = flatFieldsOf(t)
	codings.Store(t, c)
	return c
}

// ownCoding returns the coding of a type without regard to its parts, and the types of these.
func ownCoding(t reflect.Type) (c *coding, parts []reflect.Type) {
	if t == rawMessageType {
		return &coding{safe: true}, nil // it may lose white space
	}
	c = &coding{encodes: ownMarshaler(t), decodes: ownUnmarshaler(t)}
	c.byAddress = c.encodes && c.decodes && !encodesByValue(t)
	c.irregular = c.encodes || c.decodes
	switch t.Kind() {
	case reflect.Pointer:
		c.safe, parts = !canBeNull(t.Elem()), []reflect.Type{t.Elem()}
	case reflect.Slice, reflect.Array:
		c.safe, parts = true, []reflect.Type{t.Elem()}
	case reflect.Map:
		c.irregular = c.irregular || ownMarshaler(t.Key()) || ownUnmarshaler(t.Key()) || !isBasic(t.Key())
		c.differsInGo126 = keysDifferInGo126(t.Key())
		c.safe, parts = true, []reflect.Type{t.Elem()}
	case reflect.Struct:
		c.safe, c.fields = true, jsonFields(t)
		c.fieldsInGo126 = fieldsInGo126(t, c.fields)
		c.differsInGo126 = c.fieldsInGo126 != nil
		for _, f := range c.fields {
			if f.dropped {
				c.safe = c.safe && f.Type.Size() == 0
				continue
			}
			parts, c.renames = append(parts, f.Type), c.renames || f.was != nil
			c.irregular = c.irregular || f.takesOthers // a key may be the name of a field
			// An embedded pointer may not come back, and the option "string" mixes badly with methods.
			c.irregular = c.irregular || f.behindPointer || f.Anonymous && !f.IsExported() || f.quoted && !codingOf(f.Type).safe
		}
	default:
		c.safe, c.hasInterface = isBasic(t), t.Kind() == reflect.Interface
	}
	c.safe = c.safe && !c.irregular
	return c, parts
}

func canBeNull(t reflect.Type) bool {
	return t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map || t.Kind() == reflect.Interface
}
