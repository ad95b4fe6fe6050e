package engine

import (
	"regexp"
	"strings"
	"time"
)

// ProblemOf returns the opaque name of the parked invocations that one act repairs. Query.Cause takes such a name like that of CauseOf.
// The runs, undos and calls whose actions have failed with the same error are one outage, whatever their methods are. Requests that
// were passed, and held methods, never share a name with others. F may be nil.
func ProblemOf(r *Request, f *Failure, passed Passed) (name string, isOutage bool) {
	if f.Holds() {
		return causeName("held "+CauseOf(r, f), "", ""), false
	}
	if text := errorOfAction(f); text != "" && !r.IsReport() {
		if !needsMoreThanResume(f) {
			return causeName("outage "+string(passed), urlPath.ReplaceAllString(text, "$1"), r.Actor.ID), true
		}
	} else if r.IsRun() || r.IsReport() {
		return CauseOf(r, f), false
	}
	return causeName(CauseOf(r, f)+" "+string(passed), "", ""), false
}

// urlPath matches the path of a URL, in which the charges and the refunds of one provider differ.
var urlPath = regexp.MustCompile(`(://[^/\s]+|url: )/\S*`)

// errorOfAction returns the error of the last attempt, if f says that an action has run out of attempts; else "". It reads the messages of
// package dispatch, since only the text passes through the callers in all languages.
func errorOfAction(f *Failure) string {
	if f == nil {
		return ""
	}
	text := f.Text()
	found := lastErrorOfAction.FindStringIndex(text)
	if found == nil {
		return ""
	}
	text, _, _ = strings.Cut(text[found[1]:], ". It may still have taken effect")
	text, _, _ = strings.Cut(text, ". Remove the cause and resume")
	return text
}

// lastErrorOfAction matches the words before that error. The first two forms are in the data of release 0.9 and earlier.
var lastErrorOfAction = regexp.MustCompile(`" (?:has failed in try |after try |failed [\w ]+; last error)[^:]*: `)

// needsMoreThanResume reports whether f waits for a release, for a choice or for a settlement.
func needsMoreThanResume(f *Failure) bool {
	key := f.AgingKey()
	return f.AwaitsRelease() || f.Undeclared() != nil || key != nil && !time.Now().Before(key.Until)
}

// hasCause reports whether a name of CauseOf or of ProblemOf selects the invocation.
func (in *Info) hasCause(cause string) bool {
	if in.Status == StatusParked {
		if name, _ := ProblemOf(in.Request, in.LastError, in.Passed); name == cause {
			return true
		}
	}
	return cause == CauseOf(in.Request, in.LastError)
}
