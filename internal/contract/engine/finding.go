package engine

import (
	"fmt"
	"time"
)

// Finding is the result of one check of a system on which an engine runs, as pawl doctor shows it.
type Finding struct {
	Check string // its subject, such as "retention"
	Level Level
	Says  string // the facts and, unless Level is Fine, the remedy
}

// Level is the severity of a Finding.
type Level uint8

// The levels.
const (
	Fine    Level = iota
	Warning       // the engine opens, and an operator should act
	Unsafe        // the system could lose data, so the engine does not open
)

// Found returns a Finding with a formatted text.
func Found(check string, l Level, format string, args ...any) Finding {
	return Finding{Check: check, Level: l, Says: fmt.Sprintf(format, args...)}
}

// CompareClock compares the clock of this machine with the time that a system has just reported.
func CompareClock(system string, here, there time.Time) Finding {
	apart := here.Sub(there).Abs().Round(time.Millisecond)
	if apart > 2*time.Second {
		return Found("clocks", Warning, "the clocks of this machine and %s are %v apart: reminders and retention follow the clock of the "+
			"leader; run NTP on all hosts", system, apart.Round(time.Second))
	}
	return Found("clocks", Fine, "the clocks of this machine and %s are %v apart", system, apart)
}
