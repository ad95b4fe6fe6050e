package errcodec

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Registered is an entry in the table of registered errors.
type Registered struct {
	Code     string
	Sentinel error                              // of RegisterError
	Type     reflect.Type                       // of RegisterErrorType
	Decode   func(detail []byte) (error, error) // of RegisterErrorType
}

var knownErrors struct {
	sync.RWMutex
	byCode    map[string]*Registered
	sentinels map[error]*Registered
	types     map[reflect.Type]*Registered
}

// Register adds an entry, and panics if its code, its error or its type is taken.
func Register(r *Registered) {
	knownErrors.Lock()
	defer knownErrors.Unlock()
	if knownErrors.byCode == nil {
		knownErrors.byCode = map[string]*Registered{}
		knownErrors.sentinels = map[error]*Registered{}
		knownErrors.types = map[reflect.Type]*Registered{}
	}
	if r.Code == "" || len(r.Code) > engine.NameLimit {
		panic(fmt.Sprintf("pawl: register error %q: a code has 1 to %d bytes", r.Code, engine.NameLimit))
	}
	if knownErrors.byCode[r.Code] != nil {
		panic(fmt.Sprintf("pawl: register error %q: the code is taken by another registered error", r.Code))
	}
	if r.Sentinel != nil {
		if knownErrors.sentinels[r.Sentinel] != nil {
			panic(fmt.Sprintf("pawl: register error %q: the error %q is registered already", r.Code, r.Sentinel))
		}
		knownErrors.sentinels[r.Sentinel] = r
	} else {
		if knownErrors.types[r.Type] != nil {
			panic(fmt.Sprintf("pawl: register error type %q: %v is registered already", r.Code, r.Type))
		}
		knownErrors.types[r.Type] = r
	}
	knownErrors.byCode[r.Code] = r
}

// RegisteredAs returns the entry for err itself, without looking at the errors that it wraps.
func RegisteredAs(err error) *Registered {
	t := reflect.TypeOf(err)
	knownErrors.RLock()
	defer knownErrors.RUnlock()
	if r := knownErrors.types[t]; r != nil {
		return r
	}
	if t.Comparable() {
		return lookupSentinel(err)
	}
	return nil
}

// lookupSentinel returns the entry for an error value. It returns nil if comparing the error
// panics, which happens if an interface field of it holds a value that is not comparable.
func lookupSentinel(err error) (r *Registered) {
	defer func() { _ = recover() }()
	return knownErrors.sentinels[err]
}

// RegisteredUnder returns the entry with a code, or nil.
func RegisteredUnder(code string) *Registered {
	knownErrors.RLock()
	defer knownErrors.RUnlock()
	return knownErrors.byCode[code]
}

// Codes returns the registered codes in their alphabetical order.
func Codes() []string {
	knownErrors.RLock()
	defer knownErrors.RUnlock()
	return slices.Sorted(maps.Keys(knownErrors.byCode))
}

// value returns the registered error, or nil if its detail cannot be decoded.
func (r *Registered) value(detail []byte) error {
	if r.Sentinel != nil {
		return r.Sentinel
	}
	if len(detail) == 0 {
		return nil
	}
	e, err := r.Decode(detail)
	if err != nil {
		return nil //nolint:nilerr // code and message are kept by the AppError
	}
	return e
}
