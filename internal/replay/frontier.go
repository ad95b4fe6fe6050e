package replay

import (
	"cmp"
	"fmt"
)

// Conflict is a difference between the code and the trail, for which a run is parked or reported.
type Conflict struct {
	Step   *Step
	Reason Reason
	Input  Input // the present input, for InputDiffers
	parks  bool  // even if the run is not checked
}

// Reason is the kind of a Conflict.
type Reason uint8

// The reasons.
const (
	InputDiffers  Reason = iota // a step has borrowed the record
	OwnerCameLate               // the run has used the borrowed result
	NotReached
	GivenUp // the code has abandoned a wait that has a recorded end
)

// Difference says what differs.
func (c *Conflict) Difference() string {
	switch c.Reason {
	case InputDiffers:
		return fmt.Sprintf("%v has the input %s, and is recorded with the input %s", c.Step, cmp.Or(c.Input.Excerpt, "null"), c.recordedInput())
	case OwnerCameLate:
		return fmt.Sprintf("%v is recorded with the input %s, but a step with another input has used its result", c.Step, c.Step.Input.Excerpt)
	case GivenUp:
		return fmt.Sprintf("the code has stopped waiting for %v, whose end it got in an earlier attempt", c.Step)
	}
	return fmt.Sprintf("%v has happened, but the code no longer reaches it", c.Step)
}

func (c *Conflict) recordedInput() string {
	text := cmp.Or(c.Step.Input.Excerpt, "null")
	if c.Input.Excerpt == c.Step.Input.Excerpt {
		text += " (the difference is in the rest of the value, in the actor or in the undo)"
	}
	return text
}

// Error says what differs, and what to do.
func (c *Conflict) Error() string {
	remedy := "or resume it with --accept recorded to go on as the code is"
	if c.Reason == InputDiffers {
		remedy = "or resume it with --accept recorded to use the recorded result, or with --accept new to run the step again " +
			"without undoing it. If the recorded input was wrong, redo the run from this step"
	}
	return fmt.Sprintf("the replay differs from the run's record: %s. Correct the code and resume the run, %s", c.Difference(), remedy)
}

// Acceptance is an operator's decision about the conflicts of the next replay. The numbers are stored.
type Acceptance uint8

// With both decisions the run goes on without the effects that its code does not reach.
const (
	AsRecorded Acceptance = iota + 1 // a step with another input keeps the record that it has borrowed
	AsNew                            // such a step is new
)

// Accept adds an operator's decision to the trail. It holds until a replay comes to the frontier.
func (r *Run) Accept(a Acceptance) {
	if r.accepts != a {
		r.accepts = a
		r.write(tagAccepts, uint64(a))
	}
}

// tryFrontier ends the replay if no recorded end is to come. No open wait has one.
func (r *Run) tryFrontier(code Code) error {
	usedUp := r.ahead() == nil && (code != Busy || r.Unordered())
	if r.atFrontier || !usedUp && (!r.asksNoMore(code) || r.Count(Held, Ready) == 0) {
		return nil
	}
	if err := r.Finish(); err != nil {
		return err
	}
	r.atFrontier, r.cursor = true, len(r.trail)
	r.Accept(0)
	return nil
}

// Finish returns the Conflict that keeps the run from ending, or nil.
func (r *Run) Finish() error {
	if err := r.settleLoans(); err != nil || r.atFrontier {
		return err
	}
	return r.checkReached(len(r.trail))
}

// settleLoans is called before anything new happens.
func (r *Run) settleLoans() error {
	for ; len(r.loans) > 0 && r.Mutant != LoansUnsettled; r.loans = r.loans[1:] {
		switch c := r.loans[0]; {
		case r.accepts != 0:
			r.rebind(c.Step, Input{})
		case c.parks || r.Checked:
			return c
		default:
			if kinds[c.Step.Kind].result {
				r.mark(c.Step, misused)
			}
			r.report = cmp.Or(r.report, c)
		}
	}
	return nil
}

// TakeReport returns the conflict with which a run has gone on, or nil. A run has at most one report, which must be recorded
// with the next page.
func (r *Run) TakeReport() *Conflict {
	if r.report != nil && r.setFlag(reported) {
		return r.report
	}
	return nil
}

// checkReached returns a Conflict if a checked run has not reached an effect before a place of the trail.
func (r *Run) checkReached(place int) error {
	for _, e := range r.trail[:place] {
		switch s := e.step; {
		case !e.isSkippedEffect():
		case r.accepts != 0:
			r.mark(s, waived)
		case r.Checked:
			return &Conflict{Step: s, Reason: NotReached}
		}
	}
	return nil
}

// isSkippedEffect reports whether the event begins an effect that stands, and that the code has not come to.
func (e *event) isSkippedEffect() bool {
	return e.end == nil && !e.done && e.step.marks&waived == 0 && e.step.stands()
}

// Unreached returns the next recorded step that the replay has before it, or nil. An error of the code is then a bug,
// since an earlier attempt has got further.
func (r *Run) Unreached() *Step {
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && !e.done && e.step.marks&(spent|waived) == 0 && r.accepts == 0 {
			return e.step
		}
	}
	return nil
}

// Replaying reports whether an earlier attempt has run the code that runs now.
func (r *Run) Replaying() bool { return !r.lastWasNew && r.ahead() != nil }

// Behind reports whether the replay has not come to all recorded events, also while it runs an added step.
func (r *Run) Behind() bool { return r.catchingUp() || r.Replaying() }

// patch counts the calls of Patched with one name.
type patch struct {
	calls int
	from  int // the first call that is true; 0 for none
}

func (r *Run) patch(name string) *patch {
	if r.patches == nil {
		r.patches = map[string]*patch{}
	}
	if r.patches[name] == nil {
		r.patches[name] = &patch{}
	}
	return r.patches[name]
}

// Patched is false for code that an earlier attempt has passed without the patch, and true from the frontier on.
// Replays is true while the run has results before it that the trail lacks.
func (r *Run) Patched(name string, replays bool) bool {
	p := r.patch(name)
	if p.calls++; p.from == 0 && !replays && r.ahead() == nil {
		p.from = p.calls
		r.write(tagPatches)
		r.writeText(name)
		r.writeNumbers(uint64(p.from))
	}
	return p.from > 0 && p.calls >= p.from
}
