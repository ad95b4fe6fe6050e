package rewind

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A scenario in testdata is a paragraph: comments, the act, and a line for each step of the record with its fate.
//
//	redo from ship
//	charge: stands undo -> stays
//	ship: doubt -> same key
//
// The act is a key of reasons. The facts of a step are the keys of facts, and each "/" begins those of a step below it. A fate that ends
// with "?" is a question.

var reasons = map[string]Reason{
	"retry": Retry, "go on": CleanedUp, "renew the child": Renewal, "repeat the call": Repetition, "redo": Redo,
}

var facts = map[string]func(*Entry){
	"stands":   func(e *Entry) { e.State = Stands },
	"doubt":    func(e *Entry) { e.State = InDoubt },
	"undone":   func(e *Entry) { e.State = Undone },
	"answered": func(e *Entry) { e.State = Answered },
	"failed":   func(e *Entry) { e.Failed = true },
	"waited":   func(e *Entry) { e.Waited = true },
	"added":    func(e *Entry) { e.Order += 100 },
	"undo":     func(e *Entry) { e.HasUndo = true },
	"clean-up": func(e *Entry) { e.CleanUp = true },
	"unwound":  func(e *Entry) { e.Unwound = true },
	"child":    func(e *Entry) { e.Delegate = true },
	"beside":   func(e *Entry) { e.Beside = true },

	"ReadStep":   func(e *Entry) { e.Declared = Read },
	"RepeatStep": func(e *Entry) { e.Declared = Repeat },
	"KeepStep":   func(e *Entry) { e.Declared = Keep },
	"--repeat":   func(e *Entry) { e.Chosen = Repeat },
	"--keep":     func(e *Entry) { e.Chosen = Keep },
}

var fates = map[Fate]string{Stay: "stays", NewKey: "new key", SameKey: "same key", Undo: "undo"}

func entryOf(t *testing.T, text string) (e Entry) {
	parts := strings.Split(text, "/")
	for word := range strings.FieldsSeq(parts[0]) {
		if facts[word] == nil {
			t.Fatalf("%q is no fact", word)
		}
		facts[word](&e)
	}
	for _, below := range parts[1:] {
		e.Below = append(e.Below, entryOf(t, below))
	}
	return e
}

func play(t *testing.T, scenario string) {
	lines := slices.DeleteFunc(strings.Split(scenario, "\n"), func(line string) bool { return strings.HasPrefix(line, "#") })
	act, from, _ := strings.Cut(lines[0], " from ")
	reason, isKnown := reasons[act]
	if !isKnown {
		t.Fatalf("%q is no act", act)
	}
	why := Cause{Reason: reason}
	var entries []Entry
	var want []string
	for i, line := range lines[1:] {
		name, rest, _ := strings.Cut(line, ": ")
		text, fate, _ := strings.Cut(rest, " -> ")
		e := entryOf(t, text)
		e.Name, _, _ = strings.Cut(name, "#")
		if e.Order += i; name == from {
			why.From = i
		}
		entries, want = append(entries, e), append(want, fate)
	}
	for i, s := range Rewind(entries, why).Steps {
		if got := fates[s.Fate] + map[bool]string{true: "?"}[s.Unknown]; got != want[i] {
			t.Errorf("%q has the fate %q in\n%s", lines[i+1], got, scenario)
		}
	}
}

func TestScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("no scenarios:", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for scenario := range strings.SplitSeq(strings.TrimSpace(strings.ReplaceAll(string(text), "\r", "")), "\n\n") {
				play(t, scenario)
			}
		})
	}
}
