package methods

// actor names one of the few actors.
type actor int8

const (
	nobody actor = iota
	alice
	bob
	shop
	gateway // its type has no durable fields
	actors
)

var actorNames = [actors]string{alice: "alice", bob: "bob", shop: "shop", gateway: "gateway"}

// The amounts. No wallet can pay twice, and two payments of any size are more than one of full.
const (
	full    = 3 // the balance of each wallet, and the first price
	reduced = 2 // the later price
)

// Program is what [Explore] runs.
type Program struct {
	requests [requests]*method // the second one may be nil
	// budget says how often each kind of bad luck may strike. A kind that is left out never does.
	budget budget
	// neverStops is true if a held method is a violation.
	neverStops bool
}

type budget struct {
	crashes  int8
	cancels  int8
	refusals int8 // of an action
	silences int8 // an action spends its attempts without an answer
	flukes   int8 // of the ops slip and hiccup
}

// method is code on one actor. It has one variable, x, which begins as the argument and is the result. It returns each error that it gets.
type method struct {
	on   actor
	name string
	code []op
}

func (m *method) String() string { return actorNames[m.on] + "." + m.name }

// op is a statement of a method.
type op struct {
	kind   opKind
	amount int8    // 0 stands for x
	to     *method // of a call or a tail call

	setsX      bool // the result of the call goes into x
	isNamed    bool // by the option Once
	hasUndo    bool
	hidesInput bool // the action is a closure
	onError    reaction
}

type opKind int8

const (
	// These touch only the instance.
	need   opKind = iota // returns a declared error if the balance is below the amount
	while                // returns a value in that case
	debit                // takes the amount from the balance
	credit               // adds it
	count                // counts a login
	refuse               // returns a declared error
	poll                 // asks for a retry if x is 0

	// These are not the same in each attempt.
	quote   // x is the price
	status  // x is 1 once a job is ready
	guess   // x is either amount
	shuffle // the next two ops run in either order
	waver   // may return a value
	slip    // may panic
	hiccup  // may ask for a retry

	// These are actions.
	wire   // the bank pays the amount, once for each key
	mail   // moves no money, and is not marked
	screen // is marked ReadStep

	call
	tail
)

var actionNames = map[opKind]string{wire: "wire", mail: "mail", screen: "screen"}

// reaction is what the code does with the error of a step.
type reaction int8

const (
	returnsIt       reaction = iota
	retries                  // it asks for a retry
	stopsWithAValue          // it answers a cancel with a value
)
