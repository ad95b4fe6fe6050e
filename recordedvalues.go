package pawl

import (
	"context"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/args"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/scan"
)

// A release may change a type whose values are on record. If a recorded value then lost a member, the code would go on with a zero in
// its place. This file stops the invocation instead: for inputs, events, results, saved progress and the values of undos.

// losesMember returns an error if a type lacks a member of a recorded value that is not empty.
func losesMember(app *App, value []byte, t reflect.Type) error {
	if app.hasJSONMembers(t) {
		if member := exactjson.LostMember(value, t, false); member != "" {
			return fmt.Errorf("the recorded value has the member %q, which %v lacks", member, t)
		}
	}
	return nil
}

// hasJSONMembers reports whether the app encodes a type as JSON that may have structs.
func (a *App) hasJSONMembers(t reflect.Type) bool {
	_, isJSON := a.cfg.Codec.(exactjson.Codec)
	return isJSON && t != reflect.TypeFor[None]() && scan.HasMembers(t)
}

// noteDecoded tells a run which members of some values their type T lacks. The values are the answers to a question, or the run's input if
// q is nil. If the replay differs, noteDecoded does not return.
func noteDecoded[T any](run *dispatch.Run, app *App, q *dispatch.Question, values ...[]byte) {
	t := reflect.TypeFor[T]()
	if !app.hasJSONMembers(t) {
		return
	}
	var found exactjson.Mismatch
	for _, value := range values {
		found.Add(args.AsValue(value), t)
	}
	run.Decoded(q, found.Lost, found.Partial)
	run.LeaveIfResting()
}

// checkUndoValue returns ErrBadState if the code of an undo would lose a member of its input or of its step's result.
// Edition 1 looks only at the undos that a newer release has recorded.
func checkUndoValue(try *dispatch.Attempt, app *App, value []byte, t reflect.Type) error {
	if r := try.Request(); r.Undo == nil || r.After != nil || r.Step > 1 || try.Run() != nil || !try.FromNewer() && try.Edition() < engine.Edition2 {
		return nil
	}
	if err := losesMember(app, args.AsValue(value), t); err != nil {
		return misuse(ErrBadState, fmt.Errorf("the undo has not run: %w. Deploy a release whose type has that member", err))
	}
	return nil
}

// parkIfInputLossy parks a run that a newer release has started, if In would lose a member of its input.
func parkIfInputLossy[In any](try *dispatch.Attempt) {
	run, t := try.Run(), reflect.TypeFor[In]()
	if !run.FromNewer() || !scan.HasMembers(t) {
		return
	}
	if member := exactjson.LostMember(args.AsValue(try.Request().Payload), t, false); member != "" {
		run.Park(fmt.Errorf("the newer release %s has started the run with the member %q, which %v lacks: deploy that release, or resume "+
			"the run with --accept recorded to go on without the member", try.Request().Release, member, t))
		run.LeaveIfResting()
	}
}

// parkIfLossy parks a run, which may be nil, if T would lose a member of a recorded value. With onlyRenamed it accepts
// that a release has removed a field, since the compiler has found all uses of that field.
func parkIfLossy[T any](run *dispatch.Run, app *App, of string, value []byte, onlyRenamed bool) error {
	t := reflect.TypeFor[T]()
	if run == nil || !scan.HasMembers(t) || decodeStrictly(app.cfg.Codec, value, t) == nil {
		return nil
	}
	member := exactjson.LostMemberExcept(value, t, onlyRenamed, func(name string) bool { return run.Passes("member " + name) })
	if member == "" {
		return nil
	}
	err := fmt.Errorf("the recorded result of %s has the member %q, which %v lacks: give the field the tag `json:%q` and resume the run, "+
		"or resume it with --accept recorded to go on without the member", of, member, t, member)
	run.Park(err)
	run.LeaveIfResting()
	return misuse(ErrBadState, err)
}

// stepResultOf is resultOf for a call or a delegate. Its type may be narrower than that of the callee, so only a
// checked run looks for a renamed field.
func stepResultOf[T any](ctx context.Context, app *App, o *engine.Outcome) (out T, err error) {
	if out, is := placeholderFor[T](ctx, runOf(ctx), o); is {
		return out, nil
	}
	if run := runOf(ctx); run != nil && run.Checked() && Replaying(ctx) {
		if err := parkIfLossy[T](run, app, "a call or a delegate", o.Value, true); err != nil {
			return out, err
		}
	}
	return resultOf[T](app, o)
}
