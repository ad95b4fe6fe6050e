package pawl

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// A release may change a type whose values are on record. If a recorded value then lost a field, the code would continue with a zero in
// its place. This file stops the invocation instead: for inputs, events, results, saved progress and the values of undos.

// losesField returns an error if a type lacks a field of a recorded value that is not empty.
func losesField(app *App, value []byte, t reflect.Type) error {
	if field := exactjson.LostField(app.fieldsFor(value, t), t); field != "" {
		return fmt.Errorf("the recorded value has the field %q, which %v lacks", field, t)
	}
	return nil
}

// fieldsFor returns a recorded value as JSON, or nil if it has no fields to compare with the fields of a type.
func (a *App) fieldsFor(value []byte, t reflect.Type) []byte {
	switch {
	case !hasFields(t):
		return nil
	case a.codec != nil:
		return a.codec.fieldsFor(value, t)
	}
	return exactjson.FromGo126(value, t)
}

func hasFields(t reflect.Type) bool { return t != reflect.TypeFor[None]() && scan.HasJSONFields(t) }

// noteDecoded tells a run which fields of some values their type T lacks. The values are the answers to a wait, or the run's input if
// q is nil. If the replay is nondeterministic, noteDecoded does not return.
func noteDecoded[T any](run *dispatch.Run, app *App, q *dispatch.Question, values ...[]byte) {
	t := reflect.TypeFor[T]()
	if !hasFields(t) || app.codec != nil && app.codec.decoder() == nil {
		return
	}
	var found exactjson.Mismatch
	for _, value := range values {
		found.Add(app.fieldsFor(args.AsValue(value), t), t)
	}
	run.Decoded(q, found.Lost, found.Partial)
	run.LeaveIfResting()
}

// checkUndoValue returns ErrBadState if the code of an undo would lose a field of its input or of its step's result.
func checkUndoValue(attempt *dispatch.Attempt, app *App, value []byte, t reflect.Type) error {
	if r := attempt.Request(); r.Undo == nil || r.After != nil || r.Step > 1 || attempt.Run() != nil {
		return nil
	}
	if err := losesField(app, args.AsValue(value), t); err != nil {
		return misuse(ErrBadState, fmt.Errorf("the undo has not run: %w. Deploy a release whose type has that field", err))
	}
	return nil
}

// parkIfInputLossy parks a run that a newer release has started, if In would lose a field of its input.
func parkIfInputLossy[In any](attempt *dispatch.Attempt, app *App) {
	run, t := attempt.Run(), reflect.TypeFor[In]()
	if !run.FromNewer() {
		return
	}
	if field := exactjson.LostField(app.fieldsFor(args.AsValue(attempt.Request().Payload), t), t); field != "" {
		run.Park(fmt.Errorf("the newer release %s started the run with the field %q, which %v lacks: deploy that release, or resume "+
			"the run with --accept recorded to continue without the field", attempt.Request().Release, field, t))
		run.LeaveIfResting()
	}
}

// parkIfLossy parks a run, which may be nil, if T would lose a field of a recorded value. With onlyRenamed it accepts
// that a release has removed a field, since the compiler has found all uses of that field.
func parkIfLossy[T any](run *dispatch.Run, app *App, of string, value []byte, onlyRenamed bool) error {
	t := reflect.TypeFor[T]()
	if run == nil || !scan.HasJSONFields(t) || app.codec == nil && decodeStrictly(app.cfg.Codec, value, t) == nil {
		return nil
	}
	field := exactjson.LostFieldExcept(app.fieldsFor(value, t), t, onlyRenamed, func(name string) bool { return run.Passes("member " + name) })
	if field == "" {
		return nil
	}
	err := fmt.Errorf("the recorded result of %s has the field %q, which %v lacks. If you renamed the field, give it the tag `json:%q` and resume the run. "+
		"To continue without the field, resume with --accept recorded", of, field, t, field)
	run.Park(err)
	run.LeaveIfResting()
	return misuse(ErrBadState, err)
}

// stepResultOf is resultOf for a call or a child. Its type may be narrower than that of the callee, so only a
// renamed field counts as a loss.
func stepResultOf[T any](ctx context.Context, app *App, o *engine.Outcome) (out T, err error) {
	if out, is := placeholderFor[T](ctx, runOf(ctx), o); is {
		return out, nil
	}
	if run := runOf(ctx); run != nil && Replaying(ctx) {
		if err := parkIfLossy[T](run, app, "a call or a child workflow", o.Value, true); err != nil {
			return out, err
		}
	}
	return resultOf[T](app, o)
}

// placeholderFor returns the value for a new step in a dry pass, if that is what an outcome stands for. The run may be nil.
func placeholderFor[T any](ctx context.Context, run *dispatch.Run, o *engine.Outcome) (out T, is bool) {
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
