package replay

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rewind"
)

// A run never goes on as if it had not cleaned up. A bug or a retry unwinds the code through its clean-ups, which free its locks.
// If the code later comes to a new step before those clean-ups, the run goes back: it drops them, and repeats the steps that
// are declared rewind.Repeat in their places.

const tagRepeats = 25 // step: the record keeps its place, loses its result, and gets a new unique name

// rewinds is the part of a Run for going back.
type rewinds struct {
	lastCleanUp *Step   // of this attempt
	unwound     []*Step // see unwoundSteps; nil once the run has decided
	retired     []Step  // the former selves of the dropped and the repeated steps
}

// MarkUnwound is called when the code has ended with an error, or has asked for a retry.
func (r *Run) MarkUnwound() {
	if s := r.lastCleanUp; s != nil && (r.last == s || !r.last.endsCleanUp()) && !r.Behind() {
		r.setTraits(s, s.traits|unwound)
	}
}

// endsCleanUp reports whether the run has gone on behind its clean-ups if it has come to the step.
func (s *Step) endsCleanUp() bool {
	return s.traits&cleansUp == 0 && (kinds[s.Kind].effect || s.Kind == Sleep || s.Kind == Question)
}

// unwoundSteps returns the last steps of the trail, from the first clean-up on, if an attempt has ended with an error behind them.
func (r *Run) unwoundSteps() (steps []*Step) {
	n := 0
	for _, e := range slices.Backward(r.trail) {
		s := e.step
		if e.end != nil {
			continue
		}
		if s.endsCleanUp() || s.traits&cleansUp != 0 && n == 0 && s.traits&unwound == 0 {
			break
		}
		if steps = append(steps, s); s.traits&cleansUp != 0 {
			n = len(steps)
		}
	}
	slices.Reverse(steps[:n])
	return steps[:n]
}

// HasCleanedUp reports whether GoBack has to be called before each Begin. It is called before the replay.
func (r *Run) HasCleanedUp() bool {
	r.unwound = r.unwoundSteps()
	return len(r.unwound) > 0
}

// CleanedUp says that a run would go on without something that its clean-up may have taken back.
type CleanedUp struct {
	CleanUp *Step
	// Parks is true if an operator has to decide. Otherwise the run goes on, and is reported.
	Parks bool
	next  string
}

func (c *CleanedUp) Error() string {
	if !c.Parks {
		return fmt.Sprintf("the run has cleaned up with %v, and has then gone on with %s. The clean-up may have taken back an earlier step, "+
			"such as a lock, and does not run again. Check the effects of the run, and then skip this report", c.CleanUp, c.next)
	}
	return fmt.Sprintf("the run has cleaned up with %v, and would go on with %s as if it had not. Declare the steps that the clean-up takes back, "+
		"such as a lock, with RepeatStep (repeatStep, REPEAT_STEP) and resume the run, or redo it with --repeat and the names of those steps. "+
		"Any other resume lets the run go on without them", c.CleanUp, c.next)
}

// GoBack is called before the code begins a step. It returns ErrAgain if the run has gone back, and a *CleanedUp if it cannot.
func (r *Run) GoBack(kind Kind, name string) error {
	ahead := slices.ContainsFunc(r.unwound, func(s *Step) bool { return !s.begin.done && s.stands() })
	if !ahead || r.hasResult(kind, name) {
		return nil
	}
	steps := r.unwound
	r.unwound = nil
	unknown := r.goBackTo(steps[0])
	if unknown == nil {
		return ErrAgain
	}
	last := steps[len(steps)-1]
	for _, s := range steps {
		if s.traits&cleansUp != 0 {
			last = s
		}
	}
	c := &CleanedUp{CleanUp: unknown, Parks: r.Checked && last.traits&asked == 0, next: fmt.Sprintf("the %v %q", kind, name)}
	if c.Parks {
		r.setTraits(last, last.traits|asked)
	} else {
		r.setTraits(last, last.traits&^(unwound|asked))
	}
	return c
}

// hasResult reports whether a step with a name finds a record that needs no further work, or is one of the unwound steps.
func (r *Run) hasResult(kind Kind, text string) bool {
	n := r.names[nameKey{kind.String(), text}]
	return n != nil && slices.ContainsFunc(n.records, func(s *Step) bool {
		ended := len(s.ends) > 0 || s.Kind > Call
		return !s.begin.done && (ended && s.marks&spent == 0 || slices.Contains(r.unwound, s))
	})
}

// goBackTo drops the steps from a clean-up on, and repeats the earlier steps that package rewind selects. If nothing says what
// the clean-up has taken back, it changes nothing, and returns that step. Afterwards the run is good only for CutPage.
func (r *Run) goBackTo(from *Step) (unknown *Step) {
	var steps []*Step
	var entries []rewind.Entry
	for _, e := range r.trail {
		if e.end == nil {
			steps, entries = append(steps, e.step), append(entries, e.step.Entry())
		}
	}
	plan := rewind.Rewind(entries, rewind.Cause{Reason: rewind.CleanedUp, From: slices.Index(steps, from)})
	for i, s := range steps {
		if x := plan.Steps[i]; x.Unknown && i >= plan.Begin || x.Fate == rewind.NewKey && s.Kind == Delegate {
			return s // the id of a child may be taken, so only a redo repeats a delegate
		}
	}
	for i, s := range steps[:plan.Begin] {
		if plan.Steps[i].Fate == rewind.NewKey {
			r.Repeat(s)
		}
	}
	r.Redo(from, func(*Step) bool { return false })
	return nil
}

// Repeat lets a step run again in its place, with a new key.
func (r *Run) Repeat(s *Step) { r.write(tagRepeats, uint64(s.number)) }

func (l *loader) readRepeat() {
	s := l.step()
	l.retired = append(l.retired, *s)
	for _, e := range s.ends {
		e.done = true
	}
	first := strings.TrimSuffix(s.Unique, "@"+strconv.Itoa(s.repeats+1))
	s.repeats++
	s.Unique, s.ends, s.added = first+"@"+strconv.Itoa(s.repeats+1), nil, true
	s.marks |= spent
}

// Retired returns the first ids of the results that going back has replaced. These effects are not unused.
func (r *Run) Retired(run *engine.Request) (ids []engine.ID) {
	for i := range r.retired {
		ids = append(ids, r.retired[i].FirstID(0, run)) // only questions depend on the origin
	}
	return ids
}
