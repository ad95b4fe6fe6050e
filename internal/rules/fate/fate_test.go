package fate

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

// row has the first two columns of a line of testdata/endings.txt.
type row struct {
	ending    Ending
	policy    Policy
	past      Past
	languages []Language
}

func (r *row) set(t *testing.T, word string) {
	name, text, _ := strings.Cut(word, "=")
	number, _ := strconv.Atoi(text)
	duration, _ := time.ParseDuration(text)
	e, p, past := &r.ending, &r.policy, &r.past
	fields := map[string]any{
		"transaction": &e.Place, "agent": &e.Place, "selected": &e.Selected, "wait": &e.Wait, "retry-after": &e.RetryAfter, "status": &e.Status,
		"sql": &e.SQLState, "rolled-back": &e.RolledBack, "key-unread": &e.KeyUnread,
		"attempts": &p.Attempts, "first": &p.First,
		"doubt": &past.Doubt, "tries": &past.Attempts, "named": &past.Named, "unexpected": &past.Unexpected,
		"model": &e.Place, "for-key": &e.ForKey, "key-closed": &e.KeyClosed, "framework": &e.Framework,
		"patient": &p.Patient, "max": &p.Max, "key-life": &p.KeyLife, "reads": &p.Reads, "repeats": &p.Repeats, "commits-key": &p.Transaction,
		"streak": &past.Streak, "age": &past.KeyAge, "has-progress": &past.HasProgress, "progressed": &past.Progressed, "open-request": &past.OpenRequest,
		"timed-out": &e.TimedOut, "expired": &e.Expired, "expiries": &past.Expired, "long": &p.IsLong, "bug": &e.Bug, "idle": &e.Idle,
		"at-most-once": &p.AtMostOnce, "tool": &p.OfTool, "undo": &p.HasUndo, "timeout": &p.Timeout, "progress-timeout": &p.ProgressTimeout,
		"go": Go, "node": TypeScript, "python": Python, "java": Java,
	}
	switch field := fields[name].(type) {
	case *Place:
		*field = Place(name)
	case *bool:
		*field = true
	case *int:
		*field = number
	case *string:
		*field = text
	case *time.Duration:
		*field = duration
	case **time.Duration:
		*field = &duration
	case Language:
		r.languages = append(r.languages, field)
	default:
		t.Fatalf("the word %q is unknown", word)
	}
}

func (r *row) fate() string {
	switch r.ending.Kind {
	case "cancel":
		return map[bool]string{true: "finish", false: "interrupt"}[Finishes(r.policy)]
	case "limit":
		return DefaultLimit(r.policy, r.past.Counts).String()
	case "next-try":
		return map[bool]string{true: "try", false: "park"}[MayTry(r.policy, r.past)]
	}
	f := Decide(r.ending, r.policy, r.past)
	text := map[Form]string{Itself: "give", Quoted: "give its text", GivenUp: "give up", Unconfirmed: "give as unconfirmed"}[f.Form]
	switch {
	case f.Next == Record && f.KeepsKey && !f.Doubt:
		return "record"
	case f.Next == Park:
		text = "park"
	case f.Next == TryAgain && f.Spread:
		text = fmt.Sprint("again in about ", f.Wait)
	case f.Next == TryAgain:
		text = fmt.Sprint("again in ", f.Wait)
	case f.Undeclared:
		text += ", and park if it escapes"
	}
	if f.OnRelease {
		text += ", or on a release"
	}
	if f.Unreplied && GuardsUndo(r.policy) {
		text += ", and report an undo"
	}
	return text + "; " + map[[2]bool]string{{true, true}: "in doubt", {false, true}: "key and undo stay", {}: "new key, no undo"}[[2]bool{f.Doubt, f.KeepsKey}]
}

func TestEndings(t *testing.T) {
	table, err := os.ReadFile("testdata/endings.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(table)) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		columns := strings.Split(line, "|")
		words := strings.Fields(columns[0] + columns[1])
		r := row{ending: Ending{Kind: Kind(words[0])}}
		for _, word := range words[1:] {
			r.set(t, word)
		}
		if r.languages == nil {
			r.languages = []Language{Go, TypeScript, Python, Java}
		}
		for _, r.policy.Language = range r.languages {
			if got := r.fate(); got != strings.TrimSpace(columns[2]) {
				t.Errorf("%s\nin %s, the fate is: %s", line, r.policy.Language, got)
			}
		}
	}
}

func TestOnlyUnexpectedErrorsCountTowardsTen(t *testing.T) {
	var past Past
	for {
		for _, e := range []Ending{{Kind: Network}, {Kind: Retry, Wait: new(time.Second)}, {Kind: Unknown}} {
			f := Decide(e, Policy{}, past)
			if past.Counts = f.Counts; f.Next != TryAgain {
				if want := (Counts{Attempts: 30, Named: 10, Unexpected: 10, Streak: 1}); f.Counts != want {
					t.Errorf("the tries end at %+v, want %+v", f.Counts, want)
				}
				return
			}
		}
	}
}
