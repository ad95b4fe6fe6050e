package slips

import (
	"cmp"
	"fmt"
	"go/types"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"golang.org/x/tools/go/analysis"
)

// Analyzer reports the slips in workflows. The category of a finding is its row in sdk/conform/slips.txt.
var Analyzer = &analysis.Analyzer{
	Name: "pawlvet",
	Doc: `report code in Pawl's workflows that can behave differently in a replay

It reports clocks, random values, UUIDs, timers, goroutines, the order of maps, and calls of networks and databases,
in workflows and in the functions that they call. Actions, undos and the methods of actors may use all of these.
The comment "//pawl:ignore REASON", on the line or on the line above, silences a finding.`,
	FactTypes: []analysis.Fact{new(fact)},
	Run:       run,
}

// fact describes an exported function, or a variable that holds functions, to the importing packages.
type fact struct {
	Effects [2]effects // of a call, and of a call of its result; the index is use.depth
	Hosts   []int      // the parameters that become code of a workflow
}

// effects are the parts of a function that run in its caller's workflow.
type effects struct {
	Slips []slip
	Calls []int // the parameters that it calls
}

// AFact implements analysis.Fact.
func (*fact) AFact() {}

func run(pass *analysis.Pass) (any, error) {
	if isOpaque(pass) {
		return nil, nil
	}
	x := newIndex(pass)
	workflows := newWalk(x)
	for callee, sites := range x.callers {
		for _, i := range x.factOf(callee).Hosts {
			for _, site := range sites {
				workflows.followArguments(site, i)
			}
		}
	}
	hosted := workflows.bindFromCallers()
	for _, f := range sorted(workflows.found) {
		pass.Report(analysis.Diagnostic{Pos: f.at, Category: string(f.Kind), Message: f.message() + x.ignores.hint(f.at)})
	}
	for _, obj := range x.exported() {
		x.export(obj, hosted)
	}
	return nil, nil
}

// export records the fact of obj, unless that fact is empty.
func (x *index) export(obj types.Object, hosted map[*types.Var]bool) {
	var params []*types.Var
	if fn, ok := obj.(*types.Func); ok {
		params = slices.Collect(fn.Signature().Params().Variables())
	}
	f := &fact{Hosts: positions(params, hosted)}
	size := len(f.Hosts)
	for depth := range f.Effects {
		w := newWalk(x)
		w.followObject(obj, use{depth: depth, at: obj.Pos()})
		w.bindFromCallers()
		e := effects{x.slipsForImporters(obj, sorted(w.found)), positions(params, w.uses)}
		f.Effects[depth] = e
		size += len(e.Slips) + len(e.Calls)
	}
	if size > 0 {
		x.pass.ExportObjectFact(obj, f)
	}
}

// slipsForImporters gives each finding in obj its file and line. A library's function stands for its findings itself.
func (x *index) slipsForImporters(obj types.Object, found []finding) (all []slip) {
	application := isApplication(x.pass)
	for _, f := range found {
		switch {
		case !application && f.Kind != network && f.Kind != database:
			continue
		case !application:
			f.slip = slip{Kind: f.Kind, Subject: nameOf(obj)}
		case f.Place == "":
			at := x.pass.Fset.Position(f.at)
			f.Place = fmt.Sprint(path.Join(x.pass.Pkg.Path(), filepath.Base(at.Filename)), ":", at.Line)
		}
		if !slices.Contains(all, f.slip) {
			all = append(all, f.slip)
		}
	}
	return all
}

// positions returns the positions of the parameters that are keys of set.
func positions[V any](params []*types.Var, set map[*types.Var]V) (list []int) {
	for i, p := range params {
		if _, ok := set[p]; ok {
			list = append(list, i)
		}
	}
	return list
}

func sorted(found map[finding]bool) []finding {
	return slices.SortedFunc(maps.Keys(found), func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.message(), b.message()))
	})
}
