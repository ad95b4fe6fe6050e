package engine

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Explain returns a text that explains why an invocation has not ended, or how it has
// ended if not with a value. Engines call it when all other fields of an Info are set:
//
//	attempt 12 at 14:03:22 UTC: connection refused
//	queued behind 2 on Order/17; waits for Order/17.Ship, which is running since 14:03:22 UTC
//	no worker has Order.GiveUp
func (in *Info) Explain(now time.Time) string { return wording.Plain(in.explain(now)) }

func (in *Info) explain(now time.Time) string {
	if in.Stalled != "" {
		return in.Stalled
	}
	if len(in.Waits) > 0 {
		return in.explainWaits(now)
	}
	switch t := in.Tally; {
	case t != nil && t.Total == 1:
		return "waits for an answer"
	case t != nil && t.All:
		return "waits: " + t.String()
	case t != nil:
		return "waits for " + t.String()
	}
	if q := in.Question; q != nil {
		text := fmt.Sprintf("for the event %q", q.Name) // not its id, which permits an answer
		if !q.Expires.IsZero() {
			text += " until " + clock(q.Expires, now)
		}
		return "waits " + text
	}
	switch in.Status {
	case StatusScheduled:
		if in.Request.AwaitsTurn() {
			return "waits for the undos of later steps"
		}
		return "due at " + clock(in.Request.NotBefore, now)
	case StatusDone:
		return ""
	case StatusParked, StatusFailed, StatusCanceled:
		if in.Outcome == nil || in.Outcome.Failure == nil {
			return ""
		}
		return in.Outcome.Failure.Text()
	}
	var reasons []string
	say := func(format string, args ...any) { reasons = append(reasons, fmt.Sprintf(format, args...)) }
	if in.Canceled != "" {
		say("is being canceled: %s", in.Canceled)
	}
	if in.LastError != nil {
		say("%s", in.tries(now))
	}
	switch {
	case in.Paused:
		say("%v is paused", in.Request.Actor)
	case in.Limit != "":
		say("waits for the limit %s", in.Limit)
	case in.Missing != "":
		say("no worker has %s", in.Missing)
	case in.Before >= mostBefore:
		say("queued behind %d or more on %v", mostBefore, in.Request.Actor)
	case in.Before > 0:
		say("queued behind %d on %v", in.Before, in.Request.Actor)
	}
	switch {
	case in.HeldBy != nil:
		say("waits for %s", in.HeldBy)
	case reasons == nil && !in.Began.IsZero():
		say("since %s", clock(in.Began, now))
	}
	if in.Behind != "" {
		say("its own process waits for %s, which is queued behind it. If this method made that call without its own context, it waits for itself", in.Behind)
	}
	return strings.Join(reasons, "; ")
}

// mostWaits bounds the waits of a run that Explain names.
const mostWaits = 4

// explainWaits is Explain for a run that waits.
func (in *Info) explainWaits(now time.Time) string {
	var reasons []string
	if in.LastError != nil {
		reasons = append(reasons, in.tries(now))
	}
	for i := range in.Waits[:min(len(in.Waits), mostWaits)] {
		reasons = append(reasons, in.Waits[i].explain(now))
	}
	if more := len(in.Waits) - mostWaits; more > 0 {
		reasons = append(reasons, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(reasons, "; ")
}

// mostBefore is the maximum of Info.Before.
const mostBefore = 100

// tries describes the last failed attempt, and the one after it.
func (in *Info) tries(now time.Time) string {
	text := in.LastError.Text()
	next := cmp.Or(in.ActionAttempts, in.Attempts) + 1
	switch {
	case in.NextAttempt.After(now):
		return fmt.Sprintf("attempt %d at %s: %s", next, clock(in.NextAttempt, now), text)
	case in.Began.IsZero() || in.Action != "" && in.Limit != "":
		return fmt.Sprintf("attempt %d is due: %s", next, text)
	case in.Action != "":
		return fmt.Sprintf("attempt %d since %s; last error: %s", next, clock(in.NextAttempt, now), text)
	}
	return fmt.Sprintf("attempt %d since %s; last error: %s", in.Attempts, clock(in.Began, now), text)
}

// String returns "Order/17.Ship, which is parked: connection refused".
func (h *Holder) String() string {
	text := fmt.Sprintf("%s, which is %s", wording.Call(h.Actor.Type, h.Actor.ID, h.Method), h.Status)
	switch {
	case h.Why == "":
		return text
	case h.Status == StatusRunning && strings.HasPrefix(h.Why, "since"):
		return text + " " + h.Why
	}
	return text + ": " + h.Why
}

// clock returns the time of day and its zone, with the date if it is not today.
func clock(t, now time.Time) string {
	t = t.Local()
	if y, d := now.Local().Year(), now.Local().YearDay(); t.Year() == y && t.YearDay() == d {
		return t.Format(time.TimeOnly + " MST")
	}
	return t.Format(time.DateTime + " MST")
}

// exception matches the message of an unexpected exception in another language, which begins with
// the name of its class: "ValueError: ...", "java.io.IOException".
var exception = regexp.MustCompile(`^([\w$]+\.)*[A-Z][\w$]*[a-z][\w$]*(:|$)`)

// Text returns the failure in a line for people: its code, if it has one, and its
// message.
func (f *Failure) Text() string {
	message, _, _ := strings.Cut(wording.Unprefixed(f.Message), "\n")
	switch {
	case f.Kind == FailurePanic && !exception.MatchString(message):
		return "panic: " + message
	case f.Code != "":
		return wording.Coded(f.Code, message)
	}
	return message
}
