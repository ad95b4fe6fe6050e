package instance

import (
	"bytes"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The recorded value of a durable field may have JSON fields that its type lacks: those of another release, or of a renamed field. The dispatcher
// decides whether a method may run on such a value. It gets those of a Value before any code runs, and those of an entry when a method reads it.

// withPresentNames applies the former names of the fields in T to a recorded value of a durable field.
func withPresentNames[T any](s *scan.Field, rec []byte) []byte {
	if !s.HasJSONFields {
		return rec
	}
	return exactjson.WithPresentNames(rec, reflect.TypeFor[T]())
}

// lostOf returns the fields of a recorded value that v, which was decoded from it, lacks.
func lostOf[T any](c valuecodec.Codec, s *scan.Field, rec []byte, v *T) (lost []dispatch.Lost) {
	if !s.HasJSONFields || len(rec) == 0 {
		return nil
	}
	if b, err := valuecodec.Encode(c, *v); err == nil && bytes.Equal(b, rec) {
		return nil
	}
	for _, u := range exactjson.Unknowns(rec, reflect.TypeFor[T]()) {
		lost = append(lost, dispatch.Lost{Of: s.Name, Path: u.Path, MayBeRenamed: u.MayBeRenamed})
	}
	return lost
}

// refuseLoss returns an error if the attempt must not run on the loaded values.
func (i *Instance) refuseLoss(attempt *dispatch.Attempt) error {
	if i.lost == nil {
		return nil
	}
	return attempt.RefuseLoss(i.lost...)
}

// rewriteAccepted writes the values whose loss an operator has accepted, so that later requests do not stop for them.
func (i *Instance) rewriteAccepted(attempt *dispatch.Attempt) {
	if i.lost == nil {
		return
	}
	accepted := attempt.AcceptedLosses()
	for n := range i.t.Fields {
		isAccepted := func(l dispatch.Lost) bool { return l.Of == i.t.Fields[n].Name && slices.Contains(accepted, l.Name()) }
		if value, ok := i.at(n).(interface{ rewrite() }); ok && slices.ContainsFunc(i.lost, isAccepted) {
			value.rewrite()
		}
	}
	i.lost = nil
}
