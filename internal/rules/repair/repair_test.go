package repair

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A scenario in testdata is a paragraph: comments, the record of a run (record_test.go), those of its children, and some acts with their plans.
//
//	charge: done undo; pack: child refused; fails: pack
//	pack = label: refused; fails: label
//	redo -> from charge; charge: was_undone; pack: goes_on; pack/1 (label: again)
//
// An act is a key of verbs, with the flags of the command line. Each act finds the record as it is written. A plan has the beginning, the
// fates, and the plans of the children. A refusal is "refused: " with a part of its text.

var verbs = map[string]Verb{"resume": Resume, "second resume": Resume, "release": Release, "rejoin": Rejoin, "redo": Redo}

func (w *world) actOf(text string) Act {
	parts := strings.Split(text, " --")
	verb, isKnown := verbs[parts[0]]
	act := Act{Verb: verb, Others: w}
	for _, part := range parts[1:] {
		switch flag, value, _ := strings.Cut(part, " "); flag {
		case "from":
			act.From = value
		case "keep":
			act.Choices.Keep = append(act.Choices.Keep, value)
		case "repeat":
			act.Choices.Repeat = append(act.Choices.Repeat, value)
		case "accept":
			act.Accept = engine.Acceptance(value)
		case "all":
			act.ForMany = true
		default:
			isKnown = false
		}
	}
	if !isKnown {
		w.t.Fatalf("%q is no act", text)
	}
	return act
}

func inWords(parts []string) string { return cmp.Or(strings.Join(parts, "; "), "nothing runs again") }

func showRedo(plan engine.RedoPlan) string {
	var parts []string
	if !plan.Redone.IsZero() {
		return "left alone"
	}
	if plan.From != "" {
		parts = append(parts, "from "+plan.From)
	}
	for _, s := range plan.Steps {
		parts = append(parts, fmt.Sprintf("%s: %s", s.Name, s.Fate))
	}
	for _, child := range plan.Children {
		parts = append(parts, fmt.Sprintf("%s (%s)", child.Run, showRedo(child)))
	}
	return inWords(parts)
}

func showResume(p *Plan) string {
	var parts []string
	if names := p.Record.Why.Undeclared(); names != nil {
		parts = append(parts, "asks about "+strings.Join(names, ", "))
	}
	for _, s := range p.Record.Steps() {
		if f, k := s.Failure(); k != nil && (f != nil || k.Doubt) && !slices.Contains(p.Stay, k.ID) {
			parts = append(parts, s.Unique+": renewed")
		}
	}
	if p.Accepted != nil {
		parts = append(parts, "accepted")
	}
	return inWords(parts)
}

// strayRenewals returns the errors that a redo does not renew, and that the resume behind the redo would renew.
func strayRenewals(p *Plan) (names []string) {
	for _, s := range p.Record.Steps() {
		if f, k := s.Failure(); f != nil && k != nil && !p.Renewed[k.ID] && !p.Dropped[k.ID] && !slices.Contains(p.Stay, k.ID) {
			names = append(names, s.Unique)
		}
	}
	return names
}

func decide(r *Record, act Act) string {
	switch p, err := Decide(r, act); {
	case err != nil:
		return "refused: " + err.Error()
	case act.Verb == Redo && p.Shown.Redone.IsZero() && strayRenewals(p) != nil:
		return fmt.Sprintf("%s; renews %q without a plan", showRedo(p.Shown), strayRenewals(p))
	case act.Verb == Redo && p.FailsAgain(act.Others):
		return showRedo(p.Shown) + "; fails again"
	case act.Verb == Redo:
		return showRedo(p.Shown)
	default:
		return showResume(p)
	}
}

// resumedInVain returns the record of a run that a resume has left where it was.
func resumedInVain(r *Record) *Record {
	p, _ := Decide(r, Act{})
	next := *r
	next.derived, next.Results = derived{}, slices.Clone(r.Results)
	for _, note := range p.Notes {
		next.Results = append(next.Results, Result{ID: note.ID, Kind: OfRead, Outcome: &note.Outcome})
	}
	return &next
}

func play(t *testing.T, scenario string) {
	lines := slices.DeleteFunc(strings.Split(scenario, "\n"), func(line string) bool { return strings.HasPrefix(line, "#") })
	w := &world{t: t, texts: map[string]string{}, records: map[engine.ID]*Record{}, outlooks: map[engine.ID]*replay.Outlook{}}
	for _, line := range lines[1:] {
		if step, text, isRecord := strings.Cut(line, " = "); isRecord {
			w.texts[step] = text
			continue
		}
		command, want, _ := strings.Cut(line, " -> ")
		r, act := w.build("order", engine.Derive("order"), lines[0]), w.actOf(command)
		if command == "second resume" {
			r = resumedInVain(r)
		}
		got := decide(r, act)
		if part, isRefusal := strings.CutPrefix(want, "refused: "); got != want && (!isRefusal || !strings.Contains(got, part)) {
			t.Errorf("%s\n%s\ngot: %s", lines[0], line, got)
		}
		if _, hasWritten := r.Trail().CutPage(); hasWritten || decide(r, act) != got {
			t.Errorf("%s\nthe plan of %q has changed the record", lines[0], command)
		}
	}
}

func TestScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("no scenarios:", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for scenario := range strings.SplitSeq(strings.TrimSpace(strings.ReplaceAll(string(text), "\r", "")), "\n\n") {
				play(t, scenario)
			}
		})
	}
}
