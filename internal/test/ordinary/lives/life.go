package lives

import (
	"fmt"
	"iter"
	"slices"
	"strings"
)

// Releases is the number of releases under which a run lives. The run begins under the first one. Under each further one
// it gets an event with the name Gate, so it cannot end before the last one.
const Releases = 4

// Tour is the number of releases of a life of the kind edits. The further ones deploy its other builds again, so that one of them
// fits a run that is still parked.
const Tour = Releases + builds - 1

// Renamed begins the name of a step that declares its former name, which is the rest.
const Renamed = "now "

// Price is the sum in the event of a step Deposit, and in the result of a step Quote.
const Price = 5

// The names of the events for which runs wait.
const (
	Gate = "gate"
	Hold = "hold" // comes under the last release

	Deposited = "deposit" // comes under the first release, with the fields cents and note
)

// Passed is the reply of a step Gather.
const Passed = "passed"

// Verb says what a step does. Every player has code for each verb.
type Verb string

// The verbs. Patches have three, since two places in the code must differ in their call stacks.
const (
	Act       Verb = "act"      // sends the Order to the world, in an action
	Wait      Verb = "wait"     // receives an event
	Gather    Verb = "gather"   // receives a batch of one event, and replies with Passed
	Note      Verb = "note"     // offers Order.What to the life's digest, whose next run it may start; the digest mails each note
	Withdraw  Verb = "withdraw" // cancels the claim Order.What, and lets the cancel wait for its run
	Claim     Verb = "claim"    // starts that claim, whose code sends the deed GiveUp
	Send      Verb = "send"     // starts the parcel Order.What, which is kept for a second, and returns its id
	Collect   Verb = "collect"  // waits for that result, and fails the run unless it is Order.What
	Approve   Verb = "approve"  // asks a person, with the Order as the subject
	Child     Verb = "child"    // delegates to the run Order.What, whose code is Blocks[0]
	Checkout  Verb = "checkout" // calls a method that debits a wallet with Once, and then sends the deed Boot
	All       Verb = "all"      // runs the Blocks side by side
	Guard     Verb = "guard"    // runs Blocks[0], and however that ends, Blocks[1] in a scope for clean-up
	Retrying  Verb = "retrying" // runs Blocks[0], and asks for a retry in an hour if that is refused
	Bug       Verb = "bug"      // panics or throws; a handler runs Blocks[0] and passes the error on
	DropUndos Verb = "drop"     // drops the undos
	Either    Verb = "either"   // runs Blocks[0] if the patch Name applies, and else Blocks[1]
	If        Verb = "if"       // runs Blocks[0] if the patch applies
	Unless    Verb = "unless"   // runs Blocks[0] unless the patch applies
	Reject    Verb = "reject"   // fails the run, as a validation of its input does
)

// The verbs of Setting.Typed. The types of their values have the Form of the step.
const (
	Deposit Verb = "deposit" // receives the event Deposited, whose sum is that of the deed Transfer for Order.What
	Quote   Verb = "quote"   // is an action whose result has such a sum
	Sell    Verb = "sell"    // is a payment whose undo function refunds the sum in its input; an added field is a discount
)

// The verbs that only golden lives have.
const (
	Insist Verb = "insist" // is Act, and its next attempt comes after decades
	Sleep  Verb = "sleep"  // sleeps for decades
	Queue  Verb = "queue"  // is Child for the workflow booth, which has one place
)

// Form says how a release has changed a type, or is empty.
type Form string

// The forms of a type with a sum.
const (
	FieldRenamed Form = "renamed"
	FieldAdded   Form = "added"
	FieldDropped Form = "dropped"
)

// Undo is the form of a step's undo, or empty. Each form sends the deed TakeBack.
type Undo string

// The forms of undos.
const (
	UndoMethod   Undo = "undo"
	UndoFunction Undo = "function"
	Finally      Undo = "finally" // a function that a success sends too
)

// Step is a statement of a program. A loop is unrolled: its rounds have the same names and different orders.
type Step struct {
	Verb  Verb   `json:"verb"`
	Name  string `json:"name"`
	Order Order  `json:"order"`
	// Reads says that the action has a result, and that the run fails unless the result is Order.What.
	Reads bool `json:"reads"`
	// Paged says that the action first sends as many deeds Page as Order.Sum says, and commits its progress after each.
	Paged bool `json:"paged"`
	// Currency says that the action's input has a newer type, with a further field that is empty.
	Currency bool `json:"currency"`
	// Booked says that the run enters Order.What in its books, which are its result.
	Booked bool `json:"booked"`
	Undo   Undo `json:"undo"`
	// Declared is "read", "repeat" or "keep" if the code says how a run goes back over the step.
	Declared string   `json:"declared"`
	Blocks   [][]Step `json:"blocks"`
	Form     Form     `json:"form,omitempty"`
}

// Code is a workflow's function as a list of legs. Each leg but the last ends with a tail call to the next one.
type Code [][]Step

// Find returns the first step of the code, or of a child, for which f is true.
func (c Code) Find(f func(Step) bool) (Step, bool) {
	for s := range walk(c, func(Step) bool { return true }) {
		if f(s) {
			return s, true
		}
	}
	return Step{}, false
}

// Setting is what the generator must know of the deployments and the player.
type Setting struct {
	RollsBack bool   // the third release has the code of the first one
	Typed     []Verb // those of Deposit, Quote and Sell that the player has
}

// Life is the code of one run in each release, and the acts of its operator.
type Life struct {
	Name  string // also the id of the run
	Kinds []string
	Style Style
	Setting
	Code []Code // by release; see CodeOf
	// Owed lists the debts and servers that every release owes. A release may add others to the run's books.
	Owed []string

	// Unaided says that no operator resumes the run, since it must continue by itself under each release with the code under which it has last continued.
	Unaided bool
	// Accepts says that the operator resumes the run with --accept new if its replay differs, from the third release on.
	Accepts bool
	// AttendedFrom is the first release under which the operator retries, resumes or redoes the run.
	AttendedFrom int
	// RedoFrom names the step from which the operator redoes the run if it fails.
	RedoFrom string
	// Hasty says that the operator does not answer the questions of the redo's plan, unless Pawl insists.
	Hasty bool
	// CancelUnder is the release under which the run is canceled, or 0. The cancel comes in place of the gate's event,
	// or with CancelLate when the run has come to rest after that event.
	CancelUnder int
	CancelLate  bool
}

// CodeOf returns the code in a release. A life keeps its last code while others are on their Tour.
func (l *Life) CodeOf(release int) Code { return l.Code[min(release, len(l.Code)-1)] }

// EndsWith reports whether the run may end with a status.
func (l *Life) EndsWith(status string) bool {
	if l.CancelUnder > 0 {
		return status == "canceled"
	}
	return status == "done"
}

// NameOf returns the name of the life to which a debt, a child or the actor of an undo belongs.
func NameOf(id string) string {
	if end := strings.IndexAny(id, ".@"); end >= 0 {
		return id[:end]
	}
	return id
}

// Programs returns the code of one release by the ids of the runs, with that of their children. A release that no longer starts a child
// keeps that child's code, since it may get such a child from the release beside it.
func Programs(lives []*Life, release int) map[string]Code {
	programs := map[string]Code{}
	for _, l := range lives {
		programs[l.Name] = l.CodeOf(release)
		for s := range walk(append(slices.Concat(l.Code...), l.CodeOf(release)...), func(Step) bool { return true }) {
			if s.Verb == Child || s.Verb == Queue {
				programs[s.Order.What] = s.Blocks
			}
		}
	}
	return programs
}

// walk yields the steps of the blocks, and those within each step for which enters is true.
func walk(blocks [][]Step, enters func(Step) bool) iter.Seq[Step] {
	return func(yield func(Step) bool) {
		for _, block := range blocks {
			for _, s := range block {
				if !yield(s) {
					return
				}
				if !enters(s) {
					continue
				}
				for inner := range walk(s.Blocks, enters) {
					if !yield(inner) {
						return
					}
				}
			}
		}
	}
}

// Awaits reports whether the run or a child waits for an event of that name under the last release.
func (l *Life) Awaits(event string) bool {
	_, awaits := l.Code[Releases-1].Find(func(s Step) bool { return (s.Verb == Wait || s.Verb == Deposit) && s.Name == event })
	return awaits
}

// String returns the code as indented text, with a number for each leg.
func (c Code) String() string { return listing(c, "\n  ") }

func listing(blocks [][]Step, indent string) string {
	var text strings.Builder
	for i, block := range blocks {
		for _, s := range block {
			fmt.Fprintf(&text, "%s%d: %s %q", indent, i, s.Verb, s.Name)
			if s.Order.What != "" {
				fmt.Fprintf(&text, " %v reads=%t currency=%t %s %s %s", s.Order, s.Reads, s.Currency, s.Undo, s.Declared, s.Form)
			}
			text.WriteString(listing(s.Blocks, indent+"   "))
		}
	}
	return text.String()
}
