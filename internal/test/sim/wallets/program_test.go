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

	// Statements that move no money.
	rebuild  verb = "rebuild"   // the method clears the state, and writes it again from its cache
	read     verb = "read"      // a ReadStep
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
	byCall sending = "call"
	byTell sending = "tell"
	byRun  sending = "run" // a workflow calls, and repeats the call after a refusal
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
	for i := range 3 {
		p.Wallets = append(p.Wallets, fmt.Sprint(p.Group, ":w", i))
	}
	for i := range 4 + r.IntN(8) {
		payer := r.IntN(len(p.Wallets) - 1) // it pays a later wallet, so that no calls form a circle
		p.Payments = append(p.Payments, payment{
			Name: fmt.Sprint(p.Group, ":p", i), Payer: p.Wallets[payer], Payee: pick(r, p.Wallets[payer+1:]...), Verbs: randomVerbs(r),
			Sending: pick(r, byCall, byCall, byTell, byRun), Interruption: pick(r, nothing, cancel, operatorCancel, deadline), Delay: r.IntN(60),
		})
		if last := &p.Payments[i]; last.Verbs[0] == loop {
			last.Sending, last.Interruption = byCall, cancel
		}
	}
	return p
}

func randomVerbs(r *rand.Rand) []verb {
	switch r.IntN(12) {
	case 0:
		return []verb{loop}
	case 1:
		return []verb{decline}
	}
	trouble := func() (list []verb) {
		for range r.IntN(3) {
			list = append(list, pick(r, read, lock, callBack, readBack, stall, stall, mail, mail, decline, fail, bug, retry))
		}
		return list
	}
	way := pick(r, wire, wire, undoableWire, callPayee, tellPayee, tailCall, tailCall)
	verbs := slices.Concat(pick(r, []verb{debit}, []verb{debit}, []verb{debit, rebuild}), trouble(), []verb{way}, trouble())
	if way == tailCall {
		verbs = append(verbs, credit)
	}
	return verbs
}
