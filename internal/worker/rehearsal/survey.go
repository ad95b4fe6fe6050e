package rehearsal

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A replay stops at its first difference. An operator who accepts that difference must know of the others. So a further dry pass, the
// survey, continues as an accepted replay would, and lists them all. They are added to the message, and are the plan of a resume with --accept.

// survey is the state of that pass.
type survey struct {
	concluded bool // the code has come to its frontier or to its end, so it does not reach the other records
	Differences

	undos    map[int]*replay.ReviewedUndo // nil unless the survey is a review
	reviewed map[int]replay.ReviewedStep
}

// Differences has the lists of an engine.AcceptPlan, with a name for each step.
type Differences engine.AcceptPlan

// examine is called at the end of the pass.
func (s *survey) examine(trail *replay.Run) {
	s.concluded = s.concluded || trail.AtFrontier()
	if s.undos != nil {
		s.reviewed = trail.Review(s.undos)
	}
	certain := len(trail.Accepted())
	_ = trail.Finish() // the survey accepts each conflict
	s.Differences = Differences{Causes: s.Causes}
	for i, c := range trail.Accepted() {
		switch name := c.Step.NameInPlan(); {
		case !c.Missing():
			s.Changed = append(s.Changed, name)
		case s.concluded, i < certain, i == certain && replacesWait(trail.Last(), c.Step):
			s.Abandons = append(s.Abandons, name)
		default:
			s.Unproven = append(s.Unproven, name)
		}
	}
}

// replacesWait reports whether the pass stands at a new sleep or question, in the place of a record of that kind. No pass gets beyond such a step.
func replacesWait(last, record *replay.Step) bool {
	return last != nil && last.IsNew() && last.Kind == record.Kind && (last.Kind == replay.Sleep || last.Kind == replay.Question)
}

// NoteCause is called when the code continues past a difference that the SDK has found. The pass may be nil.
func (p *Pass) NoteCause(cause string) {
	if p != nil && p.survey != nil && p.forecast.Kind == "" && !slices.Contains(p.survey.Causes, cause) {
		p.survey.Causes = append(p.survey.Causes, cause)
	}
}

// Differences surveys a run. It tries the other placeholders if the code does not continue with the empty ones.
func (x *Rehearser) Differences(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (*Differences, error) {
	var best *survey
	for _, kind := range []passKind{emptyResults, otherResults} {
		p, err := x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, kind: kind, owned: map[int]bool{}, survey: &survey{}})
		if err != nil {
			return nil, err
		}
		p.result()
		for _, s := range p.met {
			p.survey.Runs = append(p.survey.Runs, s.Name)
		}
		if p.firstEffect != nil && p.missesResult {
			p.survey.Runs = append(p.survey.Runs, p.firstEffect.CommonName())
		}
		if best == nil || p.survey.concluded && (!best.concluded || len(p.survey.Abandons) < len(best.Abandons)) {
			best = p.survey
		}
		if p.placeholders == 0 || best.concluded && best.Abandons == nil {
			break
		}
	}
	return &best.Differences, nil
}

// Review surveys a run for a redo: it reports the undos and declarations that the code has for the recorded steps.
func (x *Rehearser) Review(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (*replay.Review, error) {
	s := &survey{undos: map[int]*replay.ReviewedUndo{}}
	p, err := x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, owned: map[int]bool{}, survey: s})
	if err != nil {
		return nil, err
	}
	p.result()
	return &replay.Review{Steps: s.reviewed, Complete: s.concluded}, nil
}

// ReviewedUndos returns the map in which a review collects the undos of the code, by the numbers of their steps. It is nil in other passes.
func (p *Pass) ReviewedUndos() map[int]*replay.ReviewedUndo {
	if p.survey == nil {
		return nil
	}
	return p.survey.undos
}

// Include adds a conflict, which may be nil, if the survey has not come to it.
func (d *Differences) Include(c *replay.Conflict) {
	if c == nil {
		return
	}
	add := func(list *[]string, name string) {
		if !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	if name := c.NewStep(); name != "" && (len(d.Runs) == 0 || c.Reason == replay.MayBeReplaced) { // the survey has turned off the patches that lead to such a step
		add(&d.Runs, name)
	}
	switch name := c.Step.NameInPlan(); {
	case c.Reason == replay.OwnerUnknown, c.Reason == replay.Overtaken:
	case !c.Missing():
		add(&d.Changed, name)
	case !slices.Contains(d.Unproven, name):
		add(&d.Abandons, name)
	}
}

// AddedTo returns a message with sentences for all differences, unless the message or the further names have each step already.
func (d *Differences) AddedTo(message string, named []string) string {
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
		{"Steps that already ran, and are no longer reached", d.Abandons},
		{"Recorded steps that this code may fail to reach", d.Unproven},
	} {
		if len(list.names) > 0 {
			message += ". " + list.title + ": " + Counted(list.names)
		}
	}
	return message
}

// The bounds of a list, in a message and in a plan.
const (
	mostNamesShown = 10
	mostPlanBytes  = 1800
	mostCauseBytes = 500
)

// Counted returns `"aml", "collect" (3 times)`.
func Counted(names []string) string {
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

// Plan returns the first names of each list. The run is parked again for the others.
func (d *Differences) Plan() *engine.AcceptPlan {
	first := func(names []string, most int) []string {
		names, size := distinct(names), 0
		for i, name := range names {
			if size += len(name) + 3; size > most {
				return names[:i]
			}
		}
		return names
	}
	return &engine.AcceptPlan{
		Runs: first(d.Runs, mostPlanBytes), Abandons: first(d.Abandons, mostPlanBytes), Changed: first(d.Changed, mostPlanBytes),
		Unproven: first(d.Unproven, mostPlanBytes), Causes: first(d.Causes, mostCauseBytes),
	}
}
