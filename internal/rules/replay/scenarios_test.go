package replay

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A scenario in testdata is a paragraph: comments, the history of a run, and some replays with what each of their steps gets.
//
//	recorded: lock, charge, unlock (cleanup)
//	code: lock, screen -> lock, screen needs a dry pass
//	early steps: held; code: lock, screen -> lock, screen is held, differs: Overtaken charge
//
// Each line has clauses, which are the keys of the map clauses. Each replay begins with the history as it is written. attempt_test.go explains
// the steps and the results.

// scene is the state of one line of a scenario.
type scene struct {
	t       *testing.T
	pages   pages
	version string
	facts   []func(*Run) // that the driver gives to each further attempt

	isCanceled, isDry bool
	undos, unbegun    map[string]bool // by the names of steps
	results           map[string]string
	shown             []string
}

var clauses = map[string]func(x *scene, text string){
	"release":  func(x *scene, version string) { x.version = version },
	"canceled": func(x *scene, _ string) { x.isCanceled = true },
	"dry":      func(x *scene, _ string) { x.isDry = true; x.facts = append(x.facts, admitAll) },

	// An attempt of the history may run each new step. Only the results of "code" are shown.
	"recorded": func(x *scene, steps string) {
		x.replay(steps, admitAll)
		x.shown = nil
	},
	"code": func(x *scene, steps string) { x.replay(steps, func(*Run) {}) },

	// The acts of the engine and of an operator.
	"retry": act(func(r *Run, _ string) {
		kept := r.KeptAtRetry()
		r.Renew(func(id engine.ID) bool { return !slices.Contains(kept, id) })
	}),
	"accept new":      act(func(r *Run, plan string) { r.Accept(AsNew, planOf(plan)) }),
	"accept recorded": act(func(r *Run, plan string) { r.Accept(AsRecorded, planOf(plan)) }),
	"redo from": act(func(r *Run, text string) {
		from, kept, _ := strings.Cut(text, " keeping ")
		keeps := func(s *Step) bool { return slices.Contains(strings.Split(kept, ", "), s.Unique) }
		r.Redo(recordOf(r, from), keeps)
		r.RedoneAt(time.Unix(2, 0), recordOf(r, from), keeps)
	}),
	"repeat":             act(func(r *Run, name string) { r.Repeat(recordOf(r, name)) }),
	"keep all asked":     act(func(r *Run, _ string) { r.GoOnBefore(r.AskedCleanUp()) }),
	"keep the answer":    act(func(r *Run, name string) { r.KeepAnswer(recordOf(r, name)) }),
	"ask again":          act(func(r *Run, name string) { r.RepeatQuestion(recordOf(r, name)) }),
	"used by a borrower": act(func(r *Run, name string) { r.mark(recordOf(r, name), usedByBorrower) }),
	"a round bypasses":   act(func(r *Run, name string) { r.Bypass(recordOf(r, name).number) }),

	// The findings of dry passes, and the kinds of those passes.
	"proven": fact(func(r *Run, _ string) { r.Proven, r.EarlySteps = func(Kind, string) bool { return true }, InPlace }),
	"early steps": fact(func(r *Run, how string) {
		r.EarlySteps = map[string]EarlySteps{"held": HeldForGood, "at the frontier": AtTheFrontier, "in place": InPlace}[how]
	}),
	"later owner": fact(func(r *Run, how string) {
		r.OwnerOf = func(int) Owner { return Owner(slices.Index(ownerWords, how)) }
	}),
	"searches owners": fact(func(r *Run, _ string) { r.Proven = nil; r.Survey(); r.SearchOwners() }),
	"tries renames":   fact(func(r *Run, _ string) { r.Proven, r.Renames, r.EarlySteps = nil, &Renames{}, InPlace }),
	"unordered":       fact(func(r *Run, _ string) { r.SetUnordered() }),

	// The plan of a resume says which steps going back would repeat.
	"forecast": func(x *scene, _ string) {
		r := x.load()
		r.HasCleanedUp()
		fates := r.FatesAfterCleanUp()
		for _, s := range r.liveSteps() {
			if fates[s] != "" {
				x.show("%s: %s", s.Unique, fates[s])
			}
		}
		if r.MayGoBackOverDelegate() {
			x.show("reads its children")
		}
	},
}

var ownerWords = []string{unjudgedOwner: "unjudged", NoLaterOwner: "none", ownerByPlace: "by place", ownerByInput: "by input"}

func admitAll(r *Run) {
	r.Proven, r.OwnerOf = nil, nil
	if r.EarlySteps == Unjudged {
		r.EarlySteps = InPlace
	}
}

func act(change func(*Run, string)) func(*scene, string) {
	return func(x *scene, text string) {
		r := x.pages.load(x.t)
		change(r, text)
		x.save(r)
	}
}

func fact(set func(*Run, string)) func(*scene, string) {
	return func(x *scene, text string) { x.facts = append(x.facts, func(r *Run) { set(r, text) }) }
}

// planOf returns nil for an empty text, which stands for a stored acceptance without a plan.
func planOf(text string) (plan *engine.AcceptPlan) {
	if err := json.Unmarshal([]byte(text), &plan); err != nil && text != "" {
		panic(err)
	}
	return plan
}

func recordOf(r *Run, unique string) *Step {
	return r.steps[slices.IndexFunc(r.steps, func(s *Step) bool { return s.Unique == unique })]
}

func (x *scene) save(r *Run) {
	if page, ok := r.CutPage(); ok {
		x.pages[page.ID] = &page.Outcome
	}
}

func play(t *testing.T, line string) string {
	x := &scene{t: t, pages: pages{}, version: "v1", undos: map[string]bool{}, unbegun: map[string]bool{}, results: map[string]string{}}
	for clause := range strings.SplitSeq(line, "; ") {
		name, text, _ := strings.Cut(clause, ": ")
		if clauses[name] == nil {
			t.Fatalf("%q is no clause", clause)
		}
		clauses[name](x, text)
	}
	return strings.Join(x.shown, ", ")
}

func TestScenarios(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("there are no scenarios")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		history := ""
		for i, line := range strings.Split(string(text), "\n") {
			switch replay, want, isReplay := strings.Cut(line, " -> "); {
			case line == "":
				history = ""
			case line[0] == '#':
			case !isReplay:
				history += line + "; "
			default:
				if got := play(t, history+replay); got != want {
					t.Errorf("%s:%d: %s\n got: %s\nwant: %s", file, i+1, replay, got, want)
				}
			}
		}
	}
}
