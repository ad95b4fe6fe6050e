package program

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/spec"
)

// The programs for parking and operators.

func parked() *Program {
	return &Program{
		Name: "park", About: "a request is parked after two attempts: its caller gets an error, other requests continue, and an operator resumes it", Failures: 3,
		MaxAttempts: 2, Operator: []Act{{spec.RuleResume, "A1"}, {spec.RuleResume, "A1/1"}},
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "b", Method: "other"}),
		Methods: map[string]Method{
			"main":  body(call("b", "task", none), await(intoX), end(X)),
			"task":  body(read(intoX), write(join(X, val("t"))), end(val("ok"))),
			"other": body(read(intoX), write(join(X, val("o"))), end(val("ok"))),
		},
		Check: func(f Final) string {
			n := strings.Count(string(f.State("b")), "o")
			if _, ended := f.World.History.Ended["B1"]; ended && n != 1 || n > 1 {
				return fmt.Sprintf("other has run, but b is %q", f.State("b"))
			}
			return ""
		},
	}
}

func parkedInPlace() *Program {
	return &Program{
		Name: "park-in-place", About: "a parked step of a tail call to the same actor keeps its actor, until an operator resumes or skips it", Failures: 3,
		MaxAttempts: 1, Operator: []Act{{spec.RuleResume, "A1"}, {spec.RuleSkip, "A1"}},
		Clients: clients(Request{Actor: "a", Method: "incr"}, Request{Actor: "a", Method: "other"}),
		Methods: map[string]Method{
			"incr":  body(read(intoX), tailSelf("set", join(X, val("i")))),
			"set":   body(write(V), end(val("ok"))),
			"other": body(read(intoX), write(join(X, val("o"))), end(none)),
		},
		Check: looksLike("a", "|o|i|io|oi"),
	}
}

// operated returns a program for the operator's rules: it is re-entered, and another
// request waits.
func operated(name, about string, acts ...Act) *Program {
	return &Program{
		Name: name, About: about, Failures: 2, Cancels: true, Operator: acts,
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "other"}),
		Methods: map[string]Method{
			"main":     body(call("b", "task", none), await(intoX), write(X), end(val("ok"))),
			"task":     body(call("a", "callback", none), await(intoX), end(X)),
			"callback": body(end(val("w"))),
			"other":    body(end(val("ok"))),
		},
		Check: func(f Final) string {
			for _, v := range f.Answers() {
				if v != "ok" && v != "operator" {
					return fmt.Sprintf("the outcomes are %q", f.Answers())
				}
			}
			return ""
		},
	}
}

func overruled() *Program {
	return operated("overrule", "an operator sets the outcome of an invocation that runs, and of one that has not begun",
		Act{spec.RuleOverrule, "A1"}, Act{spec.RuleAnswer, "A1/1"})
}

func forced() *Program {
	return operated("force", "an operator ends a running invocation by force: it has no further effect, and its actor stays locked while its code runs",
		Act{spec.RuleForce, "A1"}, Act{spec.RuleForce, "A1/1"})
}

func overruledTail() *Program {
	return &Program{
		Name: "overrule-tail", About: "an operator sets the outcome of an invocation that ends its step with a tail call: there is no next step", Failures: 2,
		Operator: []Act{{spec.RuleOverrule, "A1"}},
		Clients:  clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main": body(tail("b", "next", none)),
			"next": body(tailSelf("last", none)),
			"last": body(end(val("ok"))),
		},
		Check: answeredOr("ok", "operator"),
	}
}

func forcedTold() *Program {
	return &Program{
		Name: "force-told", About: "a callback has sent a tell to its actor and continues there after it, while its caller is ended by force", Failures: 2,
		Operator: []Act{{spec.RuleForce, "A1"}},
		Clients:  clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main":     body(call("a", "callback", none), await(intoX), end(val("ok"))),
			"callback": body(tell("a", "add", val("1")), tailAway("a", "add", val("2"))),
			"add":      appendTo(),
		},
		Check: answeredOr("ok", "operator"),
	}
}

// answeredOr checks that each client has one of two outcomes.
func answeredOr(x, y spec.Value) func(Final) string {
	return func(f Final) string {
		for _, v := range f.Answers() {
			if v != x && v != y {
				return fmt.Sprintf("the outcomes are %q", f.Answers())
			}
		}
		return ""
	}
}
