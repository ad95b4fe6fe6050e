package program

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// This file generates the releases of a program. releases.go deploys and checks them, and stretch.go runs their code.

// Stretch is the verb of a part of a run's script that releases edit.
const Stretch Verb = "stretch"

// builds is the number of states of a program's code. The later ones have one to four edits of an earlier one, in each script.
const builds = 3

// Change is a kind of change to the code of a run.
type Change string

// The edits.
const (
	Add           Change = "add"
	AddRead       Change = "add a step whose result is read"
	AddNamesake   Change = "add a step with the name of another"
	AddValidation Change = "add a validation that fails"
	Remove        Change = "remove"
	Rename        Change = "rename"
	RenameFormer  Change = "rename with a former name"
	Swap          Change = "swap"
	ChangeInput   Change = "change an input"
	AddPatch      Change = "add a patch"
	RetirePatch   Change = "retire a patch"
	RevertPatch   Change = "revert a patch"
)

// Changes lists them.
var Changes = []Change{Add, AddRead, AddNamesake, AddValidation, Remove, Rename, RenameFormer, Swap, ChangeInput, AddPatch, RetirePatch, RevertPatch}

// renamedPrefix begins the name of a step that declares the rest as its former name.
const renamedPrefix = "now-"

// Line is a statement in a stretch: a charge, or without a name a validation that fails.
type Line struct {
	Name  string
	Debt  string // is the input
	Reads bool   // the script fails unless the charge has a receipt or an error
	Undo  bool
	Fee   bool   // it stays in its stretch, and its patch leaves it out
	Patch string // under this patch the charge has another name
}

func (l Line) String() string {
	if l.Name == "" {
		return "reject"
	}
	return l.Name + "(" + l.Debt + ")" + when(l.Reads, " read") + when(l.Undo, " with undo") + when(l.Fee, " as a fee") + when(l.Patch != "", " or %s", l.Patch)
}

// editor edits the stretches of one script.
type editor struct {
	*rand.Rand
	script    int
	names     int
	reads     bool // whether charges may be read
	undos     bool // and have undos
	stretches [][]Line
}

// WithReleases gives the runs of a program stretches that releases edit, and returns the program. The
// releases are a random walk over the builds. Then each build is deployed once more, so that one fits each run.
func WithReleases(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x2e1e))
	p.Walk = append([]int{0, 1 + r.IntN(builds-1), r.IntN(builds), r.IntN(builds)}, r.Perm(builds)...)
	p.Versions = []Versions{ByBuild, ByBuild, ByRelease, NoVersions}[r.IntN(4)]
	p.SideBySide = p.Versions == ByBuild && r.IntN(4) > 0
	reads := r.IntN(4) > 0 // without such steps, dry passes get further
	workflow := slices.IndexFunc(p.Types, func(t Type) bool { return t.Workflow })
	p.Workers = append(p.Workers, []int{workflow})
	for n := range p.Scripts {
		if p.inWorkflow(n) {
			p.addStretches(n, r, reads)
		}
	}
	at := time.Duration(r.Int64N(int64(longWait / 2))) // so that naps begin under one release, and end under the next
	for range p.Walk[1:] {
		p.Moments = append(p.Moments, Moment{At: at, Trouble: Deploy})
		at += time.Duration(r.Int64N(int64(2 * longWait)))
	}
	return p
}

// addStretches inserts one or two stretches into a script, each with a nap behind it.
func (p *Program) addStretches(script int, r *rand.Rand, reads bool) {
	s := &p.Scripts[script]
	e := &editor{Rand: r, script: script, reads: reads, stretches: make([][]Line, 1+r.IntN(2))}
	e.undos = !slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Verb == DropUndos }) // an added charge may follow a DropUndos that stands behind it
	for range 1 + len(e.stretches) + r.IntN(2) {
		l := e.charge()
		if l.Fee = r.IntN(3) == 0; r.IntN(3) == 0 {
			l.Patch = e.name()
		}
		e.put(l)
	}
	all, made := [][][]Line{e.stretches}, [builds][]Change{}
	for b := 1; b < builds; b++ {
		from := r.IntN(b)
		e.stretches, made[b] = nil, slices.Clone(made[from])
		for _, lines := range all[from] {
			e.stretches = append(e.stretches, slices.Clone(lines))
		}
		for count := 1 + r.IntN(4); count > 0; {
			if edit := Changes[r.IntN(len(Changes))]; e.apply(edit) {
				made[b], count = append(made[b], edit), count-1
			}
		}
		all = append(all, e.stretches)
	}
	s.Changes = made
	for i := range e.stretches {
		a := Act{Verb: Stretch, Lines: &[builds][]Line{}}
		for b := range builds {
			a.Lines[b] = all[b][i]
		}
		nap := Act{Verb: Nap, After: longWait/2 + time.Duration(r.Int64N(int64(longWait)))}
		s.Acts = slices.Insert(s.Acts, r.IntN(len(s.Acts)+1), a, nap)
	}
}

func (e *editor) name() string {
	e.names++
	return fmt.Sprintf("e%d.%d", e.script, e.names)
}

func (e *editor) charge() Line {
	name := e.name()
	return Line{Name: name, Debt: name, Reads: e.reads && e.IntN(3) == 0, Undo: e.undos && e.IntN(2) == 0}
}

func (e *editor) put(l Line) {
	lines := &e.stretches[e.IntN(len(e.stretches))]
	*lines = slices.Insert(*lines, e.IntN(len(*lines)+1), l)
}

// any returns a random line and its stretch, or nil.
func (e *editor) any() (*Line, *[]Line) {
	lines := &e.stretches[e.IntN(len(e.stretches))]
	if len(*lines) == 0 {
		return nil, lines
	}
	return &(*lines)[e.IntN(len(*lines))], lines
}

// apply makes an edit at a random line, and reports whether that line has allowed it.
func (e *editor) apply(edit Change) bool {
	l, lines := e.any()
	switch added := e.charge(); {
	case edit == Add, edit == AddRead && e.reads:
		added.Reads = edit == AddRead
		e.put(added)
	case edit == AddValidation:
		e.put(Line{Debt: added.Debt})
	case l == nil || l.Name == "" && edit != Remove:
		return false
	case edit == AddNamesake:
		added.Name = l.Name
		e.put(added)
	case edit == Remove, edit == RetirePatch && l.Patch != "" && l.Fee:
		removed := *l
		*lines = slices.DeleteFunc(*lines, func(x Line) bool { return x == removed })
	case edit == Swap:
		other, otherLines := e.any()
		if other == nil || other == l || otherLines != lines && (l.Fee || other.Fee) {
			return false
		}
		*l, *other = *other, *l
	default:
		return e.rewrite(l, edit)
	}
	return true
}

// rewrite makes an edit that stays within a line.
func (e *editor) rewrite(l *Line, edit Change) bool {
	switch {
	case edit == Rename:
		l.Name = e.name()
	case edit == RenameFormer && !strings.HasPrefix(l.Name, renamedPrefix):
		l.Name = renamedPrefix + l.Name
	case edit == ChangeInput:
		l.Debt = e.name()
	case edit == AddPatch && l.Patch == "":
		l.Patch = e.name()
	case edit == RetirePatch && l.Patch != "":
		l.Name, l.Patch = l.Patch, ""
	case edit == RevertPatch && l.Patch != "":
		l.Patch = ""
	default:
		return false
	}
	return true
}
