package report

import (
	"cmp"
	"slices"
	"time"
)

// Fault is a condition of the engine or of its storage that needs an operator, although calls may still be served.
type Fault struct {
	Cause  string    `json:"cause"`           // a short name, such as "state_full". No filter takes it
	Error  string    `json:"error"`           // the facts
	Remedy string    `json:"remedy"`          // the consequence, and what to do
	Count  int       `json:"count,omitempty"` // of the affected things, if the fault has such things
	Since  time.Time `json:"since"`
}

// Text returns the facts and the remedy.
func (f *Fault) Text() string { return f.Error + ". " + f.Remedy }

// SortFaults puts the oldest fault first.
func SortFaults(faults []Fault) {
	slices.SortStableFunc(faults, func(a, b Fault) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Cause, b.Cause)) })
}
