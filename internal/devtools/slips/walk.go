package slips

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// walk finds the slips that some functions reach. It binds a parameter only to the arguments of the calls that it has visited, so that
// a workflow and an action can share a helper that takes a function.
type walk struct {
	*index
	found   map[finding]bool
	seen    map[visit]bool
	entered map[*ast.BlockStmt]bool
	bound   map[*types.Var][]ast.Expr // the arguments of each parameter
	uses    map[*types.Var][]use      // the calls of each variable
}

// use is a call of a function value.
type use struct {
	depth int           // 0 if the workflow calls the value, 1 if it calls the value's result, and so on
	site  *ast.CallExpr // it has the value's arguments; nil if another package makes the call
	at    token.Pos     // the position for the findings in an imported function
}

// maxDepth ends the walk through a function that returns itself.
const maxDepth = 3

type visit struct {
	value ast.Expr
	use
}

func newWalk(x *index) *walk {
	return &walk{x, map[finding]bool{}, map[visit]bool{}, map[*ast.BlockStmt]bool{}, map[*types.Var][]ast.Expr{}, map[*types.Var][]use{}}
}

// follow visits all functions for which an expression can stand.
func (w *walk) follow(value ast.Expr, u use) {
	if w.seen[visit{value, u}] || u.depth > maxDepth || w.ignores.silences(u.at) {
		return
	}
	w.seen[visit{value, u}] = true
	switch e := ast.Unparen(value).(type) {
	case *ast.FuncLit:
		w.enter(w.info.TypeOf(e).(*types.Signature), e.Body, u)
	case *ast.CallExpr:
		if callee := w.info.Types[e.Fun]; callee.IsType() || callee.IsBuiltin() {
			w.followAll(e.Args, u)
		} else {
			w.follow(e.Fun, use{u.depth + 1, e, u.at})
		}
	case *ast.CompositeLit:
		w.followAll(e.Elts, u)
	case *ast.KeyValueExpr:
		w.follow(e.Value, u)
	case *ast.IndexExpr:
		w.follow(e.X, u)
	case *ast.SliceExpr:
		w.follow(e.X, u)
	default:
		if obj := w.objectOf(e); obj != nil && obj.Pkg() != nil {
			w.followObject(obj, u)
		}
	}
}

func (w *walk) followAll(values []ast.Expr, u use) {
	for _, value := range values {
		w.follow(value, u)
	}
}

// followArguments visits the functions that a call passes to another package, which calls them.
func (w *walk) followArguments(site *ast.CallExpr, position int) {
	for _, arg := range w.arguments(site, position) {
		w.follow(arg, use{at: arg.Pos()})
	}
}

func (w *walk) followObject(obj types.Object, u use) {
	switch obj := obj.(type) {
	case *types.Var:
		if !holdsFunctions(obj.Type()) || slices.Contains(w.uses[obj], u) {
			return
		}
		w.uses[obj] = append(w.uses[obj], u)
		w.followAll(w.values[obj], u)
		w.followAll(w.bound[obj], u)
	case *types.Func:
		switch k := knownKind(obj); {
		case k != "" && u.depth == 0:
			w.found[finding{slip: slip{Kind: k, Subject: nameOf(obj)}, at: u.at}] = true
			return
		case w.bodies[obj] != nil:
			w.enter(obj.Signature(), w.bodies[obj], u)
		case interfaceOf(obj) != nil:
			for _, method := range w.implementations(obj) {
				w.followObject(method, u)
			}
		}
	}
	if f := w.factOf(obj); u.depth < len(f.Effects) {
		for _, s := range f.Effects[u.depth].Slips {
			w.found[finding{s, u.at, nameOf(obj)}] = true
		}
		for _, position := range f.Effects[u.depth].Calls {
			w.followArguments(u.site, position)
		}
	}
}

// enter visits a function of the present package.
func (w *walk) enter(sig *types.Signature, block *ast.BlockStmt, u use) {
	for i := range sig.Params().Len() {
		if p := sig.Params().At(i); holdsFunctions(p.Type()) {
			w.bind(p, w.arguments(u.site, i))
		}
	}
	b := w.scan(block)
	if u.depth > 0 {
		for result := range sig.Results().Variables() {
			if holdsFunctions(result.Type()) {
				w.followAll(slices.Concat(b.results, w.values[result]), use{depth: u.depth - 1, at: u.at})
			}
		}
		return
	}
	if w.entered[block] {
		return
	}
	w.entered[block] = true
	for _, f := range b.found {
		if !w.ignores.silences(f.at) {
			w.found[f] = true
		}
	}
	for _, call := range b.calls {
		w.follow(call.value, call.use)
	}
}

func (w *walk) bind(param *types.Var, args []ast.Expr) {
	w.bound[param] = append(w.bound[param], args...)
	for _, u := range w.uses[param] {
		w.followAll(args, u)
	}
}

// bindFromCallers completes a walk that has called parameters of functions which it has not entered, such as a wrapper of
// RegisterWorkflow or a constructor. It binds them to the arguments of all calls in the package, and returns them.
func (w *walk) bindFromCallers() map[*types.Var]bool {
	all := map[*types.Var]bool{}
	for {
		var open []*types.Var
		for v := range w.uses {
			if _, isBound := w.bound[v]; !isBound && !all[v] && w.params[v].of != nil {
				open, all[v] = append(open, v), true
			}
		}
		if open == nil {
			return all
		}
		for _, v := range open {
			for _, site := range w.callers[w.params[v].of] {
				w.bind(v, w.arguments(site, w.params[v].position))
			}
		}
	}
}
