package instance

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
	"github.com/pawl-go/pawl/pawltype"
)

// The recorded value of a durable field may have JSON fields that its type lacks: those of a newer release that was rolled back or runs beside this one,
// or of a renamed field. A write of the value keeps them. Operators get a report of such a write, and of a read that may have missed a renamed field.

// withPresentNames applies the former names of the fields in T to a recorded value of a durable field.
func withPresentNames[T any](s *scan.Field, rec []byte) []byte {
	if !s.HasJSONFields {
		return rec
	}
	return exactjson.WithPresentNames(rec, reflect.TypeFor[T]())
}

// noteUnknownFields notes and logs, once for each durable field, that v lacks a field of the recorded value
// from which it was decoded. It reports a field that may be that of a renamed field.
func noteUnknownFields[T any](i *Instance, s *scan.Field, rec []byte, v *T) {
	if !s.HasJSONFields || len(rec) == 0 {
		return
	}
	_, known := i.t.orphans.Load(s)
	if known && !i.t.wantsReport(s) {
		return
	}
	if b, err := valuecodec.Encode(i.t.Codec, *v); err == nil && bytes.Equal(b, rec) {
		return
	}
	if !known {
		err := valuecodec.DecodeStrictly(i.t.Codec, rec, reflect.TypeFor[T]())
		if err == nil {
			return
		}
		i.t.orphans.Store(s, true)
		i.t.Logger.Warn("a stored value has a field that its type lacks. Writes keep that field; to drop it, add TYPE.KEY to PAWL_CHECK_IGNORE",
			"type", i.t.Name, "key", s.Name, "first_seen_at", i.id, "error", err)
	}
	if found := exactjson.FindUnknown(rec, reflect.TypeFor[T]()); found.Field != "" {
		i.reportUnknown(s, found)
	}
}

// keepsUnknownFields reports whether a write of a durable field has to look for JSON fields that its type lacks.
func (t *Type) keepsUnknownFields(s *scan.Field) bool {
	if !s.HasJSONFields {
		return false
	}
	_, seen := t.orphans.Load(s)
	return seen && !slices.Contains(fit.ChangedOnPurpose(), t.Name+"."+s.Name)
}

// wantsReport reports whether operators have yet to learn of a durable field's unknown JSON fields. A test has no operator, and would find the report pending.
func (t *Type) wantsReport(s *scan.Field) bool {
	return t.Probe == nil && t.fieldReports.IsDue(s.Name) && t.keepsUnknownFields(s)
}

func (i *Instance) reportUnknown(s *scan.Field, found exactjson.Unknown) {
	if c := i.t.Worker(); c != nil && found.Name != "" && i.t.wantsReport(s) {
		i.t.fieldReports.Send(c, dispatch.UnknownField{
			Actor: i.t.actor(i.id), Field: s.Name, Stored: found.Name, Own: found.Field, Both: found.Both, Language: fate.Go,
		})
	}
}

// withUnknownFields returns next, the encoding of a T that replaces rec, with the fields of rec that
// T lacks. It returns ErrBadState, which parks the invocation, if their place is unknown.
func withUnknownFields[T any](i *Instance, s *scan.Field, rec, next []byte) ([]byte, error) {
	t := i.t
	known := recoded[T](t.Codec, rec)
	if known == nil || valuecodec.DecodeStrictly(t.Codec, rec, reflect.TypeFor[T]()) == nil {
		return next, nil
	}
	kept, err := exactjson.Keep(rec, known, next)
	if err != nil {
		return nil, &pawltype.Error{Code: pawltype.ErrBadState, Err: fmt.Errorf("%v has a recorded field that its type lacks, and %w: "+
			"restore the field, or set PAWL_CHECK_IGNORE=%s.%s to drop it", s, err, t.Name, s.Name)}
	}
	if !bytes.Equal(recoded[T](t.Codec, withPresentNames[T](s, kept)), recoded[T](t.Codec, next)) { // the type's own decoder, or a former name, reads such a field
		return next, nil
	}
	if t.wantsReport(s) {
		i.reportUnknown(s, exactjson.Unknown{Name: exactjson.FindUnknown(kept, reflect.TypeFor[T]()).Name})
	}
	return kept, nil
}

// recoded returns the encoding of the T that b decodes into, or nil after an error.
func recoded[T any](c valuecodec.Codec, b []byte) []byte {
	v, err := valuecodec.DecodeAs[T](c, b)
	if err != nil {
		return nil
	}
	b, _ = valuecodec.Encode(c, v)
	return b
}
