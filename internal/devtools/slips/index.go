package slips

import (
	"go/ast"
	"go/types"
	"slices"
	"sync"

	"golang.org/x/tools/go/analysis"
)

// index holds the functions of one package, and the variables through which they flow.
type index struct {
	pass    *analysis.Pass
	info    *types.Info
	ignores ignores
	bodies  map[*types.Func]*ast.BlockStmt
	values  map[*types.Var][]ast.Expr // the functions, or collections of functions, that are assigned to a variable or field
	callers map[types.Object][]*ast.CallExpr
	params  map[*types.Var]parameter
	scanned map[*ast.BlockStmt]*body
	methods func() map[string][]types.Object
}

// parameter is a position in the calls of a function, or of a variable that holds a function literal.
type parameter struct {
	of       types.Object
	position int
}

func newIndex(pass *analysis.Pass) *index {
	x := &index{
		pass: pass, info: pass.TypesInfo, ignores: findIgnores(pass),
		bodies: map[*types.Func]*ast.BlockStmt{}, values: map[*types.Var][]ast.Expr{}, callers: map[types.Object][]*ast.CallExpr{},
		params: map[*types.Var]parameter{}, scanned: map[*ast.BlockStmt]*body{},
	}
	x.methods = sync.OnceValue(x.listMethods)
	for _, file := range pass.Files {
		for n := range ast.Preorder(file) {
			x.add(n)
		}
	}
	return x
}

func (x *index) add(n ast.Node) {
	switch n := n.(type) {
	case *ast.FuncDecl:
		if fn, ok := x.info.Defs[n.Name].(*types.Func); ok && n.Body != nil {
			x.bodies[fn] = n.Body
			x.addParams(fn, fn.Signature())
		}
	case *ast.CallExpr:
		if callee := x.objectOf(n.Fun); callee != nil {
			x.callers[callee] = append(x.callers[callee], n)
		}
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			x.assign(x.objectOf(target), n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i := 0; i < len(n.Names) && len(n.Values) > 0; i++ {
			x.assign(x.objectOf(n.Names[i]), n.Values[min(i, len(n.Values)-1)])
		}
	case *ast.RangeStmt:
		x.assign(x.objectOf(n.Value), n.X)
	case *ast.CompositeLit:
		fields, isStruct := x.info.TypeOf(n).Underlying().(*types.Struct)
		for i, element := range n.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				x.assign(x.objectOf(pair.Key), pair.Value)
			} else if isStruct {
				x.assign(fields.Field(i).Origin(), element)
			}
		}
	}
}

func (x *index) addParams(of types.Object, sig *types.Signature) {
	for i := range sig.Params().Len() {
		x.params[sig.Params().At(i)] = parameter{of, i}
	}
}

func (x *index) assign(target types.Object, value ast.Expr) {
	if v, ok := target.(*types.Var); ok && holdsFunctions(v.Type()) {
		x.values[v] = append(x.values[v], value)
		if literal, ok := value.(*ast.FuncLit); ok {
			x.addParams(v, x.info.TypeOf(literal).(*types.Signature))
		}
	}
}

// exported returns the functions, and the variables with functions, that other packages can name.
func (x *index) exported() (all []types.Object) {
	for fn := range x.bodies {
		all = append(all, fn)
	}
	for v := range x.values {
		all = append(all, v)
	}
	return slices.DeleteFunc(all, func(obj types.Object) bool { return !obj.Exported() || obj.Pkg() != x.pass.Pkg })
}

// objectOf returns the object that an expression names, without indexes and type arguments, or nil.
func (x *index) objectOf(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return x.objectOf(e.Sel)
	case *ast.IndexExpr:
		return x.objectOf(e.X)
	case *ast.IndexListExpr:
		return x.objectOf(e.X)
	case *ast.Ident:
		switch obj := x.info.ObjectOf(e).(type) {
		case *types.Func:
			return obj.Origin()
		case *types.Var:
			return obj.Origin()
		default:
			return obj
		}
	}
	return nil
}

// calleeName returns a name such as "slices.Sort" or "len", or "".
func (x *index) calleeName(call *ast.CallExpr) string {
	switch obj := x.objectOf(call.Fun); {
	case obj == nil:
		return ""
	case obj.Pkg() == nil:
		return obj.Name()
	default:
		return nameOf(obj)
	}
}

// arguments returns the arguments for a parameter: several for a variadic one, and none if site is nil.
func (x *index) arguments(site *ast.CallExpr, position int) []ast.Expr {
	if site == nil {
		return nil
	}
	if s, ok := ast.Unparen(site.Fun).(*ast.SelectorExpr); ok && x.info.Types[s.X].IsType() {
		position++ // the receiver of a method expression
	}
	if position >= len(site.Args) {
		return nil
	}
	if sig, ok := underlying(x.info.TypeOf(site.Fun)).(*types.Signature); ok && position == sig.Params().Len()-1 {
		return site.Args[position:]
	}
	return site.Args[position : position+1]
}

// holdsFunctions reports whether t is a function or a collection of functions.
func holdsFunctions(t types.Type) bool {
	for range 4 { // a type can be its own element
		switch u := underlying(t).(type) {
		case *types.Signature:
			return true
		case interface{ Elem() types.Type }:
			t = u.Elem()
		}
	}
	return false
}

// underlying returns the underlying type. For a type parameter it uses the first term of the constraint.
func underlying(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	switch u := t.Underlying().(type) {
	case *types.Union:
		return underlying(u.Term(0).Type())
	case *types.Interface:
		if u.NumEmbeddeds() > 0 {
			return underlying(u.EmbeddedType(0))
		}
	}
	return t.Underlying()
}
