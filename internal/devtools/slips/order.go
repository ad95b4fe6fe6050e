package slips

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

const (
	// sorters sort their argument in place.
	sorters = `slices.Sort slices.SortFunc slices.SortStableFunc sort.Strings sort.Ints sort.Float64s sort.Slice sort.SliceStable
		sort.Sort sort.Stable`
	// orderless functions return the same for each order of their argument.
	orderless = `slices.Sorted slices.SortedFunc slices.SortedStableFunc slices.Contains slices.ContainsFunc slices.Max slices.Min
		maps.Collect maps.Insert len`
	// collectors keep the order of their argument.
	collectors = "slices.Collect slices.AppendSeq slices.Values append"
)

func isOneOf(name, list string) bool { return slices.Contains(strings.Fields(list), name) }

func (x *index) isMap(e ast.Expr) bool {
	_, ok := underlying(x.info.TypeOf(e)).(*types.Map)
	return ok
}

// consumerIgnoresOrder reports whether the order of the sequence that stands below parents cannot matter.
func (x *index) consumerIgnoresOrder(parents []ast.Node) bool {
	function, last := parents[0], len(parents)-1
	switch n := parents[last].(type) {
	case *ast.RangeStmt:
		_, isIterator := underlying(x.info.TypeOf(n.X)).(*types.Signature)
		return (isIterator || isBlank(n.Key)) && x.loopIgnoresOrder(n, function)
	case *ast.CallExpr:
		name := x.calleeName(n)
		return isOneOf(name, orderless) || isOneOf(name, collectors) && x.consumerIgnoresOrder(parents[:last])
	case *ast.AssignStmt:
		return len(n.Lhs) == 1 && x.sortedBeforeUse(x.objectOf(n.Lhs[0]), n.End(), function)
	case *ast.ValueSpec:
		return len(n.Names) == 1 && x.sortedBeforeUse(x.objectOf(n.Names[0]), n.End(), function)
	}
	return false
}

// sortedBeforeUse reports whether the text of a function after a position sorts a slice before it depends on the slice's order.
func (x *index) sortedBeforeUse(slice types.Object, after token.Pos, function ast.Node) (harmless bool) {
	decided := slice == nil
	ast.Inspect(function, func(n ast.Node) bool {
		if n == nil || decided || n.Pos() < after {
			return !decided
		}
		switch n := n.(type) {
		case *ast.AssignStmt:
			return x.objectOf(n.Lhs[0]) != slice || x.updateBy(n, collectors) == nil
		case *ast.CallExpr:
			if name := x.calleeName(n); isOneOf(name, sorters+" "+orderless) && x.mentions(n.Args[0], slice) {
				decided, harmless = isOneOf(name, sorters), harmless || name != "len"
				return false
			}
		case *ast.Ident:
			if x.objectOf(n) == slice {
				decided, harmless = true, false
			}
		}
		return true
	})
	return harmless
}

// updateBy returns the further arguments if s has the form v = f(v, ...) for one of the functions, and otherwise nil.
func (x *index) updateBy(s *ast.AssignStmt, functions string) []ast.Expr {
	if call, ok := s.Rhs[0].(*ast.CallExpr); ok && isOneOf(x.calleeName(call), functions) {
		if i := slices.IndexFunc(call.Args, func(arg ast.Expr) bool { return same(arg, s.Lhs[0]) }); i >= 0 {
			return slices.Concat(call.Args[:i], call.Args[i+1:])
		}
	}
	return nil
}

func (x *index) mentions(e ast.Expr, obj types.Object) bool {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok && x.objectOf(id) == obj {
			return true
		}
	}
	return false
}

func same(a, b ast.Expr) bool { return types.ExprString(a) == types.ExprString(b) }

func isBlank(e ast.Expr) bool { return e == nil || types.ExprString(e) == "_" }
