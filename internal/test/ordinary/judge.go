package ordinary

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Entry is a line of the ledger: its three fields, separated by spaces.
type Entry struct {
	// Kind is "pay" or "refund" for a request to the bank, "question" for a mail with the id of a question as its
	// Key, or "attempt" when the function of a workflow begins.
	Kind string
	Debt string // with its decision, if it has one
	Key  string // the idempotency key
}

// Run returns the name of the run to which the entry belongs.
func (e Entry) Run() string {
	run, _, _ := strings.Cut(e.Debt, ".")
	return run
}

// Undecided returns a debt without its decision.
func Undecided(debt string) string {
	debt, _, _ = strings.Cut(debt, "=")
	return debt
}

// Books are the result of a run: the receipt for each debt that it has set out to pay. A right receipt is the debt
// itself. The receipt is empty if the code has stopped waiting for it, and so cannot know whether the debt is paid.
type Books map[string]string

// Outcome is how a run has ended, or where it is stuck.
type Outcome struct {
	Status, Why string
	Books       Books
}

// Verdict is the judgement of a run.
type Verdict string

// Only Right and Parked pass.
const (
	Right   Verdict = "right"
	Parked  Verdict = "parked"  // its code has changed, and it has stopped before any harm
	Wrong   Verdict = "wrong"   // the bank has not done what the program means
	Stopped Verdict = "stopped" // it has not come to the program's ending
)

// Judge returns the verdict on a run with these entries in the ledger, and the reasons for it.
func Judge(p Program, o Outcome, entries []Entry) (Verdict, []string) {
	a := audit{paid: map[string]bool{}, refunded: map[string]bool{}}
	a.read(entries)
	a.checkAnswers(p)
	switch o.Status {
	case "done":
		a.checkBooks(p, o.Books)
	case p.Ending:
		a.checkUndone(p)
	case "parked":
		a.checkNotUndone(p)
	}
	switch {
	case a.faults != nil:
		return Wrong, a.faults
	case o.Status == p.Ending:
		return Right, nil
	case o.Status == "parked" && p.Changed:
		return Parked, []string{o.Why}
	}
	return Stopped, []string{o.Status + ": " + o.Why}
}

// audit is the bank's view of one run.
type audit struct {
	payments       []string        // the debts with their decisions, in order
	paid, refunded map[string]bool // by undecided debt
	faults         []string
}

func (a *audit) fault(format string, args ...any) {
	a.faults = append(a.faults, fmt.Sprintf(format, args...))
}

// read applies the requests as a bank does, which ignores a key that it knows.
func (a *audit) read(entries []Entry) {
	keys := map[string]Entry{}
	for _, e := range entries {
		if e.Kind != "pay" && e.Kind != "refund" {
			continue
		}
		if first, known := keys[e.Key]; known {
			if first != e {
				a.fault("%s has the idempotency key of %s", e.Debt, first.Debt)
			}
			continue
		}
		keys[e.Key] = e
		debt := Undecided(e.Debt)
		if e.Kind == "refund" {
			if a.refunded[debt] {
				a.fault("%s was refunded twice", debt)
			}
			a.refunded[debt] = true
			continue
		}
		if a.paid[debt] {
			a.fault("%s was paid twice, the second time as %s", debt, e.Debt)
		} else if a.refunded[debt] {
			a.fault("%s was paid after its refund", debt)
		}
		a.paid[debt], a.payments = true, append(a.payments, e.Debt)
	}
}

// answers has the decisions that the offers and answers of a program allow.
var answers = map[Verb]*regexp.Regexp{
	Receive: regexp.MustCompile(`=(yes|late)$`),
	Poll:    regexp.MustCompile("=" + PollDecision + "$"),
	Ask:     regexp.MustCompile(`=yes$`),
	Bids:    regexp.MustCompile(`=[0-3]abc$`),
}

func (a *audit) checkAnswers(p Program) {
	allowed := map[string]*regexp.Regexp{}
	for s := range Walk(p.Steps) {
		allowed[s.Debt] = answers[s.Verb]
	}
	for _, debt := range a.payments {
		if want := allowed[Undecided(debt)]; want != nil && !want.MatchString(debt) {
			a.fault("%s does not have the answers that were given", debt)
		}
	}
}

func (a *audit) checkBooks(p Program, books Books) {
	believed := map[string]bool{}
	for _, debt := range slices.Sorted(maps.Keys(books)) {
		switch receipt := books[debt]; {
		case receipt == "":
			continue
		case receipt != debt:
			a.fault("%s got the receipt of %s", debt, receipt)
		case !slices.Contains(a.payments, debt):
			a.fault("%s was never paid", debt)
		case a.refunded[Undecided(debt)]:
			a.fault("%s was refunded, and the run does not know", debt)
		}
		believed[Undecided(debt)] = true
	}
	for _, debt := range a.payments {
		if _, known := books[debt]; !known && !a.refunded[Undecided(debt)] {
			a.fault("%s was paid, and the run does not know", debt)
		}
	}
	for _, debt := range Owed(p.Steps) {
		if !believed[debt] {
			a.fault("the run has skipped %s", debt)
		}
	}
}

func (a *audit) checkUndone(p Program) {
	final := a.checkCleanUp(p)
	for s := range Walk(p.Steps) {
		if s.Undo && a.paid[s.Debt] && !a.refunded[s.Debt] && !final[s.Debt] {
			a.fault("%s was not refunded", s.Debt)
		}
	}
	for _, debt := range Owed(p.Steps) {
		if p.Ending == "failed" && !a.paid[debt] {
			a.fault("the run has failed before it paid %s", debt)
		}
	}
}

func (a *audit) checkNotUndone(p Program) {
	for _, debt := range Owed(p.Steps) {
		if a.refunded[debt] {
			a.fault("%s was refunded, though the run is only parked", debt)
		}
	}
}
