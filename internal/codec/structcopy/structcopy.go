// Package structcopy copies the parts of a value that are encoded, and shares the others, which may hold a client or a lock.
package structcopy

import (
	"math/big"
	"reflect"
	"sync"
)

// Of returns a copy of v. It shares unexported fields, fields with the tag `json:"-"`, and the structs behind pointers that have no other fields, or a lock.
func Of[T any](v T) T {
	if !refers(reflect.TypeFor[T]()) {
		return v
	}
	own := v
	copier{}.detach(reflect.ValueOf(&own).Elem())
	return own
}

// copier has the copy of each pointer so far. So a cycle ends, and two pointers to one value stay equal.
type copier map[any]reflect.Value

// detach replaces all that v refers to by copies.
func (c copier) detach(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		c.detachFields(v)
	case !refers(v.Type()) || !v.CanSet():
	case kind == reflect.Array:
		c.detachElements(v)
	case v.IsNil():
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		c.detachElements(v)
	case kind == reflect.Map:
		own := reflect.MakeMapWithSize(v.Type(), v.Len())
		for entry := v.MapRange(); entry.Next(); {
			own.SetMapIndex(entry.Key(), c.copyOf(entry.Value()))
		}
		v.Set(own)
	case kind == reflect.Interface:
		v.Set(c.copyOf(v.Elem()))
	default:
		v.Set(c.copyOfPointer(v))
	}
}

var bigInt = reflect.TypeFor[big.Int]()

func (c copier) detachFields(v reflect.Value) {
	if v.Type() == bigInt && v.CanSet() { // amounts often have this type, whose methods change it in place
		v.Set(reflect.ValueOf(new(big.Int).Set(v.Addr().Interface().(*big.Int))).Elem())
	}
	for _, i := range encodedFields(v.Type()) {
		c.detach(v.Field(i))
	}
}

func (c copier) detachElements(v reflect.Value) {
	if refers(v.Type().Elem()) {
		for i := range v.Len() {
			c.detach(v.Index(i))
		}
	}
}

func (c copier) copyOf(v reflect.Value) reflect.Value {
	if !refers(v.Type()) {
		return v
	}
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	c.detach(own)
	return own
}

func (c copier) copyOfPointer(p reflect.Value) reflect.Value {
	to := p.Type().Elem()
	if to.Kind() == reflect.Struct && to != bigInt && (encodedFields(to) == nil || hasLock(to)) {
		return p
	}
	own, isKnown := c[p.Interface()]
	if !isKnown {
		own = reflect.New(to)
		c[p.Interface()] = own
		own.Elem().Set(p.Elem())
		c.detach(own.Elem())
	}
	return own
}

// hasLock reports whether a struct has a field of package sync. A copy of that lock would not guard the shared fields.
func hasLock(t reflect.Type) bool {
	for f := range t.Fields() {
		if f.Type.PkgPath() == "sync" {
			return true
		}
	}
	return false
}

// refers reports whether an assignment of the type may share memory that code can change.
func refers(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Struct, reflect.Array, reflect.Slice, reflect.Map, reflect.Interface, reflect.Pointer:
		return true
	default:
		return false
	}
}

// fieldsByType caches encodedFields.
var fieldsByType sync.Map

func encodedFields(t reflect.Type) (indexes []int) {
	if known, ok := fieldsByType.Load(t); ok {
		return known.([]int)
	}
	for i := range t.NumField() {
		if f := t.Field(i); (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
			indexes = append(indexes, i)
		}
	}
	fieldsByType.Store(t, indexes)
	return indexes
}
