package recorded

import (
	"context"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// PlaceholderFor returns the value for a new step in a dry pass, if that is what an outcome stands for. The run may be nil.
func PlaceholderFor[T any](ctx context.Context, run *dispatch.Run, o *engine.Outcome) (out T, is bool) {
	if run == nil {
		return out, false
	}
	kind := rehearsal.PlaceholderOf(o)
	if kind == rehearsal.OtherPlaceholder && reflect.TypeFor[T]().Size() > 0 && !dispatch.InCleanUp(ctx) {
		other := new(T) // out would escape to the heap in each call
		if run.UsesPlaceholder(true); !fillOther(reflect.ValueOf(other).Elem(), placeholderDepth) {
			run.NeedsResult()
			run.LeaveIfResting()
		}
		out = *other
	}
	return out, kind != rehearsal.NoPlaceholder
}

// placeholderDepth bounds the levels of a placeholder, since a type may contain itself.
const placeholderDepth = 6

// fillOther makes each part of a zero value differ from zero. It returns false if a part, such as a map, would still give the code zeros.
func fillOther(v reflect.Value, depth int) bool {
	switch kind := v.Kind(); {
	case depth == 0:
		return false
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.CanFloat():
		v.SetFloat(1)
	case kind == reflect.String:
		v.SetString("placeholder")
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return fillOther(v.Elem(), depth-1)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return fillOther(v.Index(0), depth-1)
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			if !field.CanSet() || !fillOther(field, depth-1) {
				return false
			}
		}
	default:
		return false
	}
	return true
}
