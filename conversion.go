package pawl

import (
	"reflect"

	"github.com/pawl-go/pawl/internal/worker/instance"
)

// Convert declares how the stored state of an actor reaches version to from the version before. State begins in
// version 1, and a type has the version of its last conversion. Code never runs on state of a newer version.
//
//	type inDollars struct{ dollars int }
//	type inCents struct{ cents int }
//
//	pawl.Register[GiftCard](app, pawl.Convert(2, func(old inDollars) (inCents, error) {
//		return inCents{100 * old.dollars}, nil
//	}))
//
// Old and New are structs with a plain field for each [Value] that the conversion reads or returns. Their names and tags
// give the stored names, as in an actor. The fields of Old are replaced by those of New, and all others stay. A field
// that has no stored value is zero in Old. Use a pointer to tell that case: a nil pointer in New stores no value. A
// [Map] or a [Log] is not converted.
//
// The conversion runs when an actor with older state is loaded, also for a read-only method, and is recorded with the
// next method that succeeds. It may run many times and concurrently, so it must depend only on its argument. If it
// fails or panics, the method does not run, and the state is unchanged. See docs/guides/state-versions.md.
func Convert[Old, New any](to int, convert func(Old) (New, error)) TypeOption {
	return typeFunc(func(r *registration) {
		if convert == nil {
			r.mistake("Convert(%d): the function is nil", to)
		}
		r.conversions = append(r.conversions, instance.Conversion{
			To: to, Old: reflect.TypeFor[Old](), New: reflect.TypeFor[New](),
			Run: func(old any) (any, error) {
				converted, err := convert(*old.(*Old))
				return &converted, err
			},
		})
	})
}

// StateVersion declares the version of the type's state. Put it in place of the type's last [Convert], once the command
// pawl actors convert has converted all actors.
func StateVersion(version int) TypeOption {
	return typeFunc(func(r *registration) {
		if r.stateVersion = version; version == 0 {
			r.mistake("StateVersion(0): versions begin with 1")
		}
	})
}
