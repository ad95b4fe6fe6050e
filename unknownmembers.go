package pawl

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/scan"
)

// A recorded value may have members that its type lacks: those of a newer release that was rolled back
// or runs beside this one, or of a field that was renamed by mistake. A write of the value keeps them.

// noteUnknownMembers notes and logs, once for each cell, that v lacks a member of the recorded value
// from which it was decoded.
func noteUnknownMembers[T any](i *instance, s *scan.Cell, rec []byte, v *T) {
	if !s.Members || len(rec) == 0 {
		return
	}
	if _, known := i.t.orphans.Load(s); known {
		return
	}
	if b, err := encode(i.t.codec, *v); err == nil && bytes.Equal(b, rec) {
		return
	}
	if err := decodeStrictly(i.t.codec, rec, reflect.TypeFor[T]()); err != nil {
		i.t.orphans.Store(s, true)
		i.t.app.cfg.Logger.Warn("a recorded value has a member that its type lacks. Writes keep the member, unless PAWL_CHECK_IGNORE names the cell",
			"type", i.t.rt.Name, "key", s.Name, "first_seen_at", i.id, "error", err)
	}
}

// keepsUnknownMembers reports whether a write of a cell has to look for members that its type lacks.
func (t *actorType) keepsUnknownMembers(s *scan.Cell) bool {
	if !s.Members {
		return false
	}
	_, seen := t.orphans.Load(s)
	return seen && !slices.Contains(changedOnPurpose(), t.rt.Name+"."+s.Name)
}

// withUnknownMembers returns next, the encoding of a T that replaces rec, with the members of rec that
// T lacks. It returns ErrBadState, which parks the invocation, if their place is unknown.
func withUnknownMembers[T any](t *actorType, s *scan.Cell, rec, next []byte) ([]byte, error) {
	known := recoded[T](t.codec, rec)
	if known == nil || decodeStrictly(t.codec, rec, reflect.TypeFor[T]()) == nil {
		return next, nil
	}
	kept, err := exactjson.Keep(rec, known, next)
	if err != nil {
		return nil, &Error{Code: ErrBadState, Err: fmt.Errorf("%v has a recorded member that its type lacks, and %w: "+
			"restore the field, or set PAWL_CHECK_IGNORE=%s.%s to drop the member", s, err, t.rt.Name, s.Name)}
	}
	if !bytes.Equal(recoded[T](t.codec, kept), recoded[T](t.codec, next)) { // the type's own decoder reads such a member
		return next, nil
	}
	return kept, nil
}

// recoded returns the encoding of the T that b decodes into, or nil after an error.
func recoded[T any](c Codec, b []byte) []byte {
	v, err := decodeAs[T](c, b)
	if err != nil {
		return nil
	}
	b, _ = encode(c, v)
	return b
}
