// Package findings reads and writes the CSV file in which an operator enters the provider's answer for each idempotency key.
//
// [Form] lists the keys, and [Read] takes the filled-in file as spreadsheets save it: in UTF-8 or UTF-16, with commas, semicolons or
// tabs, with a title, blank rows and further columns. Read never guesses at a cell that a spreadsheet may have changed, and names its line.
package findings

import (
	"encoding/csv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// Row is the finding on one key.
type Row struct {
	Line       int
	Key        string
	Seen       string          // engine.Doubt.Seen, or ""
	Invocation string          // may be ""
	Outcome    *engine.Outcome // as in engine.Settlement
}

// Question is an action whose key the operator has to look up.
type Question struct {
	Invocation string `json:"invocation,omitempty"`
	Of         string `json:"of,omitempty"` // the name of that invocation for people
	engine.Doubt
}

// Form returns a file with a row for each question, and with empty cells for its finding.
func Form(questions []Question) string {
	var text strings.Builder
	text.WriteString("\ufeff") // else Excel does not assume UTF-8
	rows := [][]string{{"key", "finding", "value", "code", "message", "of", "step", "since", "seen", "invocation"}}
	for i := range questions {
		q, since := &questions[i], ""
		if !q.Since.IsZero() {
			since = q.Since.UTC().Format(time.RFC3339)
		}
		rows = append(rows, []string{q.Key, "", "", "", "", nameCell(q.Of), nameCell(q.Step), since, human.CSVText(q.Seen), q.Invocation})
	}
	w := csv.NewWriter(&text)
	w.UseCRLF = true
	_ = w.WriteAll(rows) // a builder has no errors
	return text.String()
}

// nameCell returns the cell for a name that is only shown. A spreadsheet may split a row at a semicolon, and so shift the columns that are read.
func nameCell(name string) string {
	return human.CSVText(strings.ReplaceAll(human.Visible(name, ""), ";", ","))
}
