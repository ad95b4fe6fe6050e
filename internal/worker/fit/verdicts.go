package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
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
	verdicts  map[string]*cause
	omitted   int
	hasParked bool
	language  string // of the code
}

// mostNamed bounds the verdicts of a workflow in a summary, and the misfits.
const mostNamed = 20

func (t *tally) add(run *engine.SavedRun, f rehearsal.Forecast) {
	if t.verdicts == nil {
		t.verdicts = map[string]*cause{}
	}
	v := &cause{Verdict: Verdict{Workflow: run.Workflow, Forecast: string(f.Kind), Parked: run.Parked, Added: f.Added, Step: f.Step, Reason: f.Reason}}
	t.hasParked = t.hasParked || run.Parked
	key := v.key()
	t.verdicts[key] = cmp.Or(t.verdicts[key], v)
	t.verdicts[key].add(1, string(run.ID), f.Detail, f.Values)
}

// key is equal for the verdicts of runs that would do the same.
func (v *Verdict) key() string {
	return fmt.Sprintf("%q %t %s %q %q %s", v.Workflow, v.Parked, v.Forecast, v.Added, v.Step, v.Reason)
}

// add counts further runs. The example of a verdict is the run with the lowest id.
func (v *cause) add(runs int, example, detail, values string) {
	if v.Count == 0 || example < v.Example {
		v.Example, v.Detail, v.values = example, detail, values
	}
	v.Count += runs
}

func (t *tally) rehearsal(ignore []string) *Rehearsal {
	r := &Rehearsal{Misfits: []string{}, Verdicts: []Verdict{}, Omitted: t.omitted}
	clauses := map[string][]string{}
	for _, v := range slices.SortedFunc(slices.Values(causesOf(t.verdicts, ignore)), func(x, y *cause) int {
		return cmp.Or(cmp.Compare(x.Workflow, y.Workflow), cmp.Compare(y.Count, x.Count), cmp.Compare(x.Example, y.Example))
	}) {
		clause := v.clause()
		if v.Parked && v.Reason != "" { // no misfit names this run
			clause += " (" + v.exampleWithDetail() + ")"
		}
		r.Verdicts, clauses[v.Workflow] = append(r.Verdicts, v.withValues()), append(clauses[v.Workflow], clause)
		if len(v.toIgnore) > 0 {
			r.Misfits = append(r.Misfits, v.misfit(v.toIgnore, wording.SpellingOf(t.language)))
		}
	}
	var lines []string
	for _, workflow := range slices.Sorted(maps.Keys(clauses)) {
		lines = append(lines, workflow+": "+strings.Join(shortened(clauses[workflow]), "; "))
	}
	if t.hasParked {
		lines = append(lines, "the deployment itself resumes the parked runs that wait for a fix; pawl problems names the others")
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

// unnamed returns the steps that ignore must also name, or the verdict stops a deployment; "" stands for the whole workflow.
// A parked run stops no deployment, since that run has stopped already.
func (v *Verdict) unnamed(ignore []string) []string {
	if v.Parked || slices.Contains(ignore, v.Workflow) {
		return nil
	}
	steps := slices.Clone(v.Added)
	if verbs[rehearsal.ForecastKind(v.Forecast)] != "" && !slices.Contains(v.Added, v.Step) {
		steps = append(steps, v.Step)
	}
	return slices.DeleteFunc(steps, func(step string) bool { return isIgnored(v.Workflow, step, ignore) })
}

// verbs has the kinds of forecasts with which a run does not simply continue.
var verbs = map[rehearsal.ForecastKind]string{
	rehearsal.Parks:   "would park",
	rehearsal.Fails:   "would fail",
	rehearsal.Stalls:  "would stall",
	rehearsal.Unknown: "cannot be followed",
}

// clause returns `12 would park at "charge": the input differs`.
func (v *Verdict) clause() string {
	var parts []string
	if len(v.Added) == 1 {
		parts = append(parts, "would run the new step "+quoted(v.Added))
	} else if len(v.Added) > 1 {
		parts = append(parts, "would run the new steps "+quoted(v.Added))
	}
	if verb := verbs[rehearsal.ForecastKind(v.Forecast)]; verb != "" && v.Step != "" {
		parts = append(parts, fmt.Sprintf("%s at %q", verb, v.Step))
	} else if verb != "" {
		parts = append(parts, verb+" before the first step")
	}
	text := strings.Join(parts, " and ")
	switch {
	case v.Parked:
		text = "parked " + cmp.Or(text, "would continue") + " after a resume"
	case text == "" && v.Count == 1:
		text = "continues"
	case text == "":
		text = "continue"
	}
	if v.Reason != "" {
		text += ": " + v.Reason
	}
	return human.Count(v.Count) + " " + text
}

func (v *Verdict) exampleWithDetail() string {
	example := v.Workflow + "/" + v.Example
	if detail, _, _ := strings.Cut(v.Detail, "\n"); detail != "" {
		example += ": " + detail
	}
	return human.Visible(example, "")
}

func (v *Verdict) misfit(names []string, s *wording.Spelling) string {
	ignore := "add " + quoted(names) + " to " + s.Ignored
	advice := "If you intend that, " + ignore
	if rehearsal.ForecastKind(v.Forecast) == rehearsal.Parks {
		advice = "Keep the old code for these runs under " + s.Patched + ". To deploy anyway and let them park, " + ignore
		if v.Reason == rehearsal.ReasonError {
			advice = "Fix the error. If the new code cannot handle these runs, keep their old code under " + s.Patched + ". " +
				"To deploy anyway and let them park, " + ignore
		}
	}
	if v.Reason == rehearsal.ReasonError && v.Step != "" {
		advice = fmt.Sprintf("The error may be in the code after the step %q. %s", v.Step, advice)
	}
	if rehearsal.MayBeRenamed(v.Reason) {
		advice = "Renamed the step? " + s.FormerStep(v.Step, "") + ". Added it? " + advice
	}
	return fmt.Sprintf("of the runs of %s, %s (%s). %s", v.Workflow, v.clause(), v.exampleWithDetail(), advice)
}

func quoted(names []string) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = strconv.Quote(name)
	}
	return strings.Join(texts, ", ")
}

// cause is a verdict in which patterns stand for the names of steps that contain ids.
type cause struct {
	Verdict
	toIgnore []string // the names that the check must also ignore, or the verdict stops a deployment
	values   string   // of the example; a summary and a misfit lack them, since a pipeline prints those
}

func (v *cause) withValues() Verdict {
	shown := v.Verdict
	if v.values != "" {
		shown.Detail += ". The values: " + v.values
	}
	return shown
}

// causesOf merges the verdicts that differ only in the ids in their names. Ignored verdicts stay apart from the others.
func causesOf(verdicts map[string]*cause, ignore []string) []*cause {
	usages := map[string][]human.Usage{}
	for _, v := range verdicts {
		usages[v.Workflow] = append(usages[v.Workflow], human.Usage{Names: append(slices.Clip(v.Added), v.Step), Runs: v.Count})
	}
	patterns := map[string]map[string]string{}
	for workflow, list := range usages {
		patterns[workflow] = human.Patterns(list)
	}
	causes := map[string]*cause{}
	for _, v := range verdicts {
		of, c := patterns[v.Workflow], new(*v)
		c.Added, c.Step = patternsOf(v.Added, of), of[v.Step]
		for _, step := range patternsOf(v.unnamed(ignore), of) {
			c.toIgnore = append(c.toIgnore, qualified(v.Workflow, step))
		}
		key := fmt.Sprintf("%s %q", c.key(), c.toIgnore)
		if same := causes[key]; same != nil {
			same.add(v.Count, v.Example, v.Detail, v.values)
		} else {
			causes[key] = c
		}
	}
	return slices.Collect(maps.Values(causes))
}

// patternsOf returns the patterns of some names, each once.
func patternsOf(names []string, patterns map[string]string) []string {
	list, listed := []string{}, map[string]bool{}
	for _, name := range names {
		if pattern := patterns[name]; !listed[pattern] {
			list, listed[pattern] = append(list, pattern), true
		}
	}
	return list
}

// qualified returns the name by which a check ignores a step. Without a step it is that of the workflow.
func qualified(workflow, step string) string {
	if step == "" {
		return workflow
	}
	return workflow + "." + step
}

func isIgnored(workflow, step string, ignore []string) bool {
	return step != "" && slices.ContainsFunc(ignore, func(name string) bool {
		pattern, isOfWorkflow := strings.CutPrefix(name, workflow+".")
		return isOfWorkflow && human.Matches(pattern, step)
	})
}
