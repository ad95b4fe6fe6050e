package program

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/spec"
)

// The programs with calls made once.

func onced() *Program {
	return &Program{
		Name: "once", About: "a charge by a call made once happens once, with any failures", Failures: 3, Cancels: true,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main":   body(once("charge", "b", "charge", none), await(intoX), call("c", "ship", none), await(intoY), end(X)),
			"charge": body(read(intoX), write(plus(X, 1)), end(plus(X, 1))),
			"ship":   body(end(none)),
		},
		Check: func(f Final) string {
			if f.State("b") != "1" || f.Answers()[0] != "1" {
				return fmt.Sprintf("charged %q times, answered %q", f.State("b"), f.Answers()[0])
			}
			return ""
		},
	}
}

func onceParked() *Program {
	return &Program{
		Name: "once-park", About: "a step that has charged is parked and resumed, and does not charge again", Failures: 3,
		MaxAttempts: 1, Operator: []Act{{spec.RuleResume, "A1"}},
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main":   body(once("charge", "b", "charge", none), await(intoX), end(X)),
			"charge": body(read(intoX), write(plus(X, 1)), end(plus(X, 1))),
		},
		Check: looksLike("b", "|1"),
	}
}

func onceRetried() *Program {
	return &Program{
		Name: "once-retry", About: "the code asks for another attempt at the error of a call made once: that call is repeated, the other is not", Failures: 2,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main":   body(once("charge", "c", "charge", none), await(intoY), once("take", "b", "take", none), await(intoX), retryAt("none", 5), end(join(X, Y))),
			"charge": body(read(intoX), write(plus(X, 1)), end(plus(X, 1))),
			"take":   body(read(intoX), write(val("there")), sync(), failAt("", "none"), end(X)),
		},
		Check: answered("there1"),
	}
}
