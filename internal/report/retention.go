package report

import (
	"time"
)

// Retention says how far back the ended invocations are kept: the newest in the journal, and the
// others in the history.
type Retention struct {
	Since        time.Time     `json:"since"`
	Invocations  int           `json:"invocations"` // in the history
	Bytes        int64         `json:"bytes"`
	MaxAge       time.Duration `json:"max_age_ns"`
	MaxBytes     int64         `json:"max_bytes"`
	JournalSince time.Time     `json:"journal_since"`
	InJournal    int           `json:"in_journal"`
	Holes        []Hole        `json:"holes,omitempty"` // the oldest first
}

// Hole is a time whose records have left the journal without reaching the history.
type Hole struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}
