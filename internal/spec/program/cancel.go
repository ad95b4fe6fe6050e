package program

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/spec"
)

// Canceled is the error that a cancel gives to an action or a question.
const Canceled spec.Value = "canceled"

// deferTo records a deferred method, whose argument is "e".
func deferTo(a spec.Actor, method string) Instr {
	return one(func(v View) spec.Event {
		i := v.Named("defer ", spec.ID(method))
		return spec.Event{Rule: spec.RuleUndo, Undo: &spec.Message{ID: i + "~", Undoes: i, Actor: a, Method: method, Arg: "e", Always: true, Deferred: true}}
	})
}

// abandon returns the transition by which a cancel ends the named action, and skips instructions.
func abandon(v View, name spec.ID, skip int) spec.Event {
	v.Point.PC += skip
	return spec.Event{Rule: spec.RuleAbandon, ID: v.Named("!", name), Next: intoX(v.Point, Canceled), At: true}
}

// ended checks that the state of an actor matches a pattern if A1 has ended with a value, and
// another one if it has not.
func ended(a spec.Actor, with spec.Value, then, otherwise string) func(Final) string {
	return func(f Final) string {
		if f.World.History.Ended["A1"].Value == with {
			return looksLike(a, then)(f)
		}
		return looksLike(a, otherwise)(f)
	}
}

// stoppedSaga returns a program that defers, charges, and ships in its next step. The deferred
// method has run once if the charge has begun.
func stoppedSaga(p *Program) *Program {
	p.Failures = 2
	p.Methods = map[string]Method{"ship": body(act("ship"), result("ship", "ok"), failAt(Canceled, Canceled), write(val("shipped")), end(X))}
	p.Check = func(f Final) string {
		switch {
		case len(f.World.State.Parked) > 0:
			return ""
		case len(f.World.History.Outside) == 0:
			return cmp.Or(looksLike("log", "|e")(f), refunded(f))
		}
		return cmp.Or(looksLike("log", "e")(f), refunded(f))
	}
	return flow(p, deferTo("log", "add"), undo("card"), act("card"), result("card", "ok"), failAt(Canceled, Canceled), tailSelf("ship", X))
}

// caught checks that a charge is refunded if a cancel has left it in doubt, and stands if it has a result.
func caught(f Final) string {
	switch f.World.History.Outside["A1/!card"] {
	case spec.Done:
		return ended("bank", "kept", "", "r")(f)
	case 0:
		return looksLike("bank", "|r")(f)
	}
	return looksLike("bank", "r")(f)
}

// transferred checks that money which has left b is at c.
func transferred(f Final) string {
	if b, c := f.State("b"), f.State("c"); (b == "") != (c == "") {
		return fmt.Sprintf("the accounts are %q and %q", b, c)
	}
	return ""
}

// cancels returns the programs in which the application cancels A1 at any time.
func cancels() []*Program {
	stop := Act{spec.RuleStop, "A1"}
	return []*Program{
		stoppedSaga(&Program{Name: "stop-saga", About: "a cancel refunds a charge, and a deferred method runs once", Operator: []Act{stop}, Detects: spec.DeferOnlyOnError}),
		stoppedSaga(&Program{Name: "stop-saga-cancel", About: "the same, beside an operator's cancel", Operator: []Act{stop, {spec.RuleOverrule, "A1"}}}),
		stoppedSaga(&Program{Name: "stop-saga-force", About: "the same, beside a cancel by force", Operator: []Act{stop, {spec.RuleForce, "A1"}}}),
		stoppedSaga(&Program{Name: "stop-saga-park", About: "the same, and the step may be parked", Operator: []Act{stop}, MaxAttempts: 1}),
		flow(&Program{
			Name: "stop-caught", About: "a method catches the cancel of a charge, calls, and returns a value: the charge is refunded", Failures: 2,
			Operator: []Act{stop}, Detects: spec.StopDropsDoubt | spec.StopRefusesLater,
			Check: func(f Final) string {
				if f.World.History.Outside["A1/!card"] == spec.Done { // the cancel may have come after the call
					return caught(f)
				}
				return cmp.Or(caught(f), ended("b", "kept", "k", "")(f))
			},
		}, undo("card"), act("card"), result("card", "ok"), once("keep", "b", "add", val("k")), await(intoY), end(val("kept"))),
		flow(&Program{
			Name: "stop-retry", About: "a method that answers a cancel with a retry ends", Failures: 2, Operator: []Act{stop},
			Detects: spec.StopAllowsRetry,
			Check: func(f Final) string {
				if f.State("a") == Canceled {
					return "the method has run again after the cancel"
				}
				return ""
			},
		}, act("card"), result("card", "ok", "no"), retryAt("no", 2), retryAt(Canceled, 5), write(X)),
		flow(&Program{
			Name: "stop-transfer", About: "a cancel does not cut a callee between withdrawal and deposit", Failures: 2,
			Operator: []Act{stop}, Check: transferred, Detects: spec.StopCutsChain,
			Methods: map[string]Method{"withdraw": body(write(val("-")), tail("c", "add", val("+")))},
		}, once("move", "b", "withdraw", none), await(intoX), end(X)),
		flow(&Program{
			Name: "stop-question", About: "a cancel ends the wait of a later step's callee for an answer that never comes", Failures: 2,
			Operator: []Act{stop}, Check: answeredOr(Canceled, Canceled), Detects: spec.StopSkipsCallees | spec.TailDropsMark,
			Methods: map[string]Method{
				"next": body(call("b", "ask", none), await(intoX), end(X)), "ask": body(ask(), onAnswer()), "decided": body(fail(V)),
			},
		}, tailSelf("next", none)),
		flow(&Program{
			Name: "stop-cleanup", About: "a deferred method has its actions, although it is nested in a cancelled caller", Failures: 2,
			Operator: []Act{stop}, Check: looksLike("a", "|ok"), Detects: spec.StopReachesUndos,
			Methods: map[string]Method{"take": body(deferTo("a", "free")), "free": body(act("free"), result("free", "ok"), write(X))},
		}, once("take", "b", "take", none), await(intoX), end(X)),
		flow(&Program{
			Name: "defer-self", About: "no request comes between the end of a chain and its deferred method", Failures: 2,
			Clients:  clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "add", Arg: "o"}),
			Operator: []Act{stop}, Check: looksLike("a", "o?beo?|o"),
		}, deferTo("a", "add"), tailSelf("add", val("b"))),
	}
}
