package report

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/engine"
)

// Advice says why a run has stopped, and what to do. The command line and the console both show it. The recommended act never repeats an
// effect by itself: a redo and a resume with choices show their plan first.
type Advice struct {
	Cause string `json:"cause"` // one sentence
	Text  string `json:"text"`  // the act in words, without the names of flags or buttons
	Act   Act    `json:"act"`
	// Steps has the names for the act Choose.
	Steps []string `json:"steps,omitempty"`
}

// Act is the kind of an operator's act that an Advice recommends.
type Act string

// The acts.
const (
	Deploy Act = "deploy" // the run goes on by itself when code joins that fits
	Choose Act = "choose" // a resume with engine.RedoChoices
	Resume Act = "resume"
	Redo   Act = "redo"   // without a step
	Parent Act = "parent" // the advice for the run's parent holds
)

// Advise returns nil unless a request is a run that is parked or has failed with f.
func Advise(r *engine.Request, status engine.Status, f *engine.Failure) *Advice {
	if !r.IsRun() || r.IsReport() || f == nil || status != engine.StatusParked && status != engine.StatusFailed {
		return nil
	}
	step, differs := f.DiffersAt()
	switch names := f.Undeclared(); {
	case status == engine.StatusFailed && r.Delegation != nil:
		return &Advice{Act: Parent, Cause: "The run has failed, and its parent has got the error.", Text: "Repair the parent, which resumes this run."}
	case status == engine.StatusFailed:
		return &Advice{Act: Redo, Cause: "The run has failed, and has sent its undos.", Text: "Remove the cause, and redo the run. The steps that were undone happen again."}
	case names != nil:
		return &Advice{
			Act: Choose, Steps: names, Cause: "The run has to go back, and the code does not say whether these steps must happen again: " + quoted(names) + ".",
			Text: "Choose for each step whether it keeps its result or is repeated.",
		}
	case differs:
		return differing(step, f.FittingRelease())
	case f.InDoubt():
		return &Advice{Act: Resume, Cause: "An action of the run has failed, and may have happened.", Text: "Remove the cause, and resume the run. The action keeps its idempotency key."}
	}
	return &Advice{Act: Resume, Cause: "The code of the run has failed.", Text: "Remove the cause or deploy a correction, and resume the run. No recorded step is repeated."}
}

func differing(step, fitting string) *Advice {
	a := &Advice{Act: Deploy, Cause: "The deployed code does not fit the steps that the run has recorded", Text: "Deploy code that fits these steps."}
	if step != "" {
		a.Cause += fmt.Sprintf(", first at %q", step)
	}
	if fitting != "" {
		a.Text = fmt.Sprintf("Deploy a correction that fits these steps, or run the release %s beside the present one until the run has ended.", fitting)
	}
	a.Cause, a.Text = a.Cause+".", a.Text+" The run then goes on by itself."
	return a
}

func quoted(names []string) string {
	list := make([]string, len(names))
	for i, name := range names {
		list[i] = strconv.Quote(name)
	}
	return strings.Join(list, ", ")
}
