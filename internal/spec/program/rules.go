package program

import (
	"fmt"
	"regexp"

	"github.com/pawl-go/pawl/internal/spec"
)

// The programs for single rules.

// appendTo is a method that appends its argument to the state.
func appendTo() Method { return body(read(intoX), write(join(X, V)), end(none)) }

// looksLike checks that the state of an actor matches a pattern.
func looksLike(a spec.Actor, pattern string) func(Final) string {
	re := regexp.MustCompile("^(" + pattern + ")$")
	return func(f Final) string {
		if !re.MatchString(string(f.State(a))) {
			return fmt.Sprintf("%s is %q, which does not match %s", a, f.State(a), pattern)
		}
		return ""
	}
}

func tells() *Program {
	return &Program{
		Name: "tells", About: "tells leave with the outcome, also those before a call, so a retry does not repeat them; a tell sent at once is repeated", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main": body(tell("b", "add", val("2")), tellWhen(spec.AtOnce, "b", "add", val("1")), call("c", "task", none), await(intoX), tell("b", "add", val("3")), end(val("ok"))),
			"task": body(end(none)),
			"add":  appendTo(),
		},
		Check: looksLike("b", "1+23"),
	}
}

func tellsLast() *Program {
	return &Program{
		Name: "tells-last", About: "writes and tells at the end are recorded with the outcome: all, once, in order", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main": body(tell("b", "add", val("1")), tell("b", "add", val("2")), tell("b", "add", val("3")), write(val("w")), end(val("ok"))),
			"add":  appendTo(),
		},
		Check: looksLike("b", "123"),
	}
}

func tellsFirst() *Program {
	return &Program{
		Name: "tells-first", About: "a tell stands in line before the next step, and before a call that follows the answer", Failures: 2,
		Clients: []Client{{Name: "A", Calls: []Request{{Actor: "a", Method: "answer"}, {Actor: "b", Method: "add", Arg: "2"}, {Actor: "a", Method: "chain"}}}},
		Methods: map[string]Method{
			"answer": body(tell("b", "add", val("1")), end(val("ok"))),
			"chain":  body(tell("b", "add", val("3")), tail("b", "add", val("4"))),
			"add":    appendTo(),
		},
		Check: looksLike("b", "1234"),
	}
}

func failed() *Program {
	return &Program{
		Name: "failed", About: "an application error records nothing except the earlier writes that Sync has recorded", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main": body(write(val("s")), sync(), write(val("w")), tell("b", "add", val("1")), fail(val("error"))),
			"add":  appendTo(),
		},
		Check: func(f Final) string {
			if f.State("a") != "s" || f.State("b") != "" {
				return fmt.Sprintf("a is %q, b is %q", f.State("a"), f.State("b"))
			}
			return ""
		},
	}
}

func retried() *Program {
	return &Program{
		Name: "retry", About: "the code asks for another attempt: its writes and tells are dropped, its lock is kept", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "other"}),
		Methods: map[string]Method{
			"main":  body(read(intoX), write(join(X, val("m"))), tell("b", "add", val("1")), retryOnce(spec.RuleRetry), end(val("ok"))),
			"other": body(read(intoX), write(join(X, val("o"))), end(none)),
			"add":   appendTo(),
		},
		Check: func(f Final) string {
			if s := f.State("a"); s != "mo" && s != "om" || f.State("b") != "1" {
				return fmt.Sprintf("a is %q, b is %q", f.State("a"), f.State("b"))
			}
			return ""
		},
	}
}

func postponed() *Program {
	return &Program{
		Name: "postpone", About: "a type that lets other requests pass: the retry goes to the end of the flow", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "other"}),
		Methods: map[string]Method{
			"main":  body(read(intoX), write(join(X, val("m"))), retryOnce(spec.RulePostpone), end(val("ok"))),
			"other": body(read(intoX), write(join(X, val("o"))), end(none)),
		},
		Check: looksLike("a", "mo|om"),
	}
}

func cancelled() *Program {
	return &Program{
		Name: "cancel", About: "callees that were never begun are cancelled when their caller fails, at any position", Failures: 2, Cancels: true,
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "b", Method: "slow"}),
		Methods: map[string]Method{
			"main": body(call("b", "task", none), await(intoX), end(X)),
			"task": body(call("c", "leaf", none), await(intoX), end(X)),
			"leaf": body(end(val("ok"))),
			"slow": body(call("c", "leaf", none), await(intoX), end(X)),
		},
		Check: answered("ok", "ok"),
	}
}

// answered checks the outcomes of the clients' calls.
func answered(want ...spec.Value) func(Final) string {
	return func(f Final) string {
		if got := f.Answers(); fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Sprintf("the outcomes are %q, want %q", got, want)
		}
		return ""
	}
}

func preempted() *Program {
	return &Program{
		Name: "preempt", About: "callees of a failed caller are preempted, callees before callers", Failures: 2, Cancels: true, Preempts: true,
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{
			"main": body(call("b", "task", none), await(intoX), end(X)),
			"task": body(write(val("t")), call("c", "leaf", none), await(intoX), end(X)),
			"leaf": body(call("b", "back", none), await(intoX), end(X)),
			"back": body(read(intoX), end(X)),
		},
		Check: answered("t"),
	}
}

func twoClients() *Program {
	m := Request{Actor: "a", Method: "add"}
	first, second, third := m, m, m
	first.Arg, second.Arg, third.Arg = "1", "2", "3"
	return &Program{
		Name: "two-clients", About: "two clients on one actor, one of them with two calls: each sees its own order", Failures: 3,
		Clients: []Client{{"A", []Request{first, second}}, {"B", []Request{third}}},
		Methods: map[string]Method{"add": appendTo()},
		Check:   looksLike("a", "123|132|312"),
	}
}

func ordered() *Program {
	tell := func(v spec.Value) Request { return Request{Actor: "a", Method: "add", Arg: v, Tell: true} }
	return &Program{
		Name: "order", About: "tells of one client to one actor stay in order, through a chain and failures", Failures: 3,
		Clients: []Client{{"A", []Request{tell("1"), {Actor: "a", Method: "twice", Arg: "2", Tell: true}, tell("3")}}},
		Methods: map[string]Method{
			"add":   appendTo(),
			"twice": body(read(intoX), write(join(X, V)), tailSelf("add", V)),
		},
		Check: looksLike("a", "1223"),
	}
}

func crossing() *Program {
	return &Program{
		Name: "crossing", About: "two calls that wait for each other: the youngest ends with a deadlock error", Failures: 3, Deadlocks: true,
		Clients: clients(Request{Actor: "a", Method: "main", Arg: "b"}, Request{Actor: "b", Method: "niam", Arg: "a"}),
		Methods: map[string]Method{
			"main": body(call("b", "leaf", none), await(intoX), end(X)),
			"niam": body(call("a", "leaf", none), await(intoX), end(X)),
			"leaf": body(end(val("ok"))),
		},
		Check: func(f Final) string {
			if a := f.Answers(); len(a) != 2 || a[0] != "ok" && a[1] != "ok" && a[0]+a[1] != "deadlockdeadlock" {
				return fmt.Sprintf("the outcomes are %q", a)
			}
			return ""
		},
	}
}

func released() *Program {
	return &Program{
		Name: "tail-away", About: "a tail call to the same actor that releases it lets other requests run before it", Failures: 3,
		Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "add", Arg: "o"}),
		Methods: map[string]Method{
			"main": body(read(intoX), write(join(X, val("1"))), tailAway("a", "add", val("2"))),
			"add":  appendTo(),
		},
		Check: looksLike("a", "12o|1o2|o12"),
	}
}

// The wrong programs.

func counterSync() *Program {
	return &Program{
		Name: "counter-wrong-write", About: "the paper's first wrong counter: read, write through, return", Failures: 1,
		Refuted: "after a failure between the write and the return it counts twice",
		Clients: clients(Request{Actor: "a", Method: "incr"}),
		Methods: map[string]Method{"incr": body(read(intoX), write(plus(X, 1)), sync(), end(val("ok")))},
		Check:   counts("a"),
	}
}

func counterNested() *Program {
	return &Program{
		Name: "counter-wrong-call", About: "the paper's second wrong counter: get, then a nested call that sets", Failures: 1,
		Refuted: "after a failure between the end of set and the return it counts twice",
		Clients: clients(Request{Actor: "a", Method: "incr"}),
		Methods: map[string]Method{
			"incr": body(read(intoX), call("a", "set", plus(X, 1)), await(intoY), end(Y)),
			"set":  body(write(V), end(val("ok"))),
		},
		Check: counts("a"),
	}
}

func endless() *Program {
	return &Program{
		Name: "endless", About: "a method that never ends, which the walk detects", Failures: 0,
		Refuted: "it never ends",
		Clients: clients(Request{Actor: "a", Method: "main"}),
		Methods: map[string]Method{"main": body(read(intoX), jump(0))},
	}
}
