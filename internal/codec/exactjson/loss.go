package exactjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
)

// Reader says how the JSON of a value is read later, and so what counts as a loss.
type Reader uint8

const (
	SameType  Reader = iota // it is decoded into its type: state, arguments, events, results of actions
	AnyCaller               // a result: a type that only encodes itself may fail to decode, for callers outside Go
	PlainJSON               // it is never decoded into its type: a subject, an answer, the content of an interface
)

// loss describes a part of a value that would not come back from its JSON.
type loss struct{ path, reason string }

func lost(format string, args ...any) *loss { return &loss{reason: fmt.Sprintf(format, args...)} }

func (l *loss) Error() string {
	if l.path == "" {
		return l.reason
	}
	return strings.TrimPrefix(l.path, ".") + ": " + l.reason
}

// in puts a step before the path.
func (l *loss) in(format string, step any) *loss {
	l.path = fmt.Sprintf(format, step) + l.path
	return l
}

// lossOf returns the first loss of a value that json.Marshal has encoded, or nil. It encodes and
// decodes only those parts whose types do not tell. As for encoding/json, it matters whether v has
// an address.
func lossOf(v reflect.Value, r Reader) *loss {
	t := v.Type()
	switch c := codingOf(t); {
	case c.safe:
		return nil
	case t == timeType && wholeMinutes(v):
		return nil
	case r == PlainJSON && c.encodes && !c.decodes && (v.CanAddr() || encodesByValue(t)):
		return nil
	case c.irregular && (r != PlainJSON || c.encodes):
		return readBack(v, r)
	case t.Kind() == reflect.Struct:
		return lossOfFields(v, c.fields, r)
	}
	switch t.Kind() {
	case reflect.Interface:
		return lossInInterface(v, r)
	case reflect.Pointer:
		if v.IsNil() {
			return nil
		}
		if e := v.Elem(); r != PlainJSON && canBeNull(e.Type()) && e.IsNil() {
			return lost("a pointer to nil would come back as nil")
		}
		return lossOf(v.Elem(), r)
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			if l := lossOf(v.Index(i), r); l != nil {
				return l.in("[%d]", i)
			}
		}
	case reflect.Map:
		for k, x := range v.Seq2() {
			if l := lossOf(x, r); l != nil {
				return l.in("[%#v]", k)
			}
		}
	default:
	}
	return nil
}

// wholeMinutes reports whether RFC 3339 can write the offset of a time. Those of before 1900 have seconds.
func wholeMinutes(v reflect.Value) bool {
	t, _ := reflect.TypeAssert[time.Time](v)
	_, offset := t.Zone()
	return offset%60 == 0
}

// lossInInterface accepts that the content comes back as maps, slices and scalars.
func lossInInterface(v reflect.Value, r Reader) *loss {
	switch {
	case v.IsNil():
		return nil
	case v.NumMethod() > 0 && r == SameType:
		return lost("the interface %v cannot be decoded: use a concrete type", v.Type())
	}
	return lossOf(v.Elem(), PlainJSON)
}

func lossOfFields(v reflect.Value, fields []jsonField, r Reader) *loss {
	for i := range fields {
		f := &fields[i]
		x, err := v.FieldByIndexErr(f.Index)
		var l *loss
		switch {
		case err != nil: // behind a nil pointer
		case f.dropped && !isEmpty(x):
			l = f.whyDropped()
		case !f.dropped && !f.omits(x) && x.CanInterface():
			l = lossOf(x, r)
		}
		if l != nil {
			return l.in(".%s", f.Name)
		}
	}
	return nil
}

func (f *jsonField) whyDropped() *loss {
	if f.IsExported() {
		return lost("the field would be dropped, since another one has the name %q", f.field)
	}
	return lost("the unexported field would be dropped: export it, or tag it `json:\"-\"`")
}

// omits reports whether an empty value of the field is left out, and so comes back as zero.
func (f *jsonField) omits(x reflect.Value) bool {
	return f.omitZero && x.IsZero() || f.omitEmpty && x.Kind() != reflect.Struct && x.Kind() != reflect.Array && isEmpty(x)
}

// isEmpty reports whether a value is zero, except that its slices and maps need not be nil.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	case reflect.Struct:
		for _, x := range v.Fields() {
			if !isEmpty(x) {
				return false
			}
		}
		return true
	default:
		return v.IsZero()
	}
}

// readBack encodes a value as encoding/json does in its place, decodes it, and compares.
func readBack(v reflect.Value, r Reader) *loss {
	t, encoded := v.Type(), v
	if v.CanAddr() {
		encoded = v.Addr()
	}
	c, back := codingOf(t), reflect.New(t)
	b, err := json.Marshal(encoded.Interface())
	if err == nil {
		err = Unmarshal(b, back.Interface())
	}
	var l *loss
	switch {
	case err == nil:
		l = new(comparison).differ(v, back.Elem())
	case r == SameType || c.decodes && r == AnyCaller || !v.CanAddr() && c.encodes && !encodesByValue(t):
		l = lost("the JSON of this %v cannot be decoded again: %v", t, err)
	}
	switch {
	case l == nil || !c.encodes:
	case !v.CanAddr() && !encodesByValue(t):
		l = lost("only a pointer to a %v encodes itself: in a map or an interface, use *%[1]v", t)
	case !c.decodes:
		l.reason += fmt.Sprintf(" (%v encodes itself, but has no method to decode itself)", t)
	}
	return l
}
