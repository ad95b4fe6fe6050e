package engine

import (
	"encoding/json"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Up to format 47 a failure had neither flags nor a reason: each fact was a sentence. This file is the only one that reads those
// sentences. They are copies on purpose, so that today's messages can change.

// oldFlags has the message of the cause that stood for each flag.
var oldFlags = map[string]Flags{
	"an error that the program has not declared":         FlagUndeclared,
	"an action that happens at most once is unconfirmed": FlagUnconfirmed,
	"an error that is neither registered nor final":      FlagPlain,
	"the release that fits the run has a bug":            FlagFitsWithBug,
	"the replay has come to its frontier":                FlagAtFrontier,
	"the code has stopped waiting for the action":        FlagAbandoned,
	"the attempts are used up":                           FlagSpent,
	"the code has stopped before any cancel":             FlagBeforeCancel,
	"another release may try the firing":                 FlagFixable,
	"the result of an action is not recorded":            FlagUnrecorded,
	"the answer may be about another result":             FlagOldAnswer,
}

func equals(message, text string) bool { return message == text }

// oldReasons has the kind, the code and the message by which each reason was recognized.
var oldReasons = []struct {
	reason  Reason
	kind    FailureKind
	code    Code
	matches func(message, text string) bool
	text    string
}{
	{ReasonNondeterministic, FailurePawl, ErrBadState, strings.HasPrefix, "nondeterministic replay: "},
	{ReasonFailedInReplay, FailurePawl, ErrBadState, strings.HasPrefix, "the replay failed before "},
	{ReasonActionGivenUp, FailureApp, "", strings.HasPrefix, "give up the action "},
	{ReasonNotHappened, FailureApp, "", equals, "an operator has found that the action has not happened"},
	{ReasonSkipped, FailurePawl, ErrCanceled, equals, "skipped by an operator"},
	{ReasonBehindBackfill, FailurePawl, ErrCanceled, strings.HasSuffix, " behind a backfill or a redo"},
	{ReasonWorkerLost, FailurePawl, "", equals, "its worker failed"},
	{ReasonWorkerLost, FailurePawl, "", equals, "its component has failed"},
	{ReasonErased, FailurePawl, ErrNotFound, equals, "the invocation has ended, and was erased with its actor"},
	{ReasonUndone, FailurePawl, ErrCanceled, equals, "it was undone"},
	{ReasonClosed, FailurePawl, ErrExpired, equals, "the workflow has closed the question"},
	{ReasonKeyInDoubt, FailureApp, "", equals, "the key of the step in doubt"},
	{ReasonReleasedKeys, FailurePawl, ErrOutcomeUnknown, equals, "an action of the call may have happened"},
	{ReasonThrown, FailureApp, "", equals, "the exception as it was thrown"},
	{ReasonLastThrown, FailureApp, "", equals, "the exception of the last try as it was thrown"},
	{ReasonReturnedErrors, FailureApp, "", equals, "the errors as they were returned"},
}

// ConvertOld gives flags and a reason to a decoded failure that was stored without them. Its decoder calls it for each cause first.
func (f *Failure) ConvertOld() {
	for _, old := range oldReasons {
		if f.Kind == old.kind && f.Code == string(old.code) && old.matches(f.Message, old.text) {
			f.Reason = old.reason
		}
	}
	isStandIn := f.Reason == ReasonErased || f.Reason == ReasonUndone || f.Reason == ReasonClosed
	if isStandIn && f.Invocation != "" { // a cancel with such a text as its reason names its invocation
		f.Reason = 0
	}
	var causes []*Failure
	for i, c := range f.Causes {
		flag := c.oldFlag()
		f.Flags |= flag
		// In Go, the text of an error of Pawl includes its first cause, and a workflow may have passed that text to a step.
		if flag == 0 || flag == FlagMayNeedResume || i == 0 && f.Kind == FailurePawl {
			causes = append(causes, c)
		}
	}
	f.Causes = causes
}

// oldFlag returns the flag for which a cause stands, or 0. An error of the application with such a text was stored with the detail null.
func (f *Failure) oldFlag() Flags {
	if f != nil && f.Is(wording.CodeHint) && strings.HasSuffix(f.Message, "this run may still need a resume.") {
		return FlagMayNeedResume
	}
	if f == nil || f.Code != "" || len(f.Detail) > 0 {
		return 0
	}
	return oldFlags[f.Message]
}

// UnmarshalJSON reads a failure in a saved run or in the answers of a join. The JSON of an old failure has no flags.
func (f *Failure) UnmarshalJSON(text []byte) error {
	type fields Failure
	stored := struct {
		*fields
		Flags *Flags
	}{fields: (*fields)(f)}
	if err := json.Unmarshal(text, &stored); err != nil {
		return err
	}
	if stored.Flags == nil {
		f.ConvertOld()
	} else {
		f.Flags = *stored.Flags
	}
	return nil
}
