package program

import "github.com/pawl-go/pawl/internal/spec"

// limitedAct returns a method with one action that has a limit.
func limitedAct(name spec.ID) Method {
	rule := func(r spec.Rule) Instr { return one(func(View) spec.Event { return spec.Event{Rule: r} }) }
	return body(rule(spec.RuleYield), act(name), result(name, "ok"), rule(spec.RuleRetake), end(X))
}

// limits returns programs in which two clients call a.one and b.two.
func limits() []*Program {
	single := func(uses ...string) spec.Limit { return spec.Limit{N: 1, Uses: uses} }
	ok := body(end(val("ok")))
	all := []*Program{{
		Name: "limit", About: "two methods of two actors share a permit",
		Methods: map[string]Method{"one": ok, "two": ok}, Limits: []spec.Limit{single("one", "two")}, Detects: spec.PermitOfDead,
	}, {
		Name: "limit-nested", About: "a limited method waits for a limited callee, which calls back",
		Methods: map[string]Method{
			"one": body(call("c", "child", none), await(intoX), end(X)), "two": ok,
			"child": body(call("a", "two", none), await(intoX), end(X)),
		},
		Limits: []spec.Limit{single("one", "two", "child")}, Detects: spec.PermitAtBeginOnly | spec.PermitWhileCalling,
	}, {
		Name: "limit-action", About: "two limited methods have actions under each other's limits",
		Methods: map[string]Method{"one": limitedAct("x"), "two": limitedAct("y")},
		Limits:  []spec.Limit{single("one", "!y"), single("two", "!x")}, Detects: spec.PermitWhileActing,
	}, {
		Name: "limit-force", About: "a method that was ended by force keeps its permit while its code runs",
		Methods: map[string]Method{"one": ok, "two": ok}, Operator: []Act{{spec.RuleForce, "A1"}},
		Limits: []spec.Limit{single("one", "two")}, Detects: spec.PermitOfForced,
	}}
	for _, p := range all {
		p.Clients = clients(Request{Actor: "a", Method: "one"}, Request{Actor: "b", Method: "two"})
		p.Failures, p.Check = 2, answeredOr("ok", "operator")
	}
	return all
}
