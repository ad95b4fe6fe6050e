package walk

import (
	"testing"

	"github.com/pawl-go/pawl/internal/spec/journal"
)

// TestJournal: every path of the second machine, without the records that a crash has
// lost, is a path of the first, and all properties hold.
func TestJournal(t *testing.T) {
	if testing.Short() {
		t.Skip("an exhaustive search")
	}
	for _, c := range Journaled(Config{MaxStates: 300_000}) {
		if n := c.Program.Name; (n == "main-task" || n == "tells") && len(c.Journal.Outside) == 0 {
			continue // takes a minute: "make spec" runs them
		}
		name := c.Program.Name
		if len(c.Journal.Outside) > 0 {
			name += " with " + string(c.Journal.Outside[0]) + " outside"
		}
		if len(c.Journal.ActionsOnly) > 0 {
			name += " early"
		}
		t.Run(name, func(t *testing.T) {
			r := Walk(c)
			t.Logf("%d states, %s paths, %.1f s", r.States, r.Paths, r.Seconds)
			if r.Verdict != Holds {
				t.Fatalf("%s: %s\n%s", r.Verdict, r.Detail, Format(r.Timeline))
			}
		})
	}
}

// TestJournalMutants: the walk detects events that do not wait for their commit.
func TestJournalMutants(t *testing.T) {
	if testing.Short() {
		t.Skip("an exhaustive search")
	}
	for _, m := range journal.AllMutants() {
		t.Run(m.String(), func(t *testing.T) {
			r := RefuteJournal(m, Config{MaxStates: 300_000})
			if r.Verdict != Refuted || r.Mutant != m.String() || len(r.Timeline) == 0 {
				t.Fatalf("%s (%s), %d states: %s", r.Verdict, r.Mutant, r.States, r.Detail)
			}
			t.Logf("%s\n%s", r.Detail, Format(r.Timeline))
		})
	}
}
