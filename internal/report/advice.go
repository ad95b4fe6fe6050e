package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Advice says why an invocation has stopped, and what to do. The command line and the console both show it. The recommended act never repeats an
// effect by itself: a redo and a resume with choices show their plan first.
type Advice struct {
	Cause string `json:"cause"` // one sentence
	Text  string `json:"text"`  // the act in words, without the names of flags or buttons
	Act   Act    `json:"act"`
	// Steps has the names for the act Choose.
	Steps  []string `json:"steps,omitempty"`
	Callee string   `json:"callee,omitempty"` // with Settle: the invocation to settle, if that is not the run
	Undos  []string `json:"undos,omitempty"`  // with AwaitUndos: the ids of the ten open undos that run first
	// Commands has the command lines for blocked work and for an actor that falls behind, in the order in which Text mentions their acts.
	Commands []string `json:"commands,omitempty"`
}

// Act is the kind of an operator's act that an Advice recommends.
type Act string

// The acts.
const (
	Deploy Act = "deploy" // the run continues by itself when code joins that fits
	Choose Act = "choose" // a resume with engine.RedoChoices, or for a held method with an engine.Acceptance
	Resume Act = "resume"
	Settle Act = "settle" // see engine.Settlement
	Redo   Act = "redo"   // without a step
	Parent Act = "parent" // the advice for the run's parent holds

	None       Act = "none"        // the run has ended with an error that the application has declared
	AwaitUndos Act = "await_undos" // the run has ended, and its undos have not
	Review     Act = "review"      // skip or resume each request by its id: see engine.Passed
	Inspect    Act = "inspect"     // find out what a run waits for
)

// Advise returns nil unless a request is a run that is parked or has failed with f.
func Advise(r *engine.Request, status engine.Status, f *engine.Failure) *Advice {
	if !r.IsRun() || r.IsReport() || f == nil || status != engine.StatusParked && status != engine.StatusFailed {
		return nil
	}
	step, differs := f.DiffersAt()
	key := f.AgingKey()
	switch names := f.Undeclared(); {
	case status == engine.StatusFailed && f.Kind == engine.FailureApp && f.Code != "":
		return &Advice{Act: None, Cause: "The run ended with an error that the application declared, so this is a business outcome.", Text: "Nothing needs a repair."}
	case status == engine.StatusFailed && r.Delegation != nil:
		return &Advice{Act: Parent, Cause: "The run failed, and its parent workflow received the error.", Text: "Repair the parent. That also resumes this run."}
	case status == engine.StatusFailed:
		return &Advice{Act: Redo, Cause: "The run failed, and Pawl started its undos.", Text: "Fix the cause, and redo the run. The steps that were undone then run again."}
	case names != nil && engine.FlagOldAnswer.IsOn(f):
		return &Advice{
			Act: Choose, Steps: names, Cause: "An added step returned a new result after the run started to wait for " + quoted(names) + ", so the event that it received may refer to the old result.",
			Text: "Read the new result in the plan. Then choose: repeat the wait to get a new event, or keep the event that the run has.",
		}
	case names != nil:
		return &Advice{
			Act: Choose, Steps: names, Cause: "The run has to rewind, and the code does not say whether these steps must run again: " + quoted(names) + ".",
			Text: "Choose for each step whether it keeps its result or is repeated.",
		}
	case f.UnsettledCall() != "" && f.UnsettledCall() != r.ID.String():
		return &Advice{
			Act: Settle, Callee: f.UnsettledCall(), Cause: "A method that the run called was parked with an action in doubt: the action may or may not have taken effect.",
			Text: "Settle the call " + f.UnsettledCall() + ", or resume the run if that call has ended.",
		}
	case f.RejectionOf(nil) != "":
		return adviseRejected()
	case differs:
		return differing(step, f)
	case f.IsFor(engine.ReasonOpenDoubt):
		return adviseOpenDoubt(f)
	case engine.FlagUnconfirmed.IsOn(f) && f.RenewsNothing():
		return adviseUnconfirmed()
	case calleeWithoutResult(f) != "" || engine.FlagUnrecorded.IsOn(f):
		a := adviseUnrecorded()
		a.Callee = calleeWithoutResult(f)
		return a
	case f.AwaitsRelease() && engine.FlagUndeclared.IsOn(f):
		return &Advice{
			Act: Resume, Cause: "A step failed with an error that the code neither declares nor handles.",
			Text: "Fix the cause, and resume the run or deploy a release: both retry that step. If a later step already had an effect, redo the run from the failed step.",
		}
	case key != nil && !time.Now().Before(key.Until):
		return adviseAgedKey(key)
	case f.AwaitsRelease():
		return &Advice{Act: Deploy, Cause: "The code of the run failed.", Text: "Deploy a fix. The run then continues by itself, and no recorded step is repeated."}
	case f.PassesParked():
		return &Advice{Act: Resume, Cause: "A method or workflow that the run called is parked.", Text: "Fix the cause, and resume the run. The parked call continues too, and keeps its idempotency keys."}
	case key != nil:
		return &Advice{Act: Resume, Cause: "An action of the run failed, but may still have taken effect.", Text: fmt.Sprintf(
			"Fix the cause, and resume the run. The action keeps its idempotency key. That key is %s old: if the provider has forgotten it, settle the action instead.", ageOf(key))}
	case f.InDoubt():
		return &Advice{Act: Resume, Cause: "An action of the run failed, but may still have taken effect.", Text: "Fix the cause, and resume the run. The action keeps its idempotency key."}
	case hadNoEffect(f):
		return adviseWithoutEffect()
	}
	return &Advice{Act: Resume, Cause: "The code of the run failed.", Text: "Fix the cause or deploy a fix, and resume the run. " +
		"The resume first shows a plan with each step that will run again."}
}

// AdviseOn is Advise for one invocation with an error, whose steps are known.
func AdviseOn(in *engine.Info) *Advice {
	if HoldOf(in.Status, in.Outcome.Failure) != nil {
		return adviseHeld(in.Request, in.Outcome.Failure)
	}
	if isStoppedInDoubt(in.Request, in.Status, in.Outcome.Failure, in.Passed) {
		return adviseOpenDoubt(in.Outcome.Failure)
	}
	if in.Passed != "" {
		return advisePassed(in.Passed)
	}
	if len(in.OpenUndos) > 0 {
		return adviseOnUndos(in.OpenUndos)
	}
	a := Advise(in.Request, in.Status, in.Outcome.Failure)
	for _, d := range in.Doubts {
		if a != nil && a.Act != Settle && d.Settled && slices.Contains(in.At, d.Step) {
			return &Advice{
				Act: Settle, Cause: fmt.Sprintf("The run stopped at the result that an operator entered to settle %q.", d.Step),
				Text: "If that result is wrong or has the wrong type, settle the action again. Otherwise: " + a.Text,
			}
		}
	}
	return a
}

// adviseGroup returns the advice for the problem of which x is the oldest invocation, or nil.
func (x *Call) adviseGroup(isOutage bool) *Advice {
	if HoldOf(x.Status, x.Error) != nil {
		return adviseHeld(x.Request, x.Error)
	}
	if isStoppedInDoubt(x.Request, x.Status, x.Error, x.Passed) {
		return adviseOpenDoubt(x.Error)
	}
	if x.Passed != "" {
		return advisePassed(x.Passed)
	}
	if x.Status == engine.StatusParked && !x.Request.IsRun() && !x.Request.IsReport() && x.Error != nil && engine.FlagUnconfirmed.IsOn(x.Error) {
		return adviseUnconfirmed()
	}
	if x.Status == engine.StatusParked && x.Error != nil && x.Error.RejectionOf(nil) != "" {
		return adviseRejected()
	}
	if x.Status == engine.StatusParked && x.Error != nil && !x.Request.IsRun() && !x.Request.IsReport() && engine.FlagUnrecorded.IsOn(x.Error) {
		return adviseUnrecorded()
	}
	a := Advise(x.Request, x.Status, x.Error)
	if !isOutage || a != nil && a.Act != Resume {
		return a
	}
	if hadNoEffect(x.Error) {
		return adviseWithoutEffect()
	}
	a = &Advice{Act: Resume, Cause: "Actions failed with this error, but may still have taken effect.", Text: "Fix the cause, and resume the parked work. Each action keeps its idempotency key."}
	if key := x.Error.AgingKey(); key != nil {
		a.Text += fmt.Sprintf(" The oldest of these keys is %s old: if the provider has forgotten a key, settle that action instead.", ageOf(key))
	}
	return a
}

func adviseAgedKey(key *engine.AgingKey) *Advice {
	return &Advice{
		Act: Settle, Cause: fmt.Sprintf("The action %q may have taken effect, and its provider may have forgotten its idempotency key, which is %s old.", key.Step, ageOf(key)),
		Text: "Ask the provider what happened to the request with that key, and record the answer: settle the action. Another attempt could do the work twice.",
	}
}

func adviseRejected() *Advice {
	return &Advice{Act: Settle, Cause: "The code rejected the outcome that an operator entered for an action, " +
		"so that settlement does not count.", Text: "Settle the action again. The error says what was wrong."}
}

func adviseUnconfirmed() *Advice {
	return &Advice{
		Act: Settle, Cause: "An action that must run at most once may or may not have taken effect.",
		Text: "Ask its provider whether it took effect, and record the answer: settle the action. A resume does not retry it.",
	}
}

// isStoppedInDoubt reports whether adviseOpenDoubt holds. A client that was answered has learned of the doubt, and so still expects the work.
func isStoppedInDoubt(r *engine.Request, status engine.Status, f *engine.Failure, passed engine.Passed) bool {
	isWanted := passed == "" || passed == engine.CallerGone && !r.Nested()
	return status == engine.StatusParked && f.IsFor(engine.ReasonOpenDoubt) && isWanted
}

func adviseOpenDoubt(f *engine.Failure) *Advice {
	if f.AwaitsSettlement() {
		return &Advice{
			Act: Settle, Cause: "An action may or may not have taken effect, and the code was about to continue as if it had not.",
			Text: "Ask its provider whether it took effect, and record the answer: settle the action.",
		}
	}
	return &Advice{
		Act: Resume, Cause: "A call or a child failed with an action that may have taken effect, and the code was about to continue as if it had not.",
		Text: "Resume to retry it with the same idempotency keys. Or ask the provider, undo by hand what took effect, and resume with --accept recorded.",
	}
}

func adviseUnrecorded() *Advice {
	return &Advice{
		Act: Settle, Cause: "An action took effect, but Pawl could not record its result.",
		Text: "A resume or the next release runs the action again, with the same idempotency key. If that would repeat its effect, settle the action with its result before you deploy the fix.",
	}
}

// calleeWithoutResult returns the id of the parked callee whose action has no recorded result, or "" if f passes on no such error.
func calleeWithoutResult(f *engine.Failure) string {
	for _, cause := range f.Causes {
		if id := calleeWithoutResult(cause); id != "" {
			return id
		}
	}
	if f.Is(engine.ErrParked) && wrapsUnrecorded(f) {
		return f.Invocation
	}
	return ""
}

// wrapsUnrecorded finds the mark at any depth, since the code of a caller may have wrapped the error in others with codes.
func wrapsUnrecorded(f *engine.Failure) bool {
	return engine.FlagUnrecorded.IsOn(f) || slices.ContainsFunc(f.Causes, wrapsUnrecorded)
}

func advisePassed(how engine.Passed) *Advice {
	a := &Advice{Act: Review, Text: "Skip the request, or resume it alone if its work is still wanted."}
	switch how {
	case engine.Overtaken:
		a.Cause = "Later requests to the actor ran while this request was parked, so a resume could overwrite their work."
	case engine.CallerGone:
		a.Cause = "The caller continued or ended without the request, and does not expect its effects."
	default:
		a.Cause = "Later requests to the actor may have run while this request was parked: Pawl cannot tell from its records."
	}
	return a
}

func adviseOnUndos(open []engine.ID) *Advice {
	const most = 10
	a := &Advice{
		Act: AwaitUndos, Cause: "The run ended, but some of its undos or children are still open.",
		Text: "If an undo keeps failing, fix the cause. If an undo is parked, also resume that undo.",
	}
	for _, id := range open[max(0, len(open)-most):] {
		a.Undos = append(a.Undos, id.String())
	}
	return a
}

func ageOf(k *engine.AgingKey) string { return max(time.Since(k.Since), 0).Round(time.Second).String() }

func differing(step string, f *engine.Failure) *Advice {
	fitting, plan := f.FittingRelease(), f.AcceptPlan()
	a := &Advice{Act: Deploy, Cause: "Nondeterministic replay: the deployed code does not match the run's recorded steps", Text: "Deploy code that is compatible with these steps."}
	if step != "" {
		a.Cause += fmt.Sprintf(", first at %q", step)
	}
	if engine.FlagFitsWithBug.IsOn(f) {
		a.Text = fmt.Sprintf("Deploy a fixed version of the release %s. That release matches these steps, but then hit a bug, or a step that a redo kept.", fitting)
	} else if fitting != "" {
		a.Text = fmt.Sprintf("Deploy a fix that is compatible with these steps, or run the release %s beside the present one until the run ends.", fitting)
	}
	a.Cause, a.Text = a.Cause+".", a.Text+" The run then continues by itself."
	if plan != nil && plan.InDoubt != nil {
		a.Act, a.Text = Settle, a.Text+" Or ask the provider what happened to "+quoted(plan.InDoubt)+" with the recorded input, and settle the action."
	} else if plan != nil && plan.Changed != nil {
		a.Text += " If the recorded input has the machine's time or a random value, no code can match it: fix the code, and resume the run with its recorded results."
	}
	return a
}

func quoted(names []string) string {
	list := make([]string, len(names))
	for i, name := range names {
		list[i] = strconv.Quote(name)
	}
	return strings.Join(list, ", ")
}
