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
	*engine.Source
	isAlive func() bool // if not, another value may have the address by now
}

// NoteSource lets StepsOf and NoteTested find the source of a newly allocated error. The source may be nil.
func NoteSource[E any](err *E, from *engine.Source) {
	if from == nil || len(from.Steps) == 0 {
		return
	}
	address, pointer := reflect.ValueOf(err).Pointer(), weak.Make(err)
	s := &source{from, func() bool { return pointer.Value() != nil }}
	sources.Store(address, s)
	runtime.AddCleanup(err, func(s *source) { sources.CompareAndDelete(address, s) }, s)
}

// StepsOf returns the steps whose errors err, which may be nil, is, wraps or joins.
func StepsOf(err error) (steps []engine.ID) {
	eachSource(err, func(s *engine.Source) { steps = append(steps, s.Steps...) })
	return steps
}

// NoteTested calls engine.Source.Tested for those errors.
func NoteTested(err error) { eachSource(err, (*engine.Source).Tested) }

func eachSource(err error, visit func(*engine.Source)) {
	seen := 0
	for open := []error{err}; len(open) > 0 && seen < mostErrors; open, seen = open[1:], seen+1 {
		if own := notedSource(open[0]); own != nil {
			visit(own)
		} else {
			open = append(open, Unwrap(open[0])...)
		}
	}
}

// mostErrors ends a cycle of Unwrap. A depth would not do, since a loop that joins its errors one by one nests them.
const mostErrors = 100_000

func notedSource(err error) *engine.Source {
	v := reflect.ValueOf(err)
	if v.Kind() != reflect.Pointer {
		return nil
	}
	defer runtime.KeepAlive(err)
	found, _ := sources.Load(v.Pointer())
	if s, ok := found.(*source); ok && s.isAlive() {
		return s.Source
	}
	return nil
}
