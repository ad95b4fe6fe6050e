package program

import (
	"testing"
	"time"
)

// A run has the answer of a call from a journal that is far ahead of the one in which it wakes.
func TestRunWakesInAnotherJournal(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: Restore}, {At: 2 * time.Minute, Trouble: Restore}},
		Script{Acts: []Act{{Verb: Once, Script: 1}, {Verb: Sleep, After: longWait}}, End: Value},
		Script{End: Value})
	if r := RunTwins(t, withRuns(p, 0)); r.Err != nil {
		t.Error(r.Err)
	}
}
