package program

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/spec"
)

// flow completes a program of one client that calls a.main, with the given body.
func flow(p *Program, main ...Instr) *Program {
	methods := map[string]Method{"main": main, "add": appendTo()}
	maps.Copy(methods, p.Methods)
	p.Methods, p.Failures = methods, cmp.Or(p.Failures, 3)
	if p.Clients == nil {
		p.Clients = clients(Request{Actor: "a", Method: "main"})
	}
	return p
}

// keys checks the number of keys that the outside has seen.
func keys(n int) func(Final) string {
	return func(f Final) string {
		if seen := f.World.History.Outside; len(seen) != n {
			return fmt.Sprintf("the outside has seen the keys %v, not %d", slices.Sorted(maps.Keys(seen)), n)
		}
		return ""
	}
}

func actions() []*Program {
	charge := map[string]Method{"charge": body(act("card"), result("card", "ok"), end(X))}
	return []*Program{
		flow(&Program{
			Name: "actions", About: "two actions of a step, and one of the next, have three keys, and none begins after its result",
			Methods: charge, Check: keys(3), Detects: spec.ResultForgotten | spec.KeyWithoutName | spec.KeyWithoutStep | spec.TailWithoutLabel,
		}, act("card"), result("card", "ok"), act("fee"), result("fee", "ok"), tailSelf("charge", none)),
		flow(&Program{
			Name: "action-nested", About: "the action of a call made once has one key", Methods: charge, Check: keys(1),
		}, once("pay", "b", "charge", none), await(intoX), end(X)),
		flow(&Program{
			Name: "action-retry", About: "after a refusal the code asks for another attempt, in which the action has a new key",
			Check: func(f Final) string {
				if seen := f.World.History.Outside; f.Answers()[0] == "no" && len(seen) < 2 && seen["A1/!card"] == spec.Refused {
					return "the refusal was final"
				}
				return ""
			},
		}, act("card"), result("card", "ok", "no"), retryAt("no", 5), end(X)),
		flow(&Program{
			Name: "action-or-call", About: "a retry takes another way, and makes a call by the name of an action",
			Methods: map[string]Method{"pay": body(end(val("called")))}, Check: answeredOr("first", "called"), Detects: spec.OneNamespace,
		}, inRetries(4), act("pay"), result("pay", "acted"), end(val("first")), once("pay", "b", "pay", none), await(intoX), end(X)),
	}
}

// refunded checks that the charge of A1 is refunded once if it may have happened and A1 has failed,
// and not if it was refused or A1 has succeeded.
func refunded(f Final) string {
	h, want := f.World.History, "r"
	switch stage := cmp.Or(h.Outside["A1/!card+"], h.Outside["A1/!card"]); { // a resume repeats a refused one
	case len(f.World.State.Parked) > 0:
		return ""
	case stage == spec.Refused || f.State("a") == "shipped":
		want = ""
	case stage == 0:
		want = "|r"
	}
	return looksLike("bank", want)(f)
}

// saga returns a program that charges, and in its next step ships or fails.
func saga(p *Program) *Program {
	p.Check = refunded
	p.Methods = map[string]Method{"ship": body(let(V), failAt("late", "no"), write(val("shipped")), end(X))}
	return flow(p, undo("card"), act("card"), result("card", "ok", "late", "no"), failAt("no", "no"), tailSelf("ship", X))
}

func sagas() []*Program {
	return []*Program{
		saga(&Program{
			Name: "saga", About: "a charge is refunded once if a later step fails",
			Detects: spec.UndoWithValue | spec.UndoOfRefused | spec.TailDropsUndos | spec.UndoWithoutLabel,
		}),
		saga(&Program{Name: "saga-cancel", About: "the same, and an operator cancels at any time", Operator: []Act{{spec.RuleOverrule, "A1"}}, Detects: spec.UndoTwice}),
		saga(&Program{Name: "saga-force", About: "the same, with a cancel by force", Operator: []Act{{spec.RuleForce, "A1"}}, Detects: spec.ForceDropsUndos}),
		saga(&Program{
			Name: "saga-park", About: "the same, and a parked step is skipped or resumed",
			MaxAttempts: 1, Operator: []Act{{spec.RuleSkip, "A1"}, {spec.RuleResume, "A1"}}, Detects: spec.SkipDropsUndos,
		}),
		flow(&Program{
			Name: "saga-wrong", About: "the undo is given after its action", Refuted: "a cancel in between leaves the charge", Failures: 1,
			Operator: []Act{{spec.RuleForce, "A1"}}, Check: refunded,
		}, act("card"), result("card", "ok"), undo("later"), fail(none)),
		flow(&Program{
			Name: "undo-self", About: "no request comes between an error and the undo for its own actor", Detects: spec.UndoBehindOthers,
			Clients: clients(Request{Actor: "a", Method: "main"}, Request{Actor: "a", Method: "add", Arg: "o"}), Check: looksLike("a", "otu|tuo"),
		}, reserve("a"), await(intoX), fail(none)),
		flow(&Program{
			Name: "undo-ancestor", About: "a caller that calls its own actor after an error comes behind the undo there", Detects: spec.UndoBehindAncestor,
			Methods: map[string]Method{"take": body(reserve("a"), await(intoX), fail(none))}, Check: looksLike("a", "tuo"),
		}, once("take", "b", "take", none), await(intoX), once("again", "a", "add", val("o")), end(none)),
	}
}

func questions() []*Program {
	both, decided := []spec.Value{"yes", "expired"}, body(let(V), failAt("expired", "expired"), end(X))
	methods := map[string]Method{"decided": decided, "ask": body(ask(), onAnswer())}
	ends := answeredOr("yes", "expired")
	return []*Program{
		flow(&Program{
			Name: "question", About: "the next step begins with the first answer, however early that comes", Methods: methods, Replies: both, Check: ends,
			Detects: spec.EarlyAnswerMissed | spec.NextWithoutAnswer | spec.TwoAnswers,
		}, ask(), onAnswer()),
		flow(&Program{Name: "question-wait", About: "a method waits for its answer", Replies: both, Check: ends}, ask(), awaitAnswer(), end(X)),
		flow(&Program{
			Name: "question-token", About: "only the receiver of an action can answer", Methods: methods, Replies: both[:1], Check: ends,
			MayReply: func(f Final) bool { return f.World.History.Outside["A1/!mail"] == spec.Done }, Detects: spec.QuestionIsCallee,
		}, ask(), act("mail"), result("mail", "ok"), onAnswer()),
		flow(&Program{
			Name: "question-free", About: "the answer comes only after a tell has run on the actor that has asked", Methods: methods, Replies: both, Check: ends,
			MayReply: func(f Final) bool { return f.State("a") != "" }, Detects: spec.QuestionIsJoined,
		}, ask(), tell("a", "add", val("seen")), onAnswer()),
		flow(&Program{
			Name: "question-nested", About: "a caller is not retried while its callee waits for an answer", Methods: methods, Replies: both, Check: ends,
			Cancels: true, Detects: spec.WaitsBesideF,
		}, call("b", "ask", none), await(intoX), end(X)),
		flow(&Program{
			Name: "question-undo", About: "a reservation is released if its question expires or an operator cancels", Methods: methods, Replies: both,
			Operator: []Act{{spec.RuleOverrule, "A1"}},
			Check: func(f Final) string {
				if f.World.History.Ended["A1"].Value == "yes" {
					return looksLike("stock", "t")(f)
				}
				return looksLike("stock", "|tu")(f)
			},
		}, reserve("stock"), await(intoX), ask(), onAnswer()),
	}
}

// outboxes returns the relay of package outbox, and two wrong ones. The actor db stands for the
// table, with one row.
func outboxes() []*Program {
	relay := func(p *Program, main ...Instr) *Program {
		move := Request{Actor: "a", Method: "main"}
		p.Clients = []Client{{Name: "A", Calls: []Request{{Actor: "db", Method: "put", Arg: "row"}, move, move}}}
		rest := func(at spec.Point) spec.Value { return spec.Value(strings.TrimPrefix(string(at.X), string(at.V))) }
		p.Methods = store(map[string]Method{"delete": body(read(intoX), write(rest), end(rest))})
		p.Failures, p.Check = 2, looksLike("b", "row")
		return flow(p, main...)
	}
	return []*Program{
		relay(&Program{Name: "outbox", About: "a relay notes the rows that it tells, and deletes them in its next run"},
			read(intoX), call("db", "delete", X), await(intoY), tell("b", "add", Y), write(Y)),
		relay(&Program{Name: "outbox-wrong-delete", About: "a relay deletes rows in the step that tells them", Refuted: "a row is lost"},
			call("db", "get", none), await(intoX), tell("b", "add", X), call("db", "delete", X), await(intoY)),
		relay(&Program{Name: "outbox-wrong-tell", About: "a relay tells rows at once, and then deletes them", Refuted: "a row is told twice"},
			call("db", "get", none), await(intoX), tellWhen(spec.AtOnce, "b", "add", X), call("db", "delete", X), await(intoY)),
	}
}
