package dispatch

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/errmark"
	"github.com/pawl-go/pawl/internal/fate"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/shell"
	"github.com/pawl-go/pawl/internal/wording"
)

// This file adds advice to the error that parks an invocation: see wording.CodeHint.

// spelling returns the words of the language in which the attempt's code is written.
func (attempt *Attempt) spelling() *wording.Spelling {
	if attempt.e == nil || attempt.e.actor == nil {
		return wording.SpellingOf("")
	}
	return wording.SpellingOf(attempt.e.actor.typ.Language)
}

// command returns the command line for an operator's verb, such as "resume", on an invocation.
func command(verb string, r *engine.Request) string {
	if r.IsRun() {
		return shell.Command("pawl runs "+verb, "", r.Actor.String())
	}
	return shell.Command("pawl invocations "+verb, "", r.ID.String())
}

// explain adds the hint for a run, which may be nil, unless f has one.
func (r *Run) explain(f *engine.Failure) *engine.Failure {
	if r == nil || errmark.HintOn(f) != "" {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	to := replay.Reader{Spelling: r.attempt.spelling(), Run: r.attempt.req.Actor.String(), IsCanceled: r.attempt.e.canceled() != nil}
	if strings.HasPrefix(f.Message, wording.Nondeterministic) && f.Is(engine.ErrBadState) {
		return r.hintForDifference(to).Put(f)
	}
	if f.Undeclared() != nil { // the message asks the operator to choose
		return f
	}
	if strings.HasPrefix(f.Message, replay.FailedInReplay) && f.Is(engine.ErrBadState) {
		return errmark.Hint{Fixes: []string{"Change the code so that it reaches that step again."}, Remedies: []string{
			"If the run stays parked after you deploy the fix:\n" + command("resume", r.attempt.req),
			"To skip the run, which ends it and runs its undos:\n" + command("skip", r.attempt.req),
		}}.Put(f)
	}
	if _, differs := f.DiffersAt(); differs {
		return f
	}
	return r.hintForError(f, to).Put(f)
}

func (r *Run) hintForDifference(to replay.Reader) (h errmark.Hint) {
	if r.conflict != nil {
		h = r.conflict.Hint(to)
	} else if r.judged != nil {
		h = r.judged(to)
	}
	if r.replay.Strict { // in edition 1 a renamed step may have run before the difference shows
		h.Summary = wording.ErrorInHint + ". Nothing ran twice."
	}
	return h
}

func (r *Run) hintForError(f *engine.Failure, to replay.Reader) (h errmark.Hint) {
	state := "."
	if !r.replay.HasGoneBack() && !to.IsCanceled {
		state = ". No undo has run."
	}
	declare := "If this error should fail the run, " + to.Declare + "."
	switch {
	case errmark.Unconfirmed.IsOn(f):
		h.Fixes = []string{"Check with the provider, and record the outcome: " + command("settle", r.attempt.req)}
	case f.PassesParked():
		h.Fixes = []string{"To retry the parked call and continue: " + command("resume", r.attempt.req)}
	case errmark.Undeclared.IsOn(f):
		h.Summary = wording.ErrorInHint + state
		h.Fixes = []string{"To retry the step: " + command("resume", r.attempt.req)}
		h.Remedies = []string{declare}
	case errmark.Plain.IsOn(f):
		h.Summary = `the workflow returned an unregistered error: "` + wording.ErrorInHint + `"` + state
		h.Fixes = []string{declare + " If it is a bug, deploy a fix."}
	case f.Kind == engine.FailurePanic && r.attempt.e.actor.typ.Language != fate.Go:
		h.Summary = "the workflow ended with an unexpected exception: " + wording.ErrorInHint + state
		h.Fixes = []string{declare + " If it is a bug, deploy a fix."}
	case isBug(f):
		h.Summary = wording.ErrorInHint + state
	}
	return h
}

// hintForAction returns the hint for an action that has no attempt left.
func (a *Action) hintForAction() errmark.Hint {
	return errmark.Hint{
		Fixes: []string{"To retry with the same idempotency key: " + command("resume", a.attempt.req)},
		Remedies: []string{
			"If this error proves that the action had no effect, " + a.attempt.spelling().Declare + ". Your code then receives the error, and can handle it.",
			"If you know what happened at the provider, record that outcome instead of retrying:\n" + command("settle", a.attempt.req),
		},
	}
}

// parkingMistake returns the error for an action whose code has misused Pawl. No retry ends such an error, and its own text says what to change.
func (a *Action) parkingMistake(cause *engine.Failure) *engine.Failure {
	message, fixes, _ := strings.Cut(engine.Unprefixed(cause.Message), "\n")
	if !strings.Contains(message, strconv.Quote(a.name)) {
		message = fmt.Sprintf("action %q cannot continue: %s", a.name, cause.Text())
	}
	h := errmark.Hint{Remedies: []string{"The action may have taken effect before this error. It runs again with the same idempotency key."}}
	if fixes != "" && cause.Kind == engine.FailurePawl {
		h.Fixes = []string{fixes}
	}
	return h.Put(&engine.Failure{Message: message, Causes: []*engine.Failure{cause}})
}

// withFinalHint gives a hint to each invocation but a nested call, whose caller receives a text that must not change: see engine.Parked.
func withFinalHint(r *engine.Request, f *engine.Failure) *engine.Failure {
	if r.Nested() {
		return errmark.WithoutHint(f)
	}
	if errmark.HintOn(f) == "" {
		return errmark.Hint{}.Put(f)
	}
	return f
}

// fixInLog returns the likeliest fixes on one line, and the command that shows the rest.
func fixInLog(r *engine.Request, f *engine.Failure) string {
	_, fixes := wording.Explain(errmark.HintOn(f), "")
	details := "Details: " + command("show", r)
	if fixes = strings.Join(strings.Fields(fixes), " "); fixes == "" {
		return details
	}
	return strings.TrimSuffix(fixes, ".") + ". " + details
}
