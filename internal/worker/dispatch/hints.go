package dispatch

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// This file adds advice to the error that parks an invocation: see wording.CodeHint.

// spelling returns the words of the language in which the attempt's code is written.
func (attempt *Attempt) spelling() *wording.Spelling { return attempt.e.spelling() }

func (e *entry) spelling() *wording.Spelling {
	if e == nil || e.actor == nil {
		return wording.SpellingOf("")
	}
	return wording.SpellingOf(e.actor.typ.Language)
}

// command returns the command line for an operator's verb, such as "resume", on an invocation.
func command(verb string, r *engine.Request) string {
	if r.IsRun() {
		return shell.Command("pawl runs "+verb, "", r.Actor.String())
	}
	return shell.Command("pawl invocations "+verb, "", r.ID.String())
}

// hintForAction returns the hint for an action that has no attempt left.
func (a *Action) hintForAction() engine.Hint {
	return engine.Hint{
		Fixes: []string{"To retry with the same idempotency key: " + command("resume", a.attempt.req)},
		Remedies: []string{
			"If this error proves that the action had no effect, " + a.attempt.spelling().Declare + ". Your code then receives the error, and can handle it.",
			"If you know what happened at the provider, record that outcome instead of retrying:\n" + command("settle", a.attempt.req),
		},
	}
}

// parkingMistake returns the error for an action whose code has misused Pawl. No retry ends such an error, and its own text says what to change.
func (a *Action) parkingMistake(cause *engine.Failure) *engine.Failure {
	message, fixes, _ := strings.Cut(wording.Unprefixed(cause.Message), "\n")
	if !strings.Contains(message, strconv.Quote(a.name)) {
		message = fmt.Sprintf("action %q cannot continue: %s", a.name, cause.Text())
	}
	h := engine.Hint{Remedies: []string{"The action may have taken effect before this error. It runs again with the same idempotency key."}}
	if fixes != "" && cause.Kind == engine.FailurePawl {
		h.Fixes = []string{fixes}
	}
	return h.Put(&engine.Failure{Message: message, Causes: []*engine.Failure{cause}})
}

// withFinalHint gives a hint to each invocation but a parked nested call, whose caller receives a text that must not change: see engine.Parked.
func withFinalHint(r *engine.Request, f *engine.Failure) *engine.Failure {
	if r.Nested() && !f.Holds() {
		return engine.WithoutHint(f)
	}
	if engine.HintOn(f) == "" {
		return engine.Hint{}.Put(f)
	}
	return f
}

// fixInLog returns the likeliest fixes on one line, and the command that shows the rest.
func fixInLog(r *engine.Request, f *engine.Failure) string {
	_, fixes := wording.Explain(engine.HintOn(f), "")
	details := "Details: " + command("show", r)
	if fixes = strings.Join(strings.Fields(fixes), " "); fixes == "" {
		return details
	}
	return strings.TrimSuffix(fixes, ".") + ". " + details
}
