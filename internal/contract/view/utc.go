package view

import (
	"reflect"
	"time"
)

// InUTC returns a struct whose own fields of type time.Time are in UTC. Code gets descriptions in that form, so that it does the same on each machine.
func InUTC[T any](description T) T {
	for _, field := range reflect.ValueOf(&description).Elem().Fields() {
		if field.CanSet() && field.Type() == reflect.TypeFor[time.Time]() {
			at, _ := reflect.TypeAssert[*time.Time](field.Addr())
			*at = at.UTC()
		}
	}
	return description
}
