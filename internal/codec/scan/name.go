package scan

import (
	"reflect"
	"sync"
)

// typeNames caches the results of TypeName.
var typeNames sync.Map // reflect.Type -> string

// TypeName returns the name of an actor type: the result of ActorType(), or its name in Go.
func TypeName(t reflect.Type) string {
	if name, ok := typeNames.Load(t); ok {
		return name.(string)
	}
	name := nameType(t)
	typeNames.Store(t, name)
	return name
}

func nameType(t reflect.Type) string {
	base := t
	if t.Kind() == reflect.Pointer {
		base = t.Elem()
	}
	if base.Kind() != reflect.Interface {
		// Call ActorType on a new value: the result must not depend on the receiver.
		if named, ok := reflect.TypeAssert[interface{ ActorType() string }](reflect.New(base)); ok {
			return named.ActorType()
		}
	}
	return base.Name()
}

// Identity returns the name of a Go type with its package path.
func Identity(p reflect.Type) string {
	if p.Kind() == reflect.Pointer {
		p = p.Elem()
	}
	return p.PkgPath() + "." + p.Name()
}
