package repairs

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
)

// offer is a command that an error or an advice names.
type offer struct {
	name    string
	phrases []string // by which the operator recognizes it
	follow  func(*life, *engine.Info)
}

var offers = []offer{
	{"accept recorded", []string{"--accept recorded", "with its recorded results"}, (*life).acceptRecorded},
	{"accept new", []string{"--accept new"}, (*life).acceptNew},
	{"redo from the step", []string{"redo the run from this step", "redo the run from the failed step"}, (*life).redoFromStop},
	{"roll back", []string{"the replay failed before ", "Deploy code that is compatible", "Deploy a fix that is compatible"}, (*life).rollBack},
	{"repeat the charges", []string{"--repeat for each step"}, (*life).repeatCharges},
	{"declare", []string{"declare those steps"}, (*life).declareAndResume},
	{"settle instead", []string{"settle the action instead"}, (*life).settle},
	{"cancel", []string{"or cancel it", "cancel the run"}, (*life).cancelRun},
	{"resume the callee", []string{"an operator can resume"}, (*life).resumeCallee},
	{"skip", []string{"skip the run"}, (*life).skipRun},
}

// liveEachWay lives with the advised acts, and then once more for each other command that was offered in any of these lives.
func (s setting) liveEachWay(t *testing.T, repair func(*life)) (acts []string) {
	t.Helper()
	known := map[string]bool{}
	for open := []setting{s}; len(open) > 0 && !t.Failed(); open = open[1:] {
		l := open[0].live(t, repair)
		acts = append(acts, l.acts...)
		for _, detour := range l.passedBy {
			if !known[detour] {
				known[detour], s.detours = true, append(slices.Clone(open[0].detours), detour)
				open = append(open, s)
			}
		}
	}
	return acts
}

// takesDetour reports whether this life follows an offered command now. Otherwise a later life will.
func (l *life) takesDetour(detour string) bool {
	if len(l.detours) == 0 {
		l.passedBy = append(l.passedBy, detour)
	}
	if len(l.detours) == 0 || l.detours[0] != detour {
		return false
	}
	l.detours = l.detours[1:]
	l.note("the operator follows the offer: %s", detour)
	return true
}

// withRemedies returns the message of an error, and the advice that pawl runs show prints with it.
func withRemedies(f *engine.Failure) string {
	text := f.Message
	for _, c := range f.Causes {
		needsPatch := strings.HasPrefix(c.Message, "If a patch leads") // the operator knows that no patch is the cause
		if c.Is(wording.CodeHint) || c.Is(wording.CodeRemedy) && !needsPatch {
			text += " " + c.Message
		}
	}
	return text
}

// chooseOffer returns the offer that this life follows at a stop, or nil for the advised act.
func (l *life) chooseOffer(in *engine.Info, advice *report.Advice) *offer {
	text := withRemedies(in.Outcome.Failure) + advice.Text
	for i, o := range offers {
		isOffered := slices.ContainsFunc(o.phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
		if isOffered && l.takesDetour(fmt.Sprintf("%s for %v at %v", o.name, in.Request.Actor, slices.Sorted(slices.Values(in.At)))) {
			return &offers[i]
		}
	}
	return nil
}

func (l *life) acceptRecorded(in *engine.Info) {
	l.planResume(in.Request.ID)
	l.must(l.operator().ResumeAccepting(context.Background(), in.Request.ID, engine.AcceptRecorded))
}

func (l *life) acceptNew(in *engine.Info) {
	l.planResume(in.Request.ID)
	for _, name := range l.wantNewWords(in) {
		l.announceSteps([]engine.RedoStep{{Name: name, Fate: engine.RedoRepeat}})
	}
	l.must(l.operator().ResumeAccepting(context.Background(), in.Request.ID, engine.AcceptNew))
}

func (l *life) redoFromStop(in *engine.Info) {
	l.redoWith(in.Request.ID, in.At[0], engine.RedoChoices{Repeat: l.wantNewWords(in)}, nil)
}

// wantNewWords returns the changed mails of a run, and lets each of them arrive once more in its new words.
func (l *life) wantNewWords(in *engine.Info) (mails []string) {
	plan := in.Outcome.Failure.AcceptPlan()
	if plan == nil {
		return nil
	}
	for _, name := range plan.Changed {
		if verb(kindOf(name)) == mail {
			mails = append(mails, name)
			l.partner.with(func() { l.partner.corrected[name] = true })
		}
	}
	return mails
}

// repeatCharges is the answer of an operator who believes that a clean-up takes the charges back.
func (l *life) repeatCharges(in *engine.Info) {
	var choices engine.RedoChoices
	steps, err := order.Steps(l.Context(), in.Request.Actor.ID)
	l.must(err)
	for _, s := range steps {
		if strings.HasPrefix(s.Name, string(pay)) {
			choices.Repeat = append(choices.Repeat, s.Name)
		}
	}
	l.redoWith(in.Request.ID, "", choices, in.Outcome.Failure.Undeclared())
}

func (l *life) declareAndResume(in *engine.Info) {
	l.declaresAll = true
	l.deploy()
	for _, name := range l.planResume(in.Request.ID).Undecided() {
		if mayRepeat(name) {
			l.announceSteps([]engine.RedoStep{{Name: name, Fate: engine.RedoRepeat}})
		}
	}
	l.resume(in)
}

// rollBack deploys code that fits: the mails have the words in which they were sent, and the bugs of the last fitting release are back.
func (l *life) rollBack(in *engine.Info) {
	if n, err := strconv.Atoi(in.Outcome.Failure.FittingRelease()); err == nil {
		defer func(mended map[string]bool) { l.mended = mended }(l.mended)
		l.mended = l.releases[n-1].mended
	}
	l.firstWords = map[string]bool{}
	for _, input := range l.partner.inputs {
		l.firstWords[input] = true
	}
	l.deploy()
}

func (l *life) resumeCallee(in *engine.Info) {
	l.planResume(in.Request.ID)
	callees, _ := in.Outcome.Failure.ParkedCalls()
	if callees == nil { // the error names the callee in words
		callees = append(callees, l.callee())
	}
	l.must(l.operator().Resume(context.Background(), callees[0]))
}

func (l *life) cancelRun(in *engine.Info) {
	l.endEarly()
	l.must(l.operator().Cancel(context.Background(), in.Request.ID, "", false))
}

func (l *life) skipRun(in *engine.Info) {
	l.endEarly()
	l.must(l.operator().Skip(context.Background(), in.Request.ID))
}
