// Package recorded compares recorded values with the Go types that read them.
//
// A release may change a type whose values are on record. If a recorded value then lost a field, the code would continue
// with a zero in its place. This package stops the invocation instead: for inputs, events, results, saved progress and
// the values of undos. It also makes the placeholders for results that have no record yet.
package recorded

import (
	"fmt"
	"log/slog"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// Reader reads recorded values with the codec of an application. It is safe for concurrent use.
type Reader struct {
	codec  valuecodec.Codec
	custom *customCodec // nil for the default codec
}

// NewReader returns the reader for a codec. It logs what that codec keeps it from checking.
func NewReader(codec valuecodec.Codec, log *slog.Logger) *Reader {
	return &Reader{codec: codec, custom: newCustomCodec(codec, log)}
}

// IsCustom reports whether the application has a codec of its own.
func (r *Reader) IsCustom() bool { return r.custom != nil }

// LosesField returns an error if a type lacks a field of a recorded value that is not empty.
func (r *Reader) LosesField(value []byte, t reflect.Type) error {
	if field := exactjson.LostField(r.fieldsFor(value, t), t); field != "" {
		return fmt.Errorf("the recorded value has the field %q, which %v lacks", field, t)
	}
	return nil
}

// fieldsFor returns a recorded value as JSON, or nil if it has no fields to compare with the fields of a type.
func (r *Reader) fieldsFor(value []byte, t reflect.Type) []byte {
	switch {
	case !hasFields(t):
		return nil
	case r.custom != nil:
		return r.custom.fieldsFor(value, t)
	}
	return exactjson.FromGo126(value, t)
}

func hasFields(t reflect.Type) bool { return !valuecodec.IsNone(t) && scan.HasJSONFields(t) }

// NoteDecoded tells a run which fields of some values their type T lacks. The values are the answers to a wait, or the run's input if
// q is nil. If the replay is nondeterministic, NoteDecoded does not return.
func NoteDecoded[T any](run *dispatch.Run, r *Reader, q *dispatch.Question, values ...[]byte) {
	t := reflect.TypeFor[T]()
	if !hasFields(t) || r.custom != nil && r.custom.decoder() == nil {
		return
	}
	var found exactjson.Mismatch
	for _, value := range values {
		found.Add(r.fieldsFor(args.AsValue(value), t), t)
	}
	run.Decoded(q, found.Lost, found.Partial)
	run.LeaveIfResting()
}

// CheckInput returns an error if the code of a method or an undo would lose a field of its input.
func (r *Reader) CheckInput(attempt *dispatch.Attempt, value []byte, t reflect.Type) error {
	if attempt.CheckOfInput() == dispatch.CheckNone {
		return r.CheckUndoValue(attempt, value, t)
	}
	var lost []dispatch.Lost
	for _, u := range r.unknownsOfInput(value, t) {
		lost = append(lost, dispatch.Lost{Of: attempt.MethodName(), IsInput: true, Path: u.Path, MayBeRenamed: u.MayBeRenamed})
	}
	return attempt.RefuseLoss(lost...)
}

func (r *Reader) unknownsOfInput(value []byte, t reflect.Type) []exactjson.Unknown {
	switch {
	case valuecodec.IsNone(t) && r.custom == nil && len(value) > 0 && value[0] == '{':
		return exactjson.Unknowns(value, t)
	case valuecodec.IsNone(t) && len(value) > 0 && exactjson.HasMember(value, nil):
		return []exactjson.Unknown{{Path: dispatch.WholeInput}}
	case !hasFields(t), r.custom == nil && valuecodec.DecodeStrictly(r.codec, value, t) == nil:
		return nil
	}
	return exactjson.Unknowns(r.fieldsFor(value, t), t)
}

// CheckUndoValue returns ErrBadState if the code of an undo would lose a field of its input or of its step's result.
func (r *Reader) CheckUndoValue(attempt *dispatch.Attempt, value []byte, t reflect.Type) error {
	if req := attempt.Request(); req.Undo == nil || req.After != nil || req.Step > 1 || attempt.Run() != nil {
		return nil
	}
	if err := r.LosesField(args.AsValue(value), t); err != nil {
		return misuse.New(pawltype.ErrBadState, fmt.Errorf("the undo has not run: %w. Deploy a release whose type has that field", err))
	}
	return nil
}

// ParkIfInputLossy parks a run that a newer release has started, if In would lose a field of its input.
func ParkIfInputLossy[In any](attempt *dispatch.Attempt, r *Reader) {
	run, t := attempt.Run(), reflect.TypeFor[In]()
	if !run.FromNewer() {
		return
	}
	if field := exactjson.LostField(r.fieldsFor(args.AsValue(attempt.Request().Payload), t), t); field != "" {
		run.Park(fmt.Errorf("the newer release %s started the run with the field %q, which %v lacks: deploy that release, or resume "+
			"the run with --accept recorded to continue without the field", attempt.Request().Release, field, t))
		run.LeaveIfResting()
	}
}

// ParkIfLossy parks a run, which may be nil, if T would lose a field of a recorded value. With onlyRenamed it accepts
// that a release has removed a field, since the compiler has found all uses of that field.
func ParkIfLossy[T any](run *dispatch.Run, r *Reader, of string, value []byte, onlyRenamed bool) error {
	t := reflect.TypeFor[T]()
	if run == nil || !scan.HasJSONFields(t) || r.custom == nil && valuecodec.DecodeStrictly(r.codec, value, t) == nil {
		return nil
	}
	field := exactjson.LostFieldExcept(r.fieldsFor(value, t), t, onlyRenamed, func(name string) bool { return run.Passes("member " + name) })
	if field == "" {
		return nil
	}
	err := fmt.Errorf("the recorded result of %s has the field %q, which %v lacks. If you renamed the field, give it the tag `json:%q` and resume the run. "+
		"To continue without the field, resume with --accept recorded", of, field, t, field)
	run.Park(err)
	run.LeaveIfResting()
	return misuse.New(pawltype.ErrBadState, err)
}

// CheckArgument is valuecodec.DecodeStrictly for the app's codec, whatever that is.
func (r *Reader) CheckArgument(b []byte, t reflect.Type) error {
	if err := valuecodec.DecodeStrictly(r.codec, b, t); err != nil || r.custom == nil {
		return err
	}
	if field := exactjson.LostField(r.fieldsFor(b, t), t); field != "" {
		return fmt.Errorf("unknown field %q", field)
	}
	return nil
}
