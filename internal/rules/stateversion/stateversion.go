// Package stateversion decides how the stored state of an actor reaches the version of its code, for all languages.
//
// An actor's version is stored beside its flat durable fields, under [Key]. An actor with fields and without that key has version 1, so a
// type that declares no version stores nothing. An actor without fields has no version.
//
// [Versions.Open] converts loaded fields in memory, and returns a [Stored]. That adds the writes of the conversion, and of the version, to
// the next record of the actor. A conversion is a pure function, so it may run any number of times before such a record.
//
// A conversion replaces the fields that it reads by those that it returns. It is rejected if that could lose a value by mistake: see
// convert.go. Maps and logs are not converted.
package stateversion

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Key is the flat durable field that holds the version, as a decimal number. No application sees it.
const Key = "@pawl.version"

// Versions describes the versions of a type. Nil stands for version 1. It is safe for concurrent use if its functions are.
type Versions struct {
	Current int
	Oldest  int // the lowest version that the conversions accept; Current if there is none
	// Convert runs the conversion to a version, on the flat fields of the version before. It must not change them.
	Convert func(ctx context.Context, to int, fields map[string][]byte) (Change, error)
	// FieldOf returns the one name that stands for all keys of a flat durable field of the type. It returns key and false for any other key.
	// It is nil if the fields of the type are not known.
	FieldOf func(key string) (name string, ok bool)
}

// Change is the result of one conversion.
type Change struct {
	Read  []string          // the keys that it has read, which need not exist
	Set   map[string][]byte // the fields that it returns with a value
	Unset []string          // those that it returns without one
}

// ErrInterrupted is the error of Versions.Convert if the code could not be asked. It says nothing about the state.
var ErrInterrupted = errors.New("the conversion of the state was interrupted")

// New returns the versions of a type that has conversions to the targets. Declared is the version that it names, or 0.
// The result is nil for version 1. The caller sets its functions.
func New(declared int, targets []int) (*Versions, error) {
	if declared < 0 {
		return nil, fmt.Errorf("the version of the state is %d, but versions begin with 1", declared)
	}
	if len(targets) == 0 && declared <= 1 {
		return nil, nil
	}
	if len(targets) == 0 {
		return &Versions{Current: declared, Oldest: declared}, nil
	}
	targets = slices.Sorted(slices.Values(targets))
	for i, to := range targets {
		switch {
		case to < 2:
			return nil, fmt.Errorf("the type has a conversion to version %d: state begins in version 1, so the first conversion leads to 2", to)
		case i > 0 && to == targets[i-1]:
			return nil, fmt.Errorf("the type has two conversions to version %d: join them, or give the later one the next version", to)
		case i > 0 && to > targets[i-1]+1:
			return nil, fmt.Errorf("the type has no conversion to version %d, but an older one: delete only the oldest conversions", to-1)
		}
	}
	v := &Versions{Current: targets[len(targets)-1], Oldest: targets[0] - 1}
	if declared != 0 && declared != v.Current {
		return nil, fmt.Errorf("the type declares version %d of its state, but its last conversion leads to %d: a type with conversions needs no such declaration", declared, v.Current)
	}
	return v, nil
}

// Version returns the version of the code.
func (v *Versions) Version() int {
	if v == nil {
		return 1
	}
	return v.Current
}

// Of returns the version of an actor with some flat fields, or 0 if it has none.
func Of(fields []engine.Field) (int, error) {
	i := slices.IndexFunc(fields, isStamp)
	if i < 0 {
		return min(len(fields), 1), nil
	}
	version, err := strconv.Atoi(string(fields[i].Value))
	if err != nil || version < 1 {
		return 0, fmt.Errorf("the stored field %s is not the number of a version: correct it with pawl state", Key)
	}
	return version, nil
}

// Stamp returns the write that stores a version.
func Stamp(version int) engine.Write {
	return engine.Write{Op: engine.Put, Key: stampKey, Value: strconv.AppendInt(nil, int64(version), 10)}
}

var stampKey = engine.Key{Field: Key}

func isStamp(f engine.Field) bool { return f.Key == stampKey }

// WithoutStamp returns the fields that an application sees. It does not change its argument.
func WithoutStamp(fields []engine.Field) []engine.Field {
	if i := slices.IndexFunc(fields, isStamp); i >= 0 {
		return slices.Concat(fields[:i], fields[i+1:])
	}
	return fields
}

// Accepts returns an error unless the code can run on state of a version, after its conversions.
func (v *Versions) Accepts(version int) error {
	switch {
	case version > v.Version():
		return fmt.Errorf("the state has version %d, and this code only version %d. Deploy the newer release. "+
			"If you have deleted the type's last conversion, declare the version of its state", version, v.Version())
	case v != nil && version < v.Oldest:
		return fmt.Errorf("this code has no conversion from version %d of the state. Put that conversion back, and keep it until pawl actors convert has converted all actors", version)
	}
	return nil
}

// Open returns the flat fields of an actor in the version of the code, in which no value has more than limit bytes. It does not change its
// argument. The Stored is nil for version 1. After an error the code must not run on the actor.
func (v *Versions) Open(ctx context.Context, recorded []engine.Field, limit int) ([]engine.Field, *Stored, error) {
	version, err := Of(recorded)
	if err != nil {
		return nil, nil, err
	}
	fields := WithoutStamp(recorded)
	if len(fields) == 0 && version < v.Version() { // an operator has deleted its fields one by one
		return nil, v.stored(nil, version), nil
	}
	if err := v.Accepts(version); err != nil || v == nil {
		return fields, nil, err
	}
	var pending []engine.Write
	if version < v.Current {
		if pending, err = v.convert(ctx, version, fields, limit); err != nil {
			return nil, nil, err
		}
	}
	if len(fields) == len(recorded) {
		version = 0
	}
	fields = apply(fields, pending)
	s := v.stored(fields, version)
	s.pending = pending
	return fields, s, nil
}

// stored returns the Stored of an actor that has some fields, and a version under Key or else 0.
func (v *Versions) stored(fields []engine.Field, stamp int) *Stored {
	if v == nil {
		return nil
	}
	s := &Stored{current: v.Current, stamp: stamp, names: make([]string, len(fields))}
	for i := range fields {
		s.names[i] = fields[i].Field
	}
	return s
}
