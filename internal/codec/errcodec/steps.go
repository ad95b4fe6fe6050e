package errcodec

import (
	"reflect"
	"runtime"
	"sync"
	"weak"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The steps from which an error comes (engine.Source) are kept beside the error, by its address. A wrapper would break type assertions,
// and a field would show in comparisons and in printed values.

// sources maps the address of an error to its *source, until that error is collected.
var sources sync.Map

type source struct {
	steps   []engine.ID
	isAlive func() bool // if not, another value may have the address by now
}

// NoteSteps lets StepsOf find the steps of a newly allocated error.
func NoteSteps[E any](err *E, steps []engine.ID) {
	if len(steps) == 0 {
		return
	}
	address, pointer := reflect.ValueOf(err).Pointer(), weak.Make(err)
	s := &source{steps, func() bool { return pointer.Value() != nil }}
	sources.Store(address, s)
	runtime.AddCleanup(err, func(s *source) { sources.CompareAndDelete(address, s) }, s)
}

// StepsOf returns the steps whose errors err, which may be nil, is, wraps or joins.
func StepsOf(err error) (steps []engine.ID) {
	seen := 0
	for open := []error{err}; len(open) > 0 && seen < mostErrors; open, seen = open[1:], seen+1 {
		if own := notedSteps(open[0]); own != nil {
			steps = append(steps, own...)
		} else {
			open = append(open, Unwrap(open[0])...)
		}
	}
	return steps
}

// mostErrors ends a cycle of Unwrap. A depth would not do, since a loop that joins its errors one by one nests them.
const mostErrors = 100_000

func notedSteps(err error) []engine.ID {
	v := reflect.ValueOf(err)
	if v.Kind() != reflect.Pointer {
		return nil
	}
	defer runtime.KeepAlive(err)
	found, _ := sources.Load(v.Pointer())
	if s, ok := found.(*source); ok && s.isAlive() {
		return s.steps
	}
	return nil
}
