package ordinary

import (
	"iter"
	"time"
)

// Verb says what a step does. Every player has code for each verb.
type Verb string

// A verb that "decides" pays the debt "DEBT=DECISION" afterwards. So a replay that decides otherwise shows in the ledger.
const (
	Charge    Verb = "charge"    // pays in an action that takes Millis
	Retry     Verb = "retry"     // the same, but the first answer is lost, and the next attempt comes after Millis
	Fallback  Verb = "fallback"  // catches the refusal of the first card, and pays by the second
	Timeout   Verb = "timeout"   // pays Items[0] in an action with a time-out of Millis, and decides whether it was late
	Tell      Verb = "tell"      // tells the desk Name to pay
	Call      Verb = "call"      // calls that desk
	Impatient Verb = "impatient" // calls for Items[0], stops waiting after Millis, and decides whether it was late
	Sleep     Verb = "sleep"     // sleeps for Millis
	Receive   Verb = "receive"   // waits for an offer, for Millis unless that is 0, and decides by the answer
	Ask       Verb = "ask"       // mails the id of a question, and decides by the answer
	Bids      Verb = "bids"      // receives three offers, and decides how many came before a timer of Millis
	Delegate  Verb = "delegate"  // delegates Items[0] to a child workflow and Items[1] to a desk, and waits for both
	First     Verb = "first"     // delegates the Items to child workflows, and decides by the first; the loser is undone
	Stamp     Verb = "stamp"     // decides by the recorded clock, a random number and a UUID; only in ordered programs
	Patched   Verb = "patched"   // pays if the patch named Debt applies; only in ordered programs
	Poll      Verb = "poll"      // starts a run of the workflow poll by an offer: see PollDecision; only in ordered programs
	Fail      Verb = "fail"      // ends the run with a refusal

	Renew    Verb = "renew"    // a child receives from a grandchild, which pays and fails once; the child's retry renews the grandchild
	Arrivals Verb = "arrivals" // awaits the child of each of the Items in a branch, beside a sleep, and decides by the first result
	Final    Verb = "final"    // drops the undos, and pays in a scope for clean-up
	Rent     Verb = "rent"     // runs Branches[0], and however that ends, Branches[1] in a scope for clean-up

	All     Verb = "all"     // runs the Branches side by side
	Pool    Verb = "pool"    // the same, two at a time
	Collect Verb = "collect" // the Branches fill a list, and a loop decides by each entry for one of the Items, and sleeps
	Race    Verb = "race"    // decides by the first of the Branches, while the others continue
	Decline Verb = "decline" // a refusal after Millis cancels the Branches, if the language can; decides by their progress
)

// PollDecision is the decision with which the workflow poll pays: the events that it has received, in order.
//
// It receives the letter "a" that has started it, and offers itself the letters "b" and "c". A question for a vote loses against a
// timer, gets the answer "x", and is closed. The next one gets "y", and is left open at a tail call. The second step receives two
// votes and a letter. It leaves "c", which must be reported once. A veto loses too, and is then received with a time limit.
const PollDecision = "axyb"

// Step is a statement of a program. A loop is unrolled: its rounds have the same names and different debts.
type Step struct {
	Verb     Verb     `json:"verb"`
	Name     string   `json:"name"` // for Pawl; steps may share it
	Debt     string   `json:"debt"` // for the judge: the name of the run, a dot, and a number that no other step has
	Millis   int64    `json:"millis"`
	Undo     bool     `json:"undo"` // whether a run that fails must refund the debt
	Items    []Step   `json:"items"`
	Branches [][]Step `json:"branches"`

	optional bool // a patch in a changed program, whose place a run may have passed
}

// Program is the code of one run, and what the outside world does to that run.
type Program struct {
	Name string
	// Ordered says that the actions take inputs, and that Pawl starts the branches in Go. Such a program runs as the workflow "checked".
	Ordered bool
	Steps   []Step
	Offers  []Offer // in the order in which they are made
	// Ending is the status with which the run must end: done, failed or canceled.
	Ending string
	// CancelAfter is the debt after whose payment the run is canceled, if any.
	CancelAfter string
	// Changed says that the run may have begun with other steps, so that it may park.
	Changed bool
}

// Offer is an event for a run.
type Offer struct {
	Name, Value string
	Key         string
	After       time.Duration // the earliest time, from the start of the runs
}

// Walk yields the steps with their items and branches. The second value is true for a step that every run must
// complete to get past these steps, and false for one that the code may abandon.
func Walk(steps []Step) iter.Seq2[*Step, bool] {
	return func(yield func(*Step, bool) bool) { walk(steps, true, yield) }
}

func walk(steps []Step, certain bool, yield func(*Step, bool) bool) bool {
	for i := range steps {
		s := &steps[i]
		if !yield(s, certain) || !walk(s.Items, certain && (s.Verb == Delegate || s.Verb == Arrivals || s.Verb == Collect), yield) {
			return false
		}
		for _, branch := range s.Branches {
			if !walk(branch, certain && s.Verb != Decline, yield) {
				return false
			}
		}
	}
	return true
}

// Owed returns the debts that a run must pay to get past the steps.
func Owed(steps []Step) (debts []string) {
	for s, certain := range Walk(steps) {
		switch s.Verb {
		case Sleep, Fail, Delegate, All, Pool, Collect, Rent:
		default:
			if certain && !s.optional {
				debts = append(debts, s.Debt)
			}
		}
	}
	return debts
}
