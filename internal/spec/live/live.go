// Package live is a model of a log with previews, and of one reader that follows it. It explores every
// order of their moves, with failures at every point.
//
// An invocation has two steps. Each has an action that shows two pieces of text, and then appends
// one entry. A piece and an entry are the digit of the attempt that has made them. The properties are:
//
//   - Prefix: the reader has a prefix of the committed log, and gets a gap only after a purge.
//   - OneTry: it never shows the text of two attempts.
//   - EntriesFirst: it has the entry of a step before it shows text of the next one.
//   - CatchesUp: when nothing can move, it has the whole log and shows no text.
package live

import (
	"fmt"
	"strings"
)

// Mutant is a deliberate fault.
type Mutant string

// The mutants.
const (
	None          Mutant = ""
	BeforeCommit  Mutant = "the feed shows entries that are not committed"
	KeptAtRetry   Mutant = "a failed try keeps its text"
	KeptAtEnd     Mutant = "an ended step keeps its text"
	ZombieShows   Mutant = "the engine takes text of a fenced component"
	SameNumbers   Mutant = "the next keeper repeats the numbers of previews"
	LogFirst      Mutant = "the feed reads the log before it takes the preview and the mark"
	NoLogID       Mutant = "a cursor lacks the id of its log"
	StaleFeed     Mutant = "a reader that reconnects takes an old view of its new feed"
	SilentPurge   Mutant = "a purge does not move the mark"
	ResetOmitted  Mutant = "the reader is not told that its preview was replaced"
	steps, pieces        = 2, 2
)

// Mutants lists all of them.
var Mutants = []Mutant{BeforeCommit, KeptAtRetry, KeptAtEnd, ZombieShows, SameNumbers, LogFirst, NoLogID, StaleFeed, SilentPurge, ResetOmitted}

type log struct {
	id      int8
	entries string
}

// board is what an engine has in memory: a mark that moves with each write, and the preview.
type board struct {
	mark, number int8
	text         string
}

// view is what a feed knows.
type view struct {
	log
	board
}

// The phases of a feed.
const (
	polls int8 = iota
	reads
	awaitsCommit
)

type state struct {
	failures int8
	purged   bool

	written, committed log
	board              board
	counter            int8 // of marks, numbers and ids

	step, attempt, shown int8 // of the invocation; shown is pieces+1 once the step is recorded
	firstAttempt         int8 // of the second step
	zombie               int8 // the attempt of a fenced worker, which may show one more piece

	phase             int8
	taken, view, past view

	cursor  view // the reader has these entries, and this much of that preview
	entries string
	text    string
	fault   string
}

// Explore visits all states with up to so many failures. It returns their number, and the first violation
// with the moves that lead to it.
func Explore(m Mutant, failures int8) (states int, err error) {
	type origin struct {
		before *state
		move   string
	}
	first := state{failures: failures, step: 1, attempt: 1}
	seen, queue := map[state]origin{first: {}}, []state{first}
	for ; len(queue) > 0; queue = queue[1:] {
		s, quiet := queue[0], true
		s.moves(m, func(move string, failure bool, next state) {
			quiet = quiet && failure
			if _, known := seen[next]; !known {
				seen[next], queue = origin{&s, move}, append(queue, next)
			}
		})
		if broken := s.violation(quiet); broken != "" {
			var path string
			for o := seen[s]; o.before != nil; o = seen[*o.before] {
				path = ", " + o.move + path
			}
			return len(seen), fmt.Errorf("%s is violated after%s", broken, path[1:])
		}
	}
	return len(seen), nil
}

func (s *state) violation(quiet bool) string {
	switch {
	case s.fault != "":
		return s.fault
	case !s.purged && !strings.HasPrefix(s.committed.entries, s.entries):
		return "Prefix"
	case s.text != "" && strings.Trim(s.text, s.text[:1]) != "":
		return "OneTry"
	case s.text != "" && s.firstAttempt > 0 && s.text >= digit(s.firstAttempt) && s.entries == "" && !s.purged:
		return "EntriesFirst"
	case quiet && (s.entries != s.committed.entries || s.text != ""):
		return "CatchesUp"
	}
	return ""
}

func digit(attempt int8) string { return string(rune('0' + attempt)) }
