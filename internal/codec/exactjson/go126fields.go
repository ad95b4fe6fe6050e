package exactjson

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// This file has the part of a conversion (go126.go) that moves the fields of a struct.

// fieldsInGo126 returns the fields of a struct by the rules of Go 1.26, or nil if they are the present ones.
func fieldsInGo126(t reflect.Type, present []jsonField) []jsonField {
	fields := fieldsBy(tagInGo126, t)
	isSameField := func(f, g jsonField) bool {
		isSameJSONField := f.field == g.field && f.takesOthers == g.takesOthers && !g.quotedSinceGo127
		return isSameJSONField && f.dropped == g.dropped && slices.Equal(f.Index, g.Index)
	}
	if slices.EqualFunc(fields, present, isSameField) {
		return nil
	}
	return fields
}

// fieldOf returns the invalid value if v is invalid, or if the field is behind a nil pointer.
func fieldOf(v reflect.Value, index []int) (field reflect.Value) {
	if v.IsValid() {
		field, _ = v.FieldByIndexErr(index)
	}
	return field
}

// move is the JSON fields of one field, before and after a conversion.
type move struct {
	field    *jsonField // has the fields in at least one form
	from, to object
}

func (c conversion) ofStruct(o object, t reflect.Type, v reflect.Value) (out object) {
	coding := codingOf(t)
	from, to := coding.fieldsInGo126, coding.fields
	if from == nil {
		from = to
	}
	if c.toGo126 {
		from, to = to, from
	}
	var moves []*move
	for _, name := range o.names {
		value := o.values[name]
		switch source, target := c.ownerOf(name, value, from, to); {
		case source != nil:
			moves = withField(moves, outermost(source, to), name, value)
		case target != nil:
			out.set(name, c.ofField(value, target, fieldOf(v, target.Index)))
		default:
			out.set(name, value)
		}
	}
	for _, m := range moves {
		c.convert(m, from, to, fieldOf(v, m.field.Index))
		if slices.ContainsFunc(m.to.names, func(name string) bool { return out.values[name] != nil && !isEmptyValue(out.values[name]) }) {
			m.to = m.from
		}
		for _, name := range m.to.names {
			out.set(name, m.to.values[name])
		}
	}
	return out
}

// ownerOf returns the field of a JSON field: a source if the JSON field has to move, and a target if it is in its place.
func (c conversion) ownerOf(name string, value []byte, from, to []jsonField) (source, target *jsonField) {
	if c.toGo126 {
		if source = fieldNamed(from, name, isSame); source == nil {
			source = findField(from, func(f *jsonField) bool { return f.takesOthers })
		}
		return source, nil
	}
	for _, same := range []func(x, y string) bool{isSame, strings.EqualFold} {
		if target = fieldNamed(to, name, same); target != nil {
			return nil, target
		}
		source = fieldNamed(from, name, same)
		if source != nil && (!isSpread(source, to) || kindOf(value) == '{' || kindOf(value) == 'n') {
			return source, nil
		}
	}
	return nil, nil
}

// convert sets m.to. In each form the field has either one JSON field, or is spread over the JSON fields of the struct around it.
func (c conversion) convert(m *move, from, to []jsonField, v reflect.Value) {
	value := m.from.text()
	if !isSpread(m.field, from) {
		value = m.from.values[m.from.names[len(m.from.names)-1]]
	}
	if target := sameField(m.field, to); target != nil {
		m.to.set(target.field, c.ofField(value, target, v))
	} else if value = c.of(value, m.field.Type, v); isSpread(m.field, to) && kindOf(value) == '{' {
		m.to = fieldsOf(value)
	} else if kindOf(value) != 'n' { // the other form has no place for the field
		m.to = m.from
	}
}

// ofField is of with regard to the option "string". A quoted string cannot be told from another string, so it stays.
func (c conversion) ofField(value []byte, target *jsonField, v reflect.Value) []byte {
	if !target.quotedSinceGo127 || kindOf(value) == 'n' {
		return c.of(value, target.Type, v)
	}
	if c.toGo126 {
		var text string
		_ = json.Unmarshal(value, &text) // the option has made it a string
		return []byte(text)
	}
	if kindOf(value) != '"' {
		return slices.Concat([]byte(`"`), value, []byte(`"`))
	}
	return value
}

func withField(moves []*move, f *jsonField, name string, value []byte) []*move {
	i := slices.IndexFunc(moves, func(m *move) bool { return m.field == f })
	if i < 0 {
		i, moves = len(moves), append(moves, &move{field: f})
	}
	moves[i].from.set(name, value)
	return moves
}

func isSame(x, y string) bool { return x == y }

// findField skips the dropped fields, and returns nil if no other one fits.
func findField(fields []jsonField, fits func(*jsonField) bool) *jsonField {
	for i := range fields {
		if f := &fields[i]; !f.dropped && fits(f) {
			return f
		}
	}
	return nil
}

func fieldNamed(fields []jsonField, name string, same func(x, y string) bool) *jsonField {
	return findField(fields, func(f *jsonField) bool { return !f.takesOthers && same(f.field, name) })
}

// sameField returns f as it is in a form, if it has one field there.
func sameField(f *jsonField, form []jsonField) *jsonField {
	return findField(form, func(g *jsonField) bool { return !g.takesOthers && slices.Equal(g.Index, f.Index) })
}

// outermost returns the field of a form that holds f in an object of its own, or else f.
func outermost(f *jsonField, form []jsonField) *jsonField {
	if outer := findField(form, func(g *jsonField) bool { return isInside(f, g) }); outer != nil {
		return outer
	}
	return f
}

// isSpread reports whether the fields of f stand among those of the struct around it.
func isSpread(f *jsonField, form []jsonField) bool {
	return findField(form, func(g *jsonField) bool { return isInside(g, f) || g.takesOthers && slices.Equal(g.Index, f.Index) }) != nil
}

func isInside(inner, outer *jsonField) bool {
	return len(inner.Index) > len(outer.Index) && slices.Equal(inner.Index[:len(outer.Index)], outer.Index)
}
