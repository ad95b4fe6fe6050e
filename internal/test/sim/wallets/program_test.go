package wallets

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

type verb string

const (
	debit verb = "debit"

	// The ways to pay.
	wire         verb = "wire"
	undoableWire verb = "wire with an undo"
	callPayee    verb = "call"
	tellPayee    verb = "tell"
	tailCall     verb = "tail call" // the payee does the rest, and then credits
	credit       verb = "credit"
	shares       verb = "shares"  // three calls of the payee, in another order in each attempt
	passOn       verb = "pass on" // a call of the payee, who makes the next payment

	// Statements that move no money.
	rebuild  verb = "rebuild"   // the method clears the state, and writes it again from its cache
	read     verb = "read"      // a ReadStep
	quote    verb = "quote"     // a read-only call for the fee, which changes with each call
	poll     verb = "poll"      // a call that is retried until the shop is ready
	drift    verb = "drift"     // the fee comes from the machine's clock
	stamp    verb = "stamp"     // the fee comes from pawl.Now and pawl.Random
	lock     verb = "lock"      // a RepeatStep
	callBack verb = "call back" // a shop calls a method of the wallet
	readBack verb = "read back" // a shop calls a read-only method of the wallet
	stall    verb = "stall"     // an action that lasts until the client has had its chance to cancel
	loop     verb = "loop"      // the method books a round, stalls in the third round, and calls itself

	// The ways to fail. Each fails only the first time.
	mail    verb = "mail" // an action that is refused
	decline verb = "decline"
	fail    verb = "fail" // a plain error
	bug     verb = "bug"
	retry   verb = "retry"
)

// sending says how a payment comes to its wallet.
type sending string

const (
	byCall    sending = "call"
	byTell    sending = "tell"
	byPassing sending = "pass on"
	byRun     sending = "run" // a workflow calls, and repeats the call after a refusal
)

// interruption says what ends a stall.
type interruption string

const (
	nothing        interruption = ""
	cancel         interruption = "cancel"
	operatorCancel interruption = "operator's cancel"
	deadline       interruption = "deadline"
)

// payment is the argument of a method. Its name is its entry in the durable fields and in the bank.
type payment struct {
	Name         string
	Payer, Payee string
	Verbs        []verb
	Round        int
	Next         *payment // of passOn

	Sending      sending
	Interruption interruption
	Delay        int // in ticks
}

// program has the wallets and the payments of one group, so that it also runs on shards.
type program struct {
	Group    string
	Wallets  []string
	Payments []payment
	Outage   int // the ticks for which each Activate fails
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func randomProgram(seed uint64) program {
	r := rand.New(rand.NewPCG(seed, 1))
	p := program{Group: fmt.Sprint("g", seed), Outage: pick(r, 0, 0, 30)}
	for i := range 4 {
		p.Wallets = append(p.Wallets, fmt.Sprint(p.Group, ":w", i))
	}
	isCareful := r.IntN(3) == 0
	for i := range 4 + r.IntN(8) {
		x := p.randomPayment(r, fmt.Sprint(p.Group, ":p", i), []string{pick(r, p.Wallets[:3]...)}, isCareful)
		x.Sending, x.Interruption, x.Delay = pick(r, byCall, byCall, byTell, byRun), pick(r, nothing, cancel, operatorCancel, deadline), r.IntN(60)
		switch r.IntN(12) {
		case 0:
			x.Verbs, x.Next, x.Sending, x.Interruption = []verb{loop}, nil, byCall, cancel
		case 1:
			x.Verbs, x.Next = []verb{decline}, nil
		}
		p.Payments = append(p.Payments, x)
	}
	return p
}

// randomPayment returns a payment that debits once and pays once, if it succeeds. A careful payment follows the guide: it does not fail
// after an effect that stands, and it calls only later wallets, so that no calls form a cycle. The last of the payers pays, and the others
// wait for it with unrecorded debits, so none of them may be its payee.
func (p *program) randomPayment(r *rand.Rand, name string, payers []string, isCareful bool) payment {
	payer := payers[len(payers)-1]
	payees := slices.DeleteFunc(slices.Clone(p.Wallets), func(id string) bool { return slices.Contains(payers, id) || isCareful && id < payer })
	x := payment{Name: name, Payer: payer, Payee: pick(r, payees...), Sending: byPassing}
	some := func(choices ...verb) (list []verb) {
		for range r.IntN(3) {
			list = append(list, pick(r, choices...))
		}
		return list
	}
	harmless := []verb{read, lock, callBack, readBack, stall, stall, retry, poll}
	failing := slices.Concat(harmless, []verb{mail, mail, decline, fail, bug})
	way := pick(r, wire, wire, undoableWire, callPayee, callPayee, shares, tellPayee, tailCall, tailCall)
	before, after := some(failing...), some(harmless...)
	if !isCareful || way == undoableWire || way == tellPayee {
		after = some(failing...)
	}
	fee := pick(r, nil, nil, []verb{quote}, []verb{stamp})
	if way == undoableWire && r.IntN(2) == 0 {
		fee = []verb{drift}
	} else if slices.Contains(fee, quote) { // a retry of the code's own reads the fee again
		after = slices.DeleteFunc(after, func(v verb) bool { return v == retry })
	}
	debits := pick(r, []verb{debit}, []verb{debit}, []verb{debit, rebuild})
	switch {
	case way == tailCall:
		x.Verbs = slices.Concat(debits, before, []verb{way, credit}, after)
	case way == wire && r.IntN(3) == 0: // an error of the method's own would say that no debit is due
		x.Verbs = slices.Concat(fee, before, []verb{way}, slices.DeleteFunc(after, func(v verb) bool { return v == decline }), debits)
	default:
		x.Verbs = slices.Concat(fee, debits, before, []verb{way}, after)
		if !isCareful && way != undoableWire && len(payers) < 3 && r.IntN(3) == 0 {
			x.Verbs, x.Next = append(x.Verbs, passOn), new(p.randomPayment(r, name+"+", append(payers, x.Payee), false))
		}
	}
	return x
}

// all yields the payments, with those that they pass on.
func (p *program) all(yield func(payment) bool) {
	for _, x := range p.Payments {
		for next := &x; next != nil; next = next.Next {
			if !yield(*next) {
				return
			}
		}
	}
}

// mayStop reports whether a payment is careless: it may fail after an effect that stands.
func (p *program) mayStop(x payment) bool {
	i := slices.IndexFunc(x.Verbs, func(v verb) bool { return v == wire || v == callPayee || v == shares || v == tailCall })
	fails := func(v verb) bool { return v == mail || v == decline || v == fail || v == bug }
	hasCycles := slices.ContainsFunc(p.Payments, func(y payment) bool { return y.Next != nil || y.Payee < y.Payer })
	return x.Next != nil || i >= 0 && (hasCycles || slices.ContainsFunc(x.Verbs[i:], fails))
}
