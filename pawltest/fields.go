package pawltest

import (
	"reflect"
	"strconv"
	"strings"
	"unsafe"

	"github.com/pawl-go/pawl"
)

// fields holds the plain fields of an actor by name, each as its bytes: for a slice
// or a map its address and length, not its elements.
type fields map[string]plain

type plain struct {
	raw string
	at  unsafe.Pointer // of a map
}

// pawlPath is the import path of package pawl.
var pawlPath = reflect.TypeFor[pawl.None]().PkgPath()

// fieldsOf reads the plain fields of an actor, which are all except its durable fields.
func fieldsOf(actor any) fields {
	f := fields{}
	v := reflect.ValueOf(actor).Elem()
	f.read(v, v.Type().Name())
	return f
}

func (f fields) read(v reflect.Value, path string) {
	for i := range v.NumField() {
		f.add(v.Field(i), path+"."+v.Type().Field(i).Name)
	}
}

func (f fields) add(v reflect.Value, path string) {
	switch t := v.Type(); {
	case isField(t), t.PkgPath() == "sync", t.PkgPath() == "sync/atomic":
	case t.Kind() == reflect.Struct:
		f.read(v, path)
	case t.Kind() == reflect.Map:
		f[path] = plain{raw: raw(v) + strconv.Itoa(v.Len()), at: v.UnsafePointer()}
	default:
		f[path] = plain{raw: raw(v)}
	}
}

// raw returns a copy of the bytes of an addressable value.
func raw(v reflect.Value) string {
	return string(unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size()))
}

// isField reports whether a type is pawl.Value, pawl.Map or pawl.Log.
func isField(t reflect.Type) bool {
	name := t.Name()
	return t.PkgPath() == pawlPath && (strings.HasPrefix(name, "Value[") || strings.HasPrefix(name, "Map[") || strings.HasPrefix(name, "Log["))
}

// changed returns the names of the fields that differ from was.
func (f fields) changed(was fields) []string {
	var names []string
	for name, now := range f {
		if before, ok := was[name]; ok && before.raw != now.raw {
			names = append(names, name)
		}
	}
	return names
}
