package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// ActionFinding is the outcome of a Settlement on its way to the code. It counts when an attempt has examined it, and has recorded it as the
// result of the action (decision 225). The note SettlementOf has a line for the timeline, and the finding on a second line.
type ActionFinding struct {
	Key     string
	Outcome Outcome
	Made    time.Time
	// Corrects is true if the action has a value from an earlier settlement.
	Corrects bool `json:",omitempty"`
	// Seen and Stopped are those of the Doubt. They hold for a correction too, since no attempt follows a finding.
	Seen    string
	Stopped time.Time
}

// RefusalWithoutClass is the code that settles an action with a refusal for which the program has no code of its own.
const RefusalWithoutClass = "Failure"

// findingJSON is an ActionFinding in its note.
type findingJSON struct {
	ActionFinding
	Apart string `json:",omitempty"` // the value if it is a reference, which the engine must be able to find
}

// Note returns the value of the note.
func (f *ActionFinding) Note(line string) []byte {
	x := findingJSON{ActionFinding: *f}
	if large.Is(f.Outcome.Value) {
		x.Apart, x.Outcome.Value = string(f.Outcome.Value), nil
	}
	encoded, _ := json.Marshal(x) // texts, bytes and times of this era always encode
	return fmt.Appendf(nil, "%s\n%s", line, encoded)
}

// ReadSettlement is the inverse of ActionFinding.Note. The finding is nil if the settlement has counted at once.
func ReadSettlement(note []byte) (line string, f *ActionFinding) {
	i := bytes.LastIndexByte(note, '\n')
	var x findingJSON
	if i < 0 || json.Unmarshal(note[i:], &x) != nil {
		return string(note), nil
	}
	if x.Apart != "" {
		x.Outcome.Value = []byte(x.Apart)
	}
	return string(note[:i]), &x.ActionFinding
}

// AwaitsCode reports whether f, which may be nil, is still to be examined. The result is that of the action, or nil.
func (f *ActionFinding) AwaitsCode(key ID, result *Outcome) bool {
	switch {
	case f == nil || f.Key != key.String():
		return false
	case result == nil:
		return true
	}
	return f.Corrects && result.Failure == nil && !large.Equal(result.Value, f.Outcome.Value)
}

// codeRejectedFinding is the code of a cause whose detail identifies the finding.
const codeRejectedFinding = "rejected_finding"

func (f *ActionFinding) identity() []byte {
	return fmt.Appendf(nil, `"%s %d"`, f.Key, f.Made.UnixNano())
}

// Rejecting returns a copy of the failure that parks an invocation, for which RejectionOf returns the reason.
func (f *Failure) Rejecting(finding *ActionFinding, reason string) *Failure {
	cause := Fail(codeRejectedFinding, reason)
	cause.Detail = finding.identity()
	return f.Because(cause)
}

// RejectionOf returns why the code has rejected a finding, or "". A nil finding stands for any.
func (f *Failure) RejectionOf(finding *ActionFinding) string {
	for _, c := range f.Causes {
		if c.Is(codeRejectedFinding) && (finding == nil || bytes.Equal(c.Detail, finding.identity())) {
			return c.Message
		}
	}
	return ""
}
