package repairs

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// mayRepeat is what the author of a program and its operator know of a step.
var mayRepeat = regexp.MustCompile(`^(create|firewall|work|delete|log)`).MatchString

const mostRepairs = 60

// repairAll follows Pawl's advice until the order is done, and judges the world.
func (l *life) repairAll() {
	for i := 0; i < mostRepairs && l.partner.harm == nil && !l.isOver(); i++ {
		if l.repairOne(); l.isGivenUp {
			return
		}
	}
	l.expect(l.isOver(), "the repairs lead in a circle: %s", l.info(l.id).Why)
	l.judge(l.info(l.id).Status)
}

// isOver reports whether the order needs no further repair. Corrected code may come to its own end before any step that a cancel ends.
func (l *life) isOver() bool {
	status := l.info(l.id).Status
	return status == engine.StatusDone || l.endsEarly && status.Over()
}

// endEarly is called before a cancel or a skip.
func (l *life) endEarly() {
	l.endsEarly = true
	l.partner.with(func() { l.partner.hasFailed = true })
}

func (l *life) repairOne() {
	for _, in := range l.parked() {
		l.declaresOnce = l.declaresOnce || strings.Contains(in.Why, "Declare the call")
	}
	if held := l.held(); len(held) > 0 {
		l.repairHeld(new(oneOf(l.random, held...)))
		return
	}
	l.redoTooEarly()
	for l.mend(); !maps.Equal(l.mended, l.partner.mend()); { // a release lets a patient run continue to its next trouble
		l.mend()
	}
	stopped := slices.DeleteFunc(l.parked(), func(in engine.Info) bool { return !in.Request.IsRun() && in.Request.Delegation == nil })
	if in := l.info(l.id); in.Status == engine.StatusFailed {
		stopped = []engine.Info{in}
	}
	if len(stopped) == 0 {
		l.wait()
		return
	}
	before := oneOf(l.random, stopped...)
	parked := len(l.parked())
	l.follow(&before)
	if l.random.IntN(4) == 0 {
		l.Crash()
	}
	l.wait()
	after := l.info(before.Request.ID)
	isSame := after.Status == before.Status && after.Outcome.Failure.Message == before.Outcome.Failure.Message
	isSame = isSame && len(l.parked()) == parked // else a callee has continued alone
	l.expect(!isSame || l.isGivenUp || !maps.Equal(l.mended, l.partner.met) || !slices.Equal(before.At, after.At), "the advice has not ended the stop: %s", after.Why)
}

// follow reads the plan of the advised act, and does that act.
func (l *life) follow(in *engine.Info) {
	ctx, id, advice := context.Background(), in.Request.ID, report.Advise(in.Request, in.Status, in.Outcome.Failure)
	if !in.Request.IsRun() {
		l.note("the delegate %v is resumed: %s", in.Request.Actor, in.Why)
		l.must(l.operator().Resume(ctx, id))
		return
	}
	if !in.GivenUp { // a refusal needs no repair, but the customer tries again
		advice = &report.Advice{Act: report.Redo}
	}
	l.note("%v is %s, with the advice %s: %s", in.Request.Actor, in.Status, advice.Act, in.Why)
	l.expect(!strings.Contains(in.Why, "not deterministic"), "the error blames deterministic code")
	l.decisions = append(l.decisions, fmt.Sprintf("%v is %s at %v: %s %v", in.Request.Actor, in.Status, in.At, advice.Act, advice.Steps))
	l.partner.with(func() { l.partner.hasFailed = l.endsEarly })
	if o := l.chooseOffer(in, advice); o != nil {
		l.acts = append(l.acts, o.name)
		o.follow(l, in)
		return
	}
	l.acts = append(l.acts, string(advice.Act))
	switch advice.Act {
	case report.Choose, report.Redo:
		l.redo(id, "", advice.Steps)
	case report.Deploy:
		if !strings.Contains(withRemedies(in.Outcome.Failure), "--accept recorded") {
			l.acceptNew(in)
		} else {
			l.acceptRecorded(in)
		}
	case report.Settle:
		l.settle(in)
	default:
		l.resume(in)
	}
}

func (l *life) resume(in *engine.Info) {
	l.planResume(in.Request.ID)
	l.must(l.operator().Resume(context.Background(), in.Request.ID))
}

// settle asks the partner about the action whose input has changed, or whose key is too old.
func (l *life) settle(in *engine.Info) {
	l.planResume(in.Request.ID)
	if callee, err := engine.ParseID(report.AdviseOn(in).Callee); err == nil {
		in = new(l.info(callee))
	}
	plan, aging := in.Outcome.Failure.AcceptPlan(), in.Outcome.Failure.AgingKey()
	doubt := in.Doubts[slices.IndexFunc(in.Doubts, func(d engine.Doubt) bool {
		return plan != nil && slices.Contains(plan.InDoubt, engine.StepName(d.Step)) || plan == nil && d.Step == aging.Step
	})]
	l.settleDoubt(in.Request.ID, doubt)
}

func (l *life) settleDoubt(id engine.ID, doubt engine.Doubt) {
	s := engine.Settlement{Step: doubt.Step, Seen: doubt.Seen}
	if l.partner.standing[doubt.Key] != "" {
		s.Outcome = &engine.Outcome{Value: []byte("{}")}
	} else {
		l.announceSteps([]engine.RedoStep{{Name: doubt.Step, Fate: engine.RedoAgain}})
	}
	l.must(l.operator().Settle(context.Background(), id, s))
}

func (l *life) planResume(id engine.ID) *engine.RedoPlan {
	plan, err := l.operator().PlanRedo(engine.WithRedoOptions(context.Background(), engine.RedoOptions{Resume: true}), id, "")
	if l.must(err); err == nil {
		l.announce(plan)
	}
	return plan
}

var insists = regexp.MustCompile(`--repeat ["']?([^"', ]+)`)

// redo answers the questions of a plan until it has none, and carries the plan out.
func (l *life) redo(id engine.ID, from string, asked []string) {
	l.redoWith(id, from, engine.RedoChoices{}, asked)
}

func (l *life) redoWith(id engine.ID, from string, choices engine.RedoChoices, asked []string) {
	for range 20 {
		for _, name := range asked {
			if mayRepeat(name) {
				choices.Repeat = append(choices.Repeat, name)
			} else {
				choices.Keep = append(choices.Keep, name)
			}
		}
		ctx := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: choices})
		plan, err := l.operator().PlanRedo(ctx, id, from)
		if asked = nil; err != nil && insists.MatchString(err.Error()) { // a step that has not succeeded has no result to keep
			name := insists.FindStringSubmatch(err.Error())[1]
			if wouldHappenTwice(name, err) {
				l.isGivenUp, l.acts = true, append(l.acts, "give up")
				return
			}
			choices.Keep, choices.Repeat = slices.DeleteFunc(choices.Keep, func(x string) bool { return x == name }), append(choices.Repeat, name)
			continue
		}
		if l.must(err); err != nil {
			return
		}
		if l.endsEarly && from == "" && keepsARefusal(*plan) { // the operator has canceled that child, and does not want it anew
			if in := l.info(id); in.Status == engine.StatusParked {
				l.cancelRun(&in)
				return
			}
		}
		if asked = plan.Undecided(); len(asked) == 0 {
			l.announce(plan)
			l.must(l.operator().Redo(ctx, id, from, plan.Digest))
			return
		}
	}
	l.expect(false, "no choice ends the questions: %+v", choices)
}

// keepsARefusal reports whether a plan, or that of a child, says that a step keeps its error.
func keepsARefusal(plan engine.RedoPlan) bool {
	return plan.KeptRefusal != "" || slices.ContainsFunc(plan.Children, keepsARefusal)
}

// wouldHappenTwice reports whether a redo insists on repeating a step that has happened (rare-cases.md): a delegate that has succeeded after the
// failure of its run, or a closure that shares its name with a refused one.
func wouldHappenTwice(name string, refusal error) bool {
	return verb(name) == migrate || strings.Contains(refusal.Error(), "the child workflow") && !mayRepeat(name)
}

// announce tells the partner what a plan foresees.
func (l *life) announce(plan *engine.RedoPlan) {
	text, _ := json.Marshal(plan.Steps)
	decision := fmt.Sprintf("the plan for %s from %q: %s", plan.Run, plan.From, text)
	l.decisions = append(l.decisions, decision)
	l.note("%s", decision)
	l.partner.with(func() { l.announceSteps(plan.Steps) })
	for i := range plan.Children {
		l.announce(&plan.Children[i])
	}
}

var number = regexp.MustCompile(`[#@].*`)

func (l *life) announceSteps(steps []engine.RedoStep) {
	for _, s := range steps {
		switch name := number.ReplaceAllString(s.Name, ""); s.Fate {
		case engine.RedoUndo:
			l.partner.undos[name]++
			fallthrough
		case engine.RedoAgain, engine.RedoWasUndone, engine.RedoRepeat, engine.RedoReport:
			l.partner.repeats[name]++
		default:
		}
		l.announceSteps(s.Below)
	}
}
