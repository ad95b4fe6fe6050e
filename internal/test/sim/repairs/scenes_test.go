package repairs

import (
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

const allDeclared = 15

func around(v verb, id int, how style, inner ...step) step {
	return step{ID: id, Verb: v, Style: how, Declares: allDeclared, Blocks: []block{inner}}
}

var (
	charge = step{ID: 1, Verb: pay}
	ship   = step{ID: 2, Verb: mail, Trouble: down}
	typo   = step{ID: 3, Verb: bug}
)

// TestAdvice counts the acts that an order needs.
func TestAdvice(t *testing.T) {
	t.Parallel()
	paying, counted := step{ID: 4, Verb: pay}, step{ID: 5, Verb: batch, Blocks: []block{{{ID: 6, Verb: transfer}}, {}}}
	fanOut := func(how style) step {
		return step{ID: 7, Verb: branches, Style: patiently, Blocks: []block{{around(server, 8, how, typo)}, {around(server, 9, how), {ID: 10, Verb: sleep}}}}
	}
	for name, c := range map[string]struct {
		acts    string
		program block
	}{
		"a callee parks":               {"resume", block{charge, around(call, 8, "", ship)}},
		"that callee has paid":         {"resume", block{charge, around(call, 8, "", paying, ship)}},
		"it lies deeper":               {"resume", block{charge, around(call, 8, "", around(call, 9, "", paying, ship))}},
		"it calls back":                {"resume", block{charge, around(call, 8, "", around(call, 9, sameActor, paying, ship))}},
		"it has made a tail call":      {"resume", block{charge, around(call, 8, "", paying, around(tail, 9, "", ship))}},
		"it holds its actor":           {"resume", block{charge, around(call, 8, "", paying, around(tail, 9, sameActor, ship))}},
		"it belongs to a delegate":     {"resume", block{charge, around(delegate, 8, "", around(call, 9, "", paying, ship))}},
		"it belongs to a child":        {"resume", block{charge, around(child, 8, "", around(call, 9, "", paying, ship))}},
		"it needs a server":            {"resume", block{around(server, 8, "", around(call, 9, "", ship))}},
		"a link lacks Once":            {"resume", block{charge, around(call, 8, "", around(call, 9, withoutOnce, ship))}},
		"a step follows its error":     {"choose", block{charge, around(call, 8, logs, paying, ship)}},
		"the order gives up":           {"redo", block{charge, around(call, 8, givesUp, paying, ship)}},
		"a batch meets a bug":          {"", block{counted, typo}}, // the corrected release continues the run
		"a batch meets another mail":   {"deploy", block{{ID: 8, Verb: mail, Trouble: reworded}, counted, typo}},
		"a firewall is declared":       {"resume", block{around(server, 8, "", typo)}},
		"a firewall is undeclared":     {"resume choose", block{{ID: 8, Verb: server, Declares: 1, Blocks: []block{{typo}}}}},
		"a firewall is a child":        {"resume choose", block{around(server, 8, childGuards, typo)}},
		"a clean-up is a child":        {"resume choose", block{around(server, 8, childDeletes, typo)}},
		"a step follows the clean-up":  {"resume choose", block{around(server, 8, logs, typo)}},
		"a branch has cleaned up":      {"resume choose", block{fanOut("")}},
		"branches share their names":   {"resume choose", block{fanOut(sharesNames)}},
		"past rounds have cleaned up":  {"resume", block{around(server, 8, sharesNames), around(server, 9, sharesNames, typo)}},
		"a declared child comes first": {"resume", block{around(server, 8, "", around(child, 9, "", step{ID: 10, Verb: mail, Declares: 1}), typo)}},
	} {
		t.Run(name, func(t *testing.T) {
			live(t, 1, c.program, func(l *life) {
				l.repairAll()
				l.expect(strings.Join(l.acts, " ") == c.acts, "the acts are %q, want %q", l.acts, c.acts)
				l.expect(l.partner.keys["transfer6"] <= 1, "a rejected transfer is sent again")
				l.expect(l.partner.keys["pay1"] <= 1 || c.acts == "redo", "the order has refunded, and charged again")
				l.expect(l.partner.keys["pay4"] <= 1, "the callee has paid twice")
			})
		})
	}
}

// callee returns the parked method.
func (l *life) callee() engine.ID {
	for _, in := range l.parked() {
		if !in.Request.IsRun() {
			return in.Request.ID
		}
	}
	l.Fatal("no method is parked")
	return engine.ID{}
}

func TestOneActEndsARunAndItsCallee(t *testing.T) {
	t.Parallel()
	ctx, callee := context.Background(), around(call, 9, "", step{ID: 4, Verb: pay}, ship)
	for name, c := range map[string]struct {
		end engine.Status
		act func(*life) error
	}{
		"resume the callee": {engine.StatusDone, func(l *life) error { return l.operator().Resume(ctx, l.callee()) }},
		"settle the callee": {engine.StatusDone, func(l *life) error {
			l.partner.repeats[ship.name()]++
			return l.operator().Settle(ctx, l.callee(), engine.Settlement{Step: ship.name(), Seen: l.info(l.callee()).Doubts[0].Seen})
		}},
		"redo the run":   {engine.StatusDone, func(l *life) error { l.redo(l.id, charge.name(), nil); return nil }},
		"cancel the run": {engine.StatusCanceled, func(l *life) error { return l.operator().Cancel(ctx, l.id, "", false) }},
		"skip the run":   {engine.StatusCanceled, func(l *life) error { return l.operator().Skip(ctx, l.id) }},
	} {
		for _, link := range []step{callee, around(call, 8, "", callee), around(delegate, 8, "", callee)} {
			t.Run(name+" below "+link.name(), func(t *testing.T) {
				live(t, 1, block{charge, around(server, 7, "", link)}, func(l *life) {
					l.mend()
					l.Crash()
					l.planResume(l.id)
					l.partner.hasFailed = true
					l.must(c.act(l))
					l.wait()
					l.judge(c.end)
					l.expect(c.end == engine.StatusDone || len(l.partner.standing) == 0, "these effects stand: %v", l.partner.standing)
				})
			})
		}
	}
}

func TestCodeThatCatchesParkedGoesOn(t *testing.T) {
	t.Parallel()
	live(t, 1, block{around(call, 8, catches, ship), charge}, func(l *life) {
		l.mend()
		l.must(l.operator().Resume(context.Background(), l.callee()))
		l.wait()
		l.judge(engine.StatusDone)
	})
}

func TestAnAnsweredCalleeIsNotRepeated(t *testing.T) {
	t.Parallel()
	live(t, 1, block{around(call, 8, "", ship), charge}, func(l *life) {
		l.partner.standing["by hand"] = ship.name()
		l.must(l.Admin().Answer(l.Context(), l.callee().String(), struct{}{}, nil))
		l.repairAll()
	})
}

// The caller of a parked call has failed. An operator resumes the call, and then repairs the order.
func TestACallThatWentOnAlone(t *testing.T) {
	t.Parallel()
	debits, refused := step{ID: 4, Verb: debit, Declares: 1}, step{ID: 5, Verb: mail, Trouble: declined}
	for name, steps := range map[string]block{
		"succeeds": {ship, debits}, "is refused": {ship, debits, refused}, "is refused, and refunds": {ship, debits, {ID: 6, Verb: pay}, refused},
	} {
		callee := around(call, 9, givesUp, steps...)
		for _, link := range []step{callee, around(child, 8, "", callee), around(delegate, 8, "", callee)} {
			t.Run(name+" below "+link.name(), func(t *testing.T) {
				live(t, 1, block{charge, link}, func(l *life) {
					l.mend()
					l.must(l.operator().Resume(context.Background(), l.callee()))
					if l.wait(); len(steps) < 4 {
						l.repairAll()
						return
					}
					plan, err := l.operator().PlanRedo(context.Background(), l.id, "")
					l.expect(err == nil && len(plan.Undecided()) == 1, "the record of the call is gone, and the plan is %+v: %v", plan, err)
				})
			})
		}
	}
}

func TestARedoRepeatsAChildThatHasCleanedUp(t *testing.T) {
	t.Parallel()
	live(t, 1, block{around(server, 8, childDeletes, typo)}, func(l *life) {
		l.repairOne()
		keeps := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: engine.RedoChoices{Keep: []string{"delete8"}}})
		l.expect(l.operator().Redo(keeps, l.id, "", "") != nil, "a choice leaves the next server behind")
		l.redo(l.id, "create8", nil)
		l.wait()
		l.judge(engine.StatusDone)
	})
}

func TestPastRoundsAreAskedAbout(t *testing.T) {
	t.Parallel()
	past := func(id int) step { return step{ID: id, Verb: "create", Style: sharesNames, Declares: 1} }
	live(t, 1, block{past(6), past(7), around(server, 8, sharesNames, typo)}, func(l *life) {
		l.repairOne()
		l.expect(l.info(l.id).Status == engine.StatusParked, "the run has not asked")
		ctx := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: engine.RedoChoices{Keep: l.info(l.id).LastError.Undeclared()}})
		l.must(l.operator().Redo(ctx, l.id, "", ""))
		l.wait()
		keys := l.partner.keys
		l.expect(keys["create6"] == 1 && keys["create7"] == 1 && keys["work8"] == 1, "the partner has got %v", keys)
	})
}
