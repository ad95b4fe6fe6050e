package exactjson

import (
	"encoding/json"
	"reflect"
)

// comparison compares a value with the one that was decoded from its JSON.
type comparison struct {
	seen map[[2]uintptr]bool // pairs of pointers, since a type that encodes itself may have cycles
}

// differ returns the first difference that is a loss, or nil.
func (c *comparison) differ(v, back reflect.Value) *loss {
	t := v.Type()
	coding := codingOf(t)
	own := coding.encodes || coding.decodes
	if own {
		if equal, known := equalByMethod(v, back); known {
			return changedUnless(equal, t)
		}
	}
	switch t.Kind() {
	case reflect.Interface:
		if back.IsNil() && !v.IsNil() && !isNull(v.Elem()) {
			return changedUnless(false, t)
		}
		if !back.IsNil() && !v.IsNil() && back.Elem().Type() == v.Elem().Type() && t.NumMethod() > 0 {
			return c.differ(v.Elem(), back.Elem()) // the type around it has decoded it
		}
		return lossInInterface(v, PlainJSON)
	case reflect.Pointer:
		if v.IsNil() || back.IsNil() {
			return changedUnless(v.IsNil() == back.IsNil(), t)
		}
		if c.visited(v, back) {
			return nil
		}
		return c.differ(v.Elem(), back.Elem())
	case reflect.Slice, reflect.Array:
		if t == rawMessageType {
			return nil
		}
		return c.differInElements(v, back)
	case reflect.Map:
		return c.differInEntries(v, back)
	case reflect.Struct:
		if coding.encodes && coding.decodes {
			return c.differInOwnStruct(v, back)
		}
		return c.differInFields(v, back, coding.fields)
	case reflect.Func:
		return changedUnless(v.IsNil() == back.IsNil(), t)
	default:
		return changedUnless(v.Equal(back), t)
	}
}

func changedUnless(equal bool, t reflect.Type) *loss {
	if equal {
		return nil
	}
	return lost("this %v would come back changed", t)
}

func isNull(v reflect.Value) bool {
	return !v.IsValid() || canBeNull(v.Type()) && v.IsNil() || v.Type() == rawMessageType || v.Kind() == reflect.Pointer && isNull(v.Elem())
}

func (c *comparison) visited(v, back reflect.Value) bool {
	pair := [2]uintptr{v.Pointer(), back.Pointer()}
	if c.seen[pair] {
		return true
	}
	if c.seen == nil {
		c.seen = map[[2]uintptr]bool{}
	}
	c.seen[pair] = true
	return false
}

// equalByMethod compares by the type's method Equal or Cmp, as time.Time and big.Int have them.
func equalByMethod(v, back reflect.Value) (equal, known bool) {
	if !v.CanInterface() {
		return false, false
	}
	p := reflect.PointerTo(v.Type())
	for _, name := range []string{"Equal", "Cmp"} {
		m, ok := p.MethodByName(name)
		if !ok || m.Type.NumIn() != 2 || m.Type.NumOut() != 1 {
			continue
		}
		args := []reflect.Value{addressable(v).Addr(), back}
		if m.Type.In(1) == p {
			args[1] = addressable(back).Addr()
		}
		if m.Type.In(1) == args[1].Type() {
			result := m.Func.Call(args)[0]
			return result.IsZero() == (name == "Cmp"), true
		}
	}
	return false, false
}

// addressable returns v, or a copy of it that has an address.
func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	p := reflect.New(v.Type()).Elem()
	p.Set(v)
	return p
}

func (c *comparison) differInElements(v, back reflect.Value) *loss {
	if v.Len() != back.Len() {
		return changedUnless(false, v.Type())
	}
	for i := range v.Len() {
		if l := c.differ(v.Index(i), back.Index(i)); l != nil {
			return l.in("[%d]", i)
		}
	}
	return nil
}

func (c *comparison) differInEntries(v, back reflect.Value) *loss {
	if v.Len() != back.Len() {
		return lost("of the %d keys of this %v, %d would come back", v.Len(), v.Type(), back.Len())
	}
	var byText map[string][2]reflect.Value
	for k, x := range v.Seq2() {
		y := back.MapIndex(k)
		if !y.IsValid() && k.CanInterface() {
			if byText == nil {
				byText = map[string][2]reflect.Value{}
				for key, entry := range back.Seq2() {
					byText[keyText(key)] = [2]reflect.Value{key, entry}
				}
			}
			if found, ok := byText[keyText(k)]; ok && c.differ(k, found[0]) == nil {
				y = found[1]
			}
		}
		if !y.IsValid() {
			return lost("the key would come back changed").in("[%#v]", k)
		}
		if l := c.differ(x, y); l != nil {
			return l.in("[%#v]", k)
		}
	}
	return nil
}

// keyText returns a key as JSON has it, by which one that is equal but not identical after
// decoding is found, as a time is.
func keyText(k reflect.Value) string {
	m := reflect.MakeMap(reflect.MapOf(k.Type(), reflect.TypeFor[bool]()))
	m.SetMapIndex(k, reflect.ValueOf(true))
	b, _ := json.Marshal(m.Interface()) // empty if JSON has no such keys
	return string(b)
}

func (c *comparison) differInFields(v, back reflect.Value, fields []jsonField) *loss {
	for i := range fields {
		f := &fields[i]
		x, absent := v.FieldByIndexErr(f.Index)
		y, gone := back.FieldByIndexErr(f.Index)
		var l *loss
		switch {
		case absent != nil:
		case gone != nil:
			l = lost("the embedded pointer to this field would come back as nil")
		case !f.dropped:
			l = c.differ(x, y)
		case !isEmpty(x) && (isEmpty(y) || isBasic(f.Type) && !x.Equal(y)): // a decoder may fill it in
			l = f.whyDropped()
		}
		if l != nil {
			return l.in(".%s", f.Name)
		}
	}
	return nil
}

// differInOwnStruct compares structs that encode and decode themselves. Their unexported pointers
// and containers may be caches or indexes, so they count only if nothing at all comes back.
func (c *comparison) differInOwnStruct(v, back reflect.Value) *loss {
	for f, x := range v.Fields() {
		var l *loss
		switch y := back.FieldByIndex(f.Index); {
		case f.Tag.Get("json") == "-":
		case f.IsExported() || f.Anonymous && f.Type.Kind() == reflect.Struct:
			l = c.differ(x, y)
		case isEmpty(x) && !isEmpty(v): // the decoder may compute it from the others
		case isBasic(f.Type) && !x.Equal(y) || !isEmpty(x) && isEmpty(back):
			l = lost("the field would come back changed: if that is no loss, tag it `json:\"-\"` or give %v a method Equal", v.Type())
		}
		if l != nil {
			return l.in(".%s", f.Name)
		}
	}
	return nil
}
