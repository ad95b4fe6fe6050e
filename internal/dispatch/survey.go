package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// A replay stops at its first difference. An operator who accepts that difference must know of the others. So a further dry pass, the
// survey, goes on as an accepted replay would, and lists them all. They are added to the message, and are the plan of a resume with --accept.

// survey is the part of a rehearsal for that pass.
type survey struct {
	concluded bool // the code has come to its frontier or to its end, so it does not reach the other records
	differences

	undos    map[int]*replay.ReviewedUndo // nil unless the survey is a review: see review.go
	reviewed map[int]replay.ReviewedStep
}

// differences has the lists of an engine.AcceptPlan, with a name for each step.
type differences engine.AcceptPlan

// examine is called at the end of the pass.
func (s *survey) examine(trail *replay.Run) {
	s.concluded = s.concluded || trail.AtFrontier()
	if s.undos != nil {
		s.reviewed = trail.Review(s.undos)
	}
	certain := len(trail.Accepted())
	_ = trail.Finish() // the survey accepts each conflict
	s.differences = differences{}
	for i, c := range trail.Accepted() {
		switch name := c.Step.NameInPlan(); {
		case !c.Missing():
			s.Changed = append(s.Changed, name)
		case s.concluded || i < certain:
			s.Abandons = append(s.Abandons, name)
		default:
			s.Unproven = append(s.Unproven, name)
		}
	}
}

// differences surveys a run. It tries the other placeholders if the code does not go on with the empty ones.
func (x *Rehearser) differences(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (*differences, error) {
	var best *survey
	for _, kind := range []passKind{emptyResults, otherResults} {
		h, err := x.pass(ctx, &rehearsal{saved: saved, stallAfter: stallAfter, kind: kind, owned: map[int]bool{}, survey: &survey{}})
		if err != nil {
			return nil, err
		}
		h.result()
		for _, s := range h.met {
			h.survey.Runs = append(h.survey.Runs, s.name)
		}
		if best == nil || h.survey.concluded && (!best.concluded || len(h.survey.Abandons) < len(best.Abandons)) {
			best = h.survey
		}
		if h.placeholders == 0 || !h.c.types[saved.Workflow].OtherPlaceholders || best.concluded && best.Abandons == nil {
			break
		}
	}
	return &best.differences, nil
}

// include adds a conflict, which may be nil, if the survey has not come to it.
func (d *differences) include(c *replay.Conflict) {
	if c == nil {
		return
	}
	add := func(list *[]string, name string) {
		if !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	if name := c.NewStep(); name != "" && len(d.Runs) == 0 {
		d.Runs = []string{name}
	}
	switch name := c.Step.NameInPlan(); {
	case c.Reason == replay.OwnerUnknown:
	case !c.Missing():
		add(&d.Changed, name)
	case !slices.Contains(d.Unproven, name):
		add(&d.Abandons, name)
	}
}

// addedTo returns a message with sentences for all differences, unless the message or the further names have each step already.
func (d *differences) addedTo(message string, named []string) string {
	if !slices.ContainsFunc(slices.Concat(d.Runs, d.Changed, d.Abandons, d.Unproven), func(name string) bool {
		return name != replay.InputInPlan && !strings.Contains(message, strconv.Quote(name)) && !slices.Contains(named, name)
	}) {
		return message
	}
	for _, list := range []struct {
		title string
		names []string
	}{
		{"New steps that would run", d.Runs},
		{"Changed steps", d.Changed},
		{"Steps that have happened, and are no longer reached", d.Abandons},
		{"Steps that have happened, and may no longer be reached", d.Unproven},
	} {
		if len(list.names) > 0 {
			message += ". " + list.title + ": " + counted(list.names)
		}
	}
	return message
}

// The bounds of a list, in a message and in a plan.
const (
	mostNamesShown = 10
	mostPlanBytes  = 1800
)

// counted returns `"aml", "collect" (3 times)`.
func counted(names []string) string {
	times := map[string]int{}
	for _, name := range names {
		times[name]++
	}
	var parts []string
	for i, name := range distinct(names) {
		if i == mostNamesShown {
			return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), len(times)-i)
		}
		if parts = append(parts, strconv.Quote(name[:min(len(name), 100)])); times[name] > 1 {
			parts[i] += fmt.Sprintf(" (%d times)", times[name])
		}
	}
	return strings.Join(parts, ", ")
}

// distinct returns each name once, in the order of their first occurrences.
func distinct(names []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		known := seen[name]
		seen[name] = true
		return known
	})
}

// plan returns the first names of each list. A run of edition 2 is parked again for the others.
func (d *differences) plan() *engine.AcceptPlan {
	first := func(names []string) []string {
		names, size := distinct(names), 0
		for i, name := range names {
			if size += len(name) + 3; size > mostPlanBytes {
				return names[:i]
			}
		}
		return names
	}
	return &engine.AcceptPlan{Runs: first(d.Runs), Abandons: first(d.Abandons), Changed: first(d.Changed), Unproven: first(d.Unproven)}
}

// survey completes the reason to park a run, which may be nil, whose replay differs. The code has returned.
func (r *Run) survey() {
	if r == nil {
		return
	}
	g := r.attempt.progress.Load()
	r.c.mu.Lock()
	differs := r.differsAt != nil && g.fault != nil && !r.asksOperator
	r.c.mu.Unlock()
	if !differs {
		return
	}
	r.attempt.noteProgress()
	all := &differences{}
	_ = r.rehearse(func(ctx context.Context, x *Rehearser, saved *engine.SavedRun) error { // without a survey the plan has the first difference
		found, err := x.differences(ctx, saved, proofStallsAfter)
		all = cmp.Or(found, all)
		return err
	})
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	all.include(r.conflict)
	r.plan, g.fault = all.plan(), new(*g.fault)
	g.fault.Message = all.addedTo(g.fault.Message, nil)
}

// reportAbandoned tells operators at once of the effects that an accepted replay has left behind, if the run, which may be nil,
// stays open. The engine reports each of them, with its undo, when the run ends.
func (r *Run) reportAbandoned(end ending) {
	if r == nil {
		return
	}
	var names []string
	r.c.mu.Lock()
	for _, c := range r.replay.Accepted() {
		if c.Missing() {
			names = append(names, c.Step.NameInPlan())
		}
	}
	staysOpen := end.how == rests || end.Retry != nil
	r.c.mu.Unlock()
	if names != nil && staysOpen {
		_ = r.attempt.reportEffect(r.idOf("abandoned", names[0]), fmt.Sprintf("an operator has accepted a replay that differs, and the run goes on "+
			"without these effects, which have happened: %s. Check whether a new step has repeated one, and then skip this report", counted(names))) // if it is refused, so is the attempt
	}
}
