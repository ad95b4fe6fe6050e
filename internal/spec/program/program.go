package program

import (
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/spec"
)

// Program is a small program with its clients.
type Program struct {
	Name  string
	About string // one line
	// Failures is the number of failures with which it is explored; tests use one less.
	Failures int
	Clients  []Client
	Limits   []spec.Limit
	Methods  map[string]Method // by name; a name means the same method on every actor

	// Events that may happen besides the rules of running code.
	Cancels     bool   // the rule cancel
	Preempts    bool   // the rule preempt
	MaxAttempts int    // a request that has begun this many times is parked; 0: never
	Deadlocks   bool   // check for deadlocks at every step, not only while no code runs
	Operator    []Act  // possible actions of an operator, each at most once, at any time
	Refuted     string // description of the mistake, if the program must be refuted

	Replies  []spec.Value     // the possible answers to each question; "expired" is an error
	MayReply func(Final) bool // whether answers can come in a state; nil: always
	Detects  spec.Mutants     // the mutants for which the program was written

	// Check returns a description of what is wrong with a final state, or "".
	Check func(Final) string
}

// Client makes calls from outside, each after the answer to the previous one.
type Client struct {
	Name  string
	Calls []Request
}

// Request is a call of a client, or a tell, for which the client does not wait.
type Request struct {
	Actor  spec.Actor
	Method string
	Arg    spec.Value
	Tell   bool
	Key    spec.ID // an idempotency key, whose earlier run is forgotten
}

// Act is a possible action of an operator: a rule and an invocation. For overrule,
// answer and force the outcome is "operator".
type Act struct {
	Rule spec.Rule
	ID   spec.ID
}

// Method is the code of a method.
type Method []Instr

// View holds the values that an instruction can use.
type View struct {
	P     spec.Value // the state of its actor: its own write, or else the recorded value
	Point spec.Point
	N     int // the number of the attempt
	// Marked is true if a cancel holds for the invocation.
	Marked bool
	// Stubborn is the mutant StopAllowsRetry.
	Stubborn bool
	// Named returns the id of the step's action (kind "!"), question ("?") or call made once ("")
	// with a name, and Outcome its kept outcome, or nil.
	Named   func(kind, name spec.ID) spec.ID
	Outcome func(spec.ID) *spec.Message
}

// Instr is an instruction.
type Instr struct {
	// Next returns the transitions from here. Messages have Actor, Method and Arg set,
	// and ID for a call made once. Waits is not set: a wait is for the oldest call
	// without a response.
	Next func(View) []spec.Event
	// Got returns the point at which the code continues when its wait has returned a
	// value.
	Got func(spec.Point, spec.Value) spec.Point
	// Deadline is true if its wait may also end without a response.
	Deadline bool
}

// At returns the instruction at a point of a method.
func (p *Program) At(method string, at spec.Point) Instr {
	m := p.Methods[method]
	if at.PC >= len(m) {
		return end(none)
	}
	return m[at.PC]
}

// Final is a state after which no rule except failure is possible.
type Final struct {
	Program *Program
	World   *spec.World
}

// State returns the recorded state of an actor.
func (f Final) State(a spec.Actor) spec.Value { return f.World.State.S[spec.Field{Actor: a}] }

// Answers returns the outcomes of the clients' calls that were ended by their code, in
// the order of the clients.
func (f Final) Answers() []spec.Value {
	var all []spec.Value
	for _, c := range f.Program.Clients {
		for at, r := range c.Calls {
			if e, ok := f.World.History.Ended[c.ID(at)]; ok && e.How == spec.ByOutcome && !r.Tell {
				all = append(all, e.Value)
			}
		}
	}
	return all
}

// ID returns the id of a client's call.
func (c *Client) ID(call int) spec.ID {
	return spec.ID(c.Name + string(rune('1'+call)))
}

// Send returns the event by which a client makes its call.
func (c *Client) Send(call int) spec.Event {
	r := c.Calls[call]
	m := spec.Message{ID: c.ID(call), Kind: spec.Call, Return: spec.ID("client " + c.Name), Actor: r.Actor, Method: r.Method, Arg: r.Arg}
	m.Label, m.Key = spec.Value(c.Name), r.Key
	if r.Tell {
		m.Kind, m.Return = spec.Tell, ""
	}
	return spec.Event{Rule: spec.RuleSend, Msg: m}
}

// Find returns the program with a name; "random-7" is Random(7).
func Find(name string) (*Program, bool) {
	if number, ok := strings.CutPrefix(name, "random-"); ok {
		seed, err := strconv.ParseUint(number, 10, 64)
		return Random(seed), err == nil
	}
	all := All()
	at := slices.IndexFunc(all, func(p *Program) bool { return p.Name == name })
	if at < 0 {
		return nil, false
	}
	return all[at], true
}

// Names returns the names of all programs.
func Names() string {
	var names []string
	for _, p := range All() {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}
