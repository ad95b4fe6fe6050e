package exactjson

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"sync"
	"time"
)

// Since Go 1.27, encoding/json prefers a method AppendText to MarshalText, even if the type only has it from an embedded field such as
// a time.Time. It also calls an AppendText that was written for logs, and that nothing decodes. Reflection does not show where a method
// comes from, so this file tries the methods on samples.

var (
	textAppender  = reflect.TypeFor[encoding.TextAppender]()
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
)

// adviceForValues returns the method that a type needs because of its AppendText, or "". The values may have addresses.
func adviceForValues(t reflect.Type, haveAddresses bool) string {
	p := reflect.PointerTo(t)
	isCalled := t.Implements(textAppender) || haveAddresses && p.Implements(textAppender)
	switch {
	case !isCalled || writesJSON(p) || t.Kind() == reflect.Interface:
		return ""
	case p.Implements(textMarshaler):
		return adviceForTwoTexts(t, func(sample reflect.Value) (back reflect.Value, err error) {
			b, err := json.Marshal(sample.Addr().Interface())
			if back = reflect.New(t); err == nil {
				err = json.Unmarshal(b, back.Interface())
			}
			return back.Elem(), err
		})
	case ownUnmarshaler(t) || t.Kind() == reflect.String && !anySample(t, func(v reflect.Value) bool { return appended(v) != v.String() }):
		return ""
	}
	return fmt.Sprintf("encoding/json writes a %v with its method AppendText, and cannot read that text: add the method MarshalJSON, "+
		"and let it encode the value as a type without methods. Stored values then stay readable", t)
}

// adviceForKeys is adviceForValues for the keys of a map.
func adviceForKeys(t reflect.Type) string {
	switch {
	case !appendsKeys(t):
		return ""
	case t.Implements(textMarshaler):
		return adviceForTwoTexts(t, func(sample reflect.Value) (reflect.Value, error) { return decodeKey(appended(sample), t) })
	case reflect.PointerTo(t).Implements(textUnmarshaler):
		return ""
	}
	return fmt.Sprintf("encoding/json writes a key of the type %v with its method AppendText, and cannot read that text: add the method "+
		"UnmarshalText, and let it also read the numbers that stored keys have. If you store such values too, add MarshalJSON and UnmarshalJSON for them", t)
}

func adviceForTwoTexts(t reflect.Type, recode func(sample reflect.Value) (reflect.Value, error)) string {
	isLost := func(v reflect.Value) bool {
		if appended(v) == marshaled(v) {
			return false
		}
		back, err := recode(v)
		return err != nil || marshaled(back) != marshaled(v)
	}
	if !anySample(t, isLost) {
		return ""
	}
	return fmt.Sprintf("encoding/json prefers the method AppendText of %v, perhaps from an embedded field, to its MarshalText, and cannot read "+
		"that text: add the method AppendText to the type itself, and let it append the text of MarshalText. Stored values then stay readable", t)
}

// appendsKeys reports whether encoding/json calls AppendText for the keys of a type.
func appendsKeys(t reflect.Type) bool {
	isOther := t.Kind() == reflect.String || t.Kind() == reflect.Interface || t.Kind() == reflect.Pointer
	return !isOther && t.Implements(textAppender)
}

var keysThatDiffer sync.Map // the results of keysDifferInGo126, by type

// keysDifferInGo126 reports whether Go 1.26 wrote other texts for keys of a type, or read them with another method.
func keysDifferInGo126(t reflect.Type) bool {
	differ, known := keysThatDiffer.Load(t)
	if !known {
		mayDiffer := appendsKeys(t) || t.Kind() == reflect.Struct && t.Implements(textMarshaler)
		differ = mayDiffer && anySample(t, func(v reflect.Value) bool {
			text := keyInGo126(v)
			return text != nameOfKey(v) || text != presentKey(text, t)
		})
		keysThatDiffer.Store(t, differ)
	}
	return differ.(bool)
}

// nameOfKey returns the name of the field that encoding/json writes for a key, or "" if it writes none.
func nameOfKey(key reflect.Value) string {
	if !key.CanInterface() {
		return ""
	}
	if names := fieldsOf([]byte(keyText(key))).names; len(names) == 1 {
		return names[0]
	}
	return ""
}

func keyInGo126(key reflect.Value) string {
	switch {
	case key.Type().Implements(textMarshaler):
		return marshaled(key)
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10)
	}
	return nameOfKey(key)
}

// presentKey returns a stored key in the text that encoding/json reads. Go 1.26 preferred UnmarshalJSON to UnmarshalText for keys.
func presentKey(stored string, t reflect.Type) string {
	key := reflect.New(t)
	decoder, is := reflect.TypeAssert[json.Unmarshaler](key)
	if _, err := decodeKey(stored, t); err == nil || !is {
		return stored
	}
	if quoted, _ := json.Marshal(stored); decoder.UnmarshalJSON(quoted) != nil { // a string always encodes
		return stored
	}
	return nameOfKey(key.Elem())
}

func decodeKey(name string, t reflect.Type) (key reflect.Value, err error) {
	m := reflect.New(reflect.MapOf(t, reflect.TypeFor[bool]()))
	if err := json.Unmarshal(enclosed("{", [][]byte{field(name, []byte("true"))}, "}"), m.Interface()); err != nil {
		return key, err
	}
	return m.Elem().MapKeys()[0], nil
}

// appended and marshaled return "" for a value that the method refuses.
func appended(v reflect.Value) string {
	b, _ := addressable(v).Addr().Interface().(encoding.TextAppender).AppendText(nil)
	return string(b)
}

func marshaled(v reflect.Value) string {
	b, _ := addressable(v).Addr().Interface().(encoding.TextMarshaler).MarshalText()
	return string(b)
}

// anySample reports whether a condition holds for the zero value of a type, or for a value whose exported parts are set. A sample for
// which a method panics does not count, since the type may not allow that value.
func anySample(t reflect.Type, holds func(reflect.Value) bool) bool {
	try := func(v reflect.Value) (held bool) {
		defer func() { _ = recover() }()
		return holds(v)
	}
	filled := reflect.New(t).Elem()
	fillSample(filled)
	return try(reflect.New(t).Elem()) || try(filled)
}

func fillSample(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Struct && v.Type() != timeType:
		for _, field := range v.Fields() {
			fillSample(field)
		}
	case !v.CanSet():
	case v.Type() == timeType:
		v.Set(reflect.ValueOf(time.Date(2001, time.February, 3, 0, 0, 0, 0, time.UTC)))
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.String:
		v.SetString("Sample")
	}
}
