package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rewind"
)

// A run never goes on as if it had not cleaned up. A bug or a retry unwinds the code through its clean-ups, which free its locks.
// If the code later comes to a new step before those clean-ups, the run goes back: it drops them, and repeats the steps that
// are declared rewind.Repeat in their places.

// rewinds is the part of a Run for going back.
type rewinds struct {
	lastCleanUp   *Step   // of this attempt
	hasGoneOn     bool    // behind lastCleanUp
	hasLeftErrors bool    // see leaveErrorsBehind
	cleanUps      []*Step // see lastCleanUps; nil once the run has decided
	// Describe completes Step.Entry with what only the engine has recorded, such as an undo.
	Describe func(*Step) rewind.Entry
	wouldAsk error
	retired  []Step // the former selves of the dropped and the repeated steps
}

// MarkUnwound is called when the code has ended with an error, or has asked for a retry. Before the frontier it marks only an added clean-up, also one
// that a crash has kept an earlier attempt from marking.
func (r *Run) MarkUnwound() {
	isPast := r.IsExact() && r.hasGoneOn // also if the last step is a read
	if s := r.lastCleanUp; s != nil && !isPast && (r.last == s || !r.last.endsCleanUp()) && (s.begin == nil || s.added && s.repeats == 0 || !r.Behind()) {
		r.setTraits(s, s.traits|unwound)
	}
	if s := r.lastCleanUp; s != nil && r.Strict && r.hasGoneOn && !r.Behind() {
		r.setTraits(s, s.traits|precedesError)
	}
}

// unmarkIfRenewed takes the mark from the last clean-ups if none of them has had an effect, and one begins again. No error has followed
// that new beginning, so a later replay has nothing to go back over.
func (r *Run) unmarkIfRenewed(s *Step) {
	otherStands := func(x *Step) bool { return x != s && x.stands() }
	if s.renewed && slices.Contains(r.cleanUps, s) && !slices.ContainsFunc(r.cleanUps, otherStands) {
		last := lastOf(r.cleanUps)
		r.setTraits(last, last.traits&^(unwound|asked))
	}
}

// endsCleanUp reports whether the run has gone on behind its clean-ups if it has come to the step.
func (s *Step) endsCleanUp() bool {
	return s.traits&cleansUp == 0 && (kinds[s.Kind].effect || s.Kind == Sleep || s.Kind == Question)
}

// lastCleanUps returns the steps that were recorded last, from the first clean-up on. They lie before the frontier if they have
// followed the error of an added step.
func (r *Run) lastCleanUps() []*Step {
	if !slices.ContainsFunc(r.steps, func(s *Step) bool { return s.traits&cleansUp != 0 }) {
		return nil
	}
	steps := r.liveSteps()
	slices.SortFunc(steps, func(x, y *Step) int { return cmp.Compare(x.begin.number, y.begin.number) })
	first := len(steps)
	for i, s := range slices.Backward(steps) {
		if s.endsCleanUp() {
			break
		}
		if s.traits&cleansUp != 0 {
			first = i
		}
	}
	return steps[first:]
}

// lastOf returns the last clean-up among some steps, which has their marks, or an empty step.
func lastOf(cleanUps []*Step) *Step {
	for _, s := range slices.Backward(cleanUps) {
		if s.traits&cleansUp != 0 {
			return s
		}
	}
	return &Step{}
}

// unwoundSteps returns lastCleanUps if an attempt has ended with an error behind them.
func (r *Run) unwoundSteps() []*Step {
	if steps := r.lastCleanUps(); lastOf(steps).traits&unwound != 0 {
		return steps
	}
	return nil
}

// liveSteps returns the steps of the trail in its order.
func (r *Run) liveSteps() (steps []*Step) {
	for _, e := range r.trail {
		if e.end == nil {
			steps = append(steps, e.step)
		}
	}
	return steps
}

// keepUnwound moves the mark of the unwound clean-ups to the last one that a redo from a step leaves in the trail.
func (r *Run) keepUnwound(from *Step) {
	left := slices.DeleteFunc(r.unwoundSteps(), func(s *Step) bool { return s.begin.place >= from.begin.place })
	if last := lastOf(left); last.traits&cleansUp != 0 {
		r.setTraits(last, last.traits|unwound)
	}
}

// FirstUnwound returns the first of the clean-ups behind which the last attempt has ended with an error, or nil.
func (r *Run) FirstUnwound() *Step {
	if steps := r.unwoundSteps(); len(steps) > 0 {
		return steps[0]
	}
	return nil
}

// HasCleanedUp reports whether GoBack has to be called before each Begin. It is called before the replay.
func (r *Run) HasCleanedUp() bool {
	r.cleanUps = r.lastCleanUps()
	return len(r.cleanUps) > 0 || r.Strict && slices.ContainsFunc(r.steps, (*Step).takesBack)
}

// CleanedUp says that a run would go on without something that its clean-up may have taken back.
type CleanedUp struct {
	CleanUp *Step
	// Parks is true if an operator has to decide. Otherwise the run goes on, and is reported.
	Parks bool
	// Steps has the names about which that operator is asked.
	Steps  []string
	next   string
	strict bool
	// MayBeAdded is true if no error is known to have led to the clean-up, so that another release may fit.
	MayBeAdded bool
	// isDeclarable is true if declarations answer the question: see mayDeclare.
	isDeclarable bool
}

func (c *CleanedUp) Error() string {
	if !c.Parks {
		return fmt.Sprintf("the run has cleaned up with %v, and has then gone on with %s. The clean-up may have taken back an earlier step, "+
			"such as a lock, and does not run again. Check the effects of the run, and then skip this report", c.CleanUp, c.next)
	}
	if name := c.CleanUp.NameInQuestion(); c.strict && c.CleanUp.Kind == Delegate && slices.Equal(c.Steps, []string{name}) {
		return fmt.Sprintf("the run has cleaned up with %v, and would go on with %s as if it had not. Resume the run with --repeat for %q, "+
			"so that it takes its locks again, and cleans up once more", c.CleanUp, c.next, name)
	}
	text := fmt.Sprintf("the run has cleaned up with %v, and would go on with %s as if it had not. Resume the run with --repeat for each step that "+
		"the clean-up takes back, such as a lock, and with --keep for the others: %q", c.CleanUp, c.next, c.Steps)
	if c.isDeclarable {
		text += ". Or declare those steps with RepeatStep (repeatStep, REPEAT_STEP) or KeepStep, and resume the run"
	} else if c.MayBeAdded {
		text += ". If a release has added the step, put it under Patched instead"
	}
	if !c.strict {
		text += ". Any other resume lets the run go on without them"
	}
	return text
}

// GoBack is called before the code begins a step. It returns ErrAgain if the run has gone back, and a *CleanedUp if it cannot.
// A crash may have come between a clean-up and its mark, so a run also goes back over unmarked clean-ups if it can.
// A canceled run begins no step, so its clean-ups are still right, and it only goes on before them.
// An added step is proven first, and in a dry pass it is judged by the record as it is: code that does not fit must not change the record.
func (r *Run) GoBack(kind Kind, name string, in Input, canceled, isDry bool) error {
	in = r.inFormOfRecords(kind, name, in)
	if r.isEarly(kind, name) && !r.hasFreeRecord(kind, name) {
		return nil
	}
	steps, last := r.cleanUps, lastOf(r.cleanUps)
	marked := last.traits&unwound != 0
	isAhead := func(s *Step) bool { return !s.begin.done && s.stands() && (marked || s.marks&waived == 0) }
	if !slices.ContainsFunc(steps, isAhead) || r.findsRecord(kind, name, in, marked) {
		if canceled {
			return nil
		}
		return r.askBeforeCleanUp(kind, name, in, isDry)
	}
	if !canceled && r.isAddedBeforeCleanUps(kind, name) && (isDry || r.needsProof(kind, name)) {
		return nil
	}
	if r.cleanUps = nil; canceled {
		r.waive(steps)
		return nil
	}
	unknown, names := r.goBackOver(steps)
	switch {
	case unknown == nil:
		return ErrAgain
	case !marked:
		return r.askBeforeCleanUp(kind, name, in, isDry)
	}
	c := &CleanedUp{CleanUp: unknown, Steps: names, Parks: r.Strict || r.Checked && last.traits&asked == 0, next: fmt.Sprintf("the %v %q", kind, name), strict: r.Strict}
	c.isDeclarable = r.mayDeclare(steps)
	if isDry && r.Strict && slices.ContainsFunc(r.steps, (*Step).IsNew) { // the pass judges an earlier step, at which the run will ask
		r.wouldAsk = c
		r.waive(steps)
		return nil
	}
	if c.Parks {
		r.setTraits(last, last.traits|asked)
		return c
	}
	r.setTraits(last, last.traits&^(unwound|asked))
	r.waive(steps)
	return c
}

// isAddedBeforeCleanUps reports whether a step with a name has no record, while the replay has other records than the last clean-ups before it.
func (r *Run) isAddedBeforeCleanUps(kind Kind, text string) bool {
	next := r.Unreached()
	return (&Step{Kind: kind, Name: text}).IsNamed() && next != nil && !slices.Contains(r.cleanUps, next) && !r.hasFreeRecord(kind, text)
}

// hasFreeRecord reports whether a name has a record to which the code has not come.
func (r *Run) hasFreeRecord(kind Kind, text string) bool {
	n := r.names[nameKey{kind.String(), text}]
	return n != nil && slices.ContainsFunc(n.records, func(s *Step) bool { return !s.begin.done })
}

// waive moves the frontier before some steps.
func (r *Run) waive(steps []*Step) {
	for _, s := range steps {
		r.mark(s, waived)
	}
}

// findsRecord reports whether a step with a name finds a record, or is one of the last clean-ups. If those are marked, the
// record must lie before them, and need no further work. A step that Pawl has refused has led to the clean-ups, also if a crash has lost their mark.
func (r *Run) findsRecord(kind Kind, text string, in Input, marked bool) bool {
	n := r.names[nameKey{kind.String(), text}]
	if n == nil {
		return false
	}
	records := n.records
	if i := slices.IndexFunc(records, func(s *Step) bool { return !s.begin.done && s.Input.Digest == in.Digest }); i >= 0 && kind <= Call {
		records = records[i : i+1] // Begin takes this record, and not that of a clean-up with the same name
	}
	return slices.ContainsFunc(records, func(s *Step) bool {
		if r.runsAnew(s, in) && s.traits&cleansUp == 0 {
			return false
		}
		ended := (len(s.ends) > 0 || s.Kind > Call) && s.marks&spent == 0 && s.begin.place < r.cleanUps[0].begin.place
		return !s.begin.done && (ended || !marked && !s.unbegun || slices.Contains(r.cleanUps, s))
	})
}

// goBackOver drops the last clean-ups, and repeats the earlier steps that package rewind selects. If nothing says what a
// clean-up has taken back, it changes nothing, and returns that step, with the names that an operator has to decide on. Afterwards the run is
// good only for CutPage.
func (r *Run) goBackOver(cleanUps []*Step) (unknown *Step, names []string) {
	steps, plan := r.planOver(cleanUps)
	for i, s := range steps {
		name := s.NameInQuestion()
		switch x := plan.Steps[i]; {
		case i >= plan.Begin && (x.Unknown || names != nil && r.Strict):
			if names == nil {
				names = []string{name}
			}
			return s, names
		case x.Fate == rewind.NewKey && s.Kind == Delegate && !x.Unknown: // the id of a child may be taken, so only a redo repeats it
			if s.traits&cleansUp == 0 {
				name = lastOf(cleanUps).CommonName()
			}
			return s, append(names, name)
		case x.Unknown && x.Fate == rewind.NewKey && s.Kind != Delegate:
			names = append(names, s.Numbered())
		case x.Unknown && !slices.Contains(names, name):
			names = append(names, name)
		}
	}
	for i, s := range steps[:plan.Begin] {
		if plan.Steps[i].Fate == rewind.NewKey {
			r.Repeat(s)
		}
	}
	for _, s := range cleanUps {
		fate := dropped | replaced
		if r.Describe(s).Chosen == rewind.Keep { // it happens at most once, so the next clean-up takes its record
			fate = loose
		}
		r.write(tagRedoes, uint64(s.number), uint64(fate))
	}
	return nil, nil
}

// mayDeclare reports whether the run would go back over some last clean-ups by itself if its code declared all steps. Only an operator repeats a
// delegate or decides on a past round, and the replay learns no declaration of a step that it has yet to reach.
func (r *Run) mayDeclare(cleanUps []*Step) bool {
	steps, plan := r.planOver(cleanUps)
	for i, x := range plan.Steps {
		s := steps[i]
		mayRunAgain := x.Unknown || x.Fate == rewind.NewKey || s.takesBack()
		isAsked := x.Unknown && i < plan.Begin
		ignoresDeclaration := x.Fate == rewind.NewKey || !s.begin.done
		if s.Kind == Delegate && mayRunAgain {
			return false
		}
		if r.Strict && isAsked && ignoresDeclaration {
			return false
		}
	}
	return true
}

// planOver returns the steps up to some last clean-ups, and the plan for them.
func (r *Run) planOver(cleanUps []*Step) ([]*Step, rewind.Plan) {
	earlier := slices.DeleteFunc(r.liveSteps(), func(s *Step) bool { return s.begin.place >= cleanUps[0].begin.place })
	steps := slices.Concat(earlier, cleanUps)
	entries := make([]rewind.Entry, len(steps))
	for i, s := range steps {
		entries[i] = r.Describe(s)
	}
	return steps, rewind.Rewind(entries, rewind.Cause{Reason: rewind.CleanedUp, From: len(earlier), Strict: r.Strict})
}

// FatesAfterCleanUp returns the steps that GoBack would repeat or ask about. It follows HasCleanedUp.
func (r *Run) FatesAfterCleanUp() map[*Step]engine.RedoFate {
	if !slices.ContainsFunc(r.cleanUps, (*Step).stands) {
		return nil
	}
	steps, plan := r.planOver(r.cleanUps)
	fates := map[*Step]engine.RedoFate{}
	asks := false
	for i, x := range plan.Steps {
		switch s := steps[i]; {
		case x.Unknown, x.Fate == rewind.NewKey && s.Kind == Delegate:
			fates[s], asks = engine.RedoAsks, true
		case x.Fate == rewind.NewKey:
			fates[s] = engine.RedoRepeat
		case asks && s.takesBack(): // it runs again if the answer repeats its lock
			fates[s] = engine.RedoAsks
		}
	}
	return fates
}

// MayGoBackOverDelegate reports whether GoBack needs to know the steps of a delegate. It follows HasCleanedUp.
func (r *Run) MayGoBackOverDelegate() bool {
	return r.Strict && len(r.cleanUps) > 0 && slices.ContainsFunc(r.steps, func(s *Step) bool {
		return s.Kind == Delegate && s.traits&(declaredBits|cleansUp) == 0
	})
}

// IsLastEnd reports whether the code has got the end of a step, and has begun no step since.
func (r *Run) IsLastEnd(s *Step) bool {
	return len(s.ends) > 0 && !slices.ContainsFunc(r.trail[s.ends[0].place:], func(e *event) bool { return e.end == nil })
}

// HasGoneOnBehind reports whether the code has stopped waiting for a step, and has then begun more than clean-ups.
func (r *Run) HasGoneOnBehind(s *Step) bool {
	return len(s.ends) > 0 && slices.ContainsFunc(r.trail[s.ends[0].place:], func(e *event) bool { return e.end == nil && e.step.endsCleanUp() })
}
