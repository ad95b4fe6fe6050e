package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/human"
)

// Rehearsal is the result of a rehearsal. pawl.Rehearsal describes the fields.
type Rehearsal struct {
	Summary  string    `json:"summary"`
	Misfits  []string  `json:"misfits"`
	Verdicts []Verdict `json:"verdicts"`
	Omitted  int       `json:"omitted"`
}

// Verdict counts the runs that would do the same. pawl.Verdict describes the fields.
type Verdict struct {
	Workflow string   `json:"workflow"`
	Forecast string   `json:"forecast"`
	Parked   bool     `json:"parked"`
	Added    []string `json:"added"`
	Step     string   `json:"step"`
	Reason   string   `json:"reason"`
	Count    int      `json:"count"`
	Example  string   `json:"example"`
	Detail   string   `json:"detail"`
}

// tally counts forecasts.
type tally struct {
	verdicts map[string]*Verdict
	omitted  int
}

// mostNamed bounds the verdicts of a workflow in a summary, and the misfits. Each run has its own verdict if the names of its steps have its id.
const mostNamed = 20

func (t *tally) add(run *engine.SavedRun, f dispatch.Forecast) {
	key := fmt.Sprintf("%q %t %s %q %q %s", run.Workflow, run.Parked, f.Kind, f.Added, f.Step, f.Reason)
	if t.verdicts == nil {
		t.verdicts = map[string]*Verdict{}
	}
	v := t.verdicts[key]
	if v == nil {
		v = &Verdict{Workflow: run.Workflow, Forecast: string(f.Kind), Parked: run.Parked, Added: append([]string{}, f.Added...), Step: f.Step, Reason: f.Reason}
		t.verdicts[key] = v
	}
	if v.Count++; v.Count == 1 || string(run.ID) < v.Example {
		v.Example, v.Detail = string(run.ID), f.Detail
	}
}

func (t *tally) rehearsal(ignore []string) *Rehearsal {
	r := &Rehearsal{Misfits: []string{}, Verdicts: []Verdict{}, Omitted: t.omitted}
	clauses := map[string][]string{}
	for _, v := range slices.SortedFunc(maps.Values(t.verdicts), func(x, y *Verdict) int {
		return cmp.Or(cmp.Compare(x.Workflow, y.Workflow), cmp.Compare(y.Count, x.Count), cmp.Compare(x.Example, y.Example))
	}) {
		r.Verdicts, clauses[v.Workflow] = append(r.Verdicts, *v), append(clauses[v.Workflow], v.clause())
		if names := v.unnamed(ignore); len(names) > 0 {
			r.Misfits = append(r.Misfits, v.misfit(names))
		}
	}
	var lines []string
	for _, workflow := range slices.Sorted(maps.Keys(clauses)) {
		lines = append(lines, workflow+": "+strings.Join(shortened(clauses[workflow]), "; "))
	}
	if t.omitted > 0 {
		lines = append(lines, "runs that are not rehearsed: "+human.Count(t.omitted))
	}
	r.Summary, r.Misfits = strings.Join(lines, "\n"), shortened(r.Misfits)
	return r
}

func shortened(texts []string) []string {
	if len(texts) <= mostNamed+1 {
		return texts
	}
	return append(texts[:mostNamed], fmt.Sprintf("and %s further verdicts", human.Count(len(texts)-mostNamed)))
}

// unnamed returns the names that ignore must also have, or the verdict stops a deployment. No deployment wakes a parked run.
func (v *Verdict) unnamed(ignore []string) (names []string) {
	if v.Parked || slices.Contains(ignore, v.Workflow) {
		return nil
	}
	for _, step := range v.Added {
		names = append(names, v.Workflow+"."+step)
	}
	switch {
	case verbs[dispatch.ForecastKind(v.Forecast)] == "", slices.Contains(v.Added, v.Step):
	case v.Step == "":
		names = append(names, v.Workflow)
	default:
		names = append(names, v.Workflow+"."+v.Step)
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(ignore, name) })
}

// verbs has the kinds of forecasts with which a run does not simply go on.
var verbs = map[dispatch.ForecastKind]string{
	dispatch.Differs: "would go on with a difference",
	dispatch.Parks:   "would park",
	dispatch.Fails:   "would fail",
	dispatch.Stalls:  "would stall",
	dispatch.Unknown: "cannot be followed",
}

// clause returns `12 would park at "charge": the input differs`.
func (v *Verdict) clause() string {
	var parts []string
	if len(v.Added) == 1 {
		parts = append(parts, "would run the new step "+quoted(v.Added))
	} else if len(v.Added) > 1 {
		parts = append(parts, "would run the new steps "+quoted(v.Added))
	}
	if verb := verbs[dispatch.ForecastKind(v.Forecast)]; verb != "" && v.Step != "" {
		parts = append(parts, fmt.Sprintf("%s at %q", verb, v.Step))
	} else if verb != "" {
		parts = append(parts, verb+" before the first step")
	}
	text := strings.Join(parts, " and ")
	switch {
	case v.Parked:
		text = "parked " + cmp.Or(text, "would go on") + " after a resume"
	case text == "" && v.Count == 1:
		text = "goes on"
	case text == "":
		text = "go on"
	}
	if v.Reason != "" {
		text += ": " + v.Reason
	}
	return human.Count(v.Count) + " " + text
}

func (v *Verdict) misfit(names []string) string {
	example := v.Workflow + "/" + v.Example
	if detail, _, _ := strings.Cut(v.Detail, "\n"); detail != "" {
		example += ": " + detail
	}
	advice := "If you mean that, ignore " + quoted(names)
	if dispatch.ForecastKind(v.Forecast) == dispatch.Parks {
		advice = "Keep the old code for these runs with Patched. To deploy and let them park, ignore " + quoted(names)
	}
	return fmt.Sprintf("of the runs of %s, %s (%s). %s", v.Workflow, v.clause(), human.Visible(example, ""), advice)
}

func quoted(names []string) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = strconv.Quote(name)
	}
	return strings.Join(texts, ", ")
}
