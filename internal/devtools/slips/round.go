package slips

import (
	"go/ast"
	"go/types"
	"strings"
)

// isLocal reports whether e is a variable of one round, or a field of such a variable.
func (l *loop) isLocal(e ast.Expr) bool {
	if field, ok := e.(*ast.SelectorExpr); ok {
		return l.isLocal(field.X)
	}
	obj := l.objectOf(e)
	return obj != nil && l.stmt.Pos() <= obj.Pos() && obj.Pos() < l.stmt.End()
}

// isOwnEntry reports whether e is indexed by the round's key, which no other round has.
func (l *loop) isOwnEntry(e ast.Expr) bool {
	entry, ok := e.(*ast.IndexExpr)
	return ok && l.stmt.Key != nil && same(entry.Index, l.stmt.Key)
}

// varies reports whether e uses a variable of the round.
func (l *loop) varies(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok && l.isLocal(id) {
			return true
		}
	}
	return false
}

// seesOtherRounds reports whether e reads a variable that other rounds change, or may have an effect. e may be nil.
func (l *loop) seesOtherRounds(e ast.Expr) (sees bool) {
	if e == nil {
		return false
	}
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IndexExpr:
			return !l.isOwnEntry(n) || l.writes[l.objectOf(n)] != ownEntry
		case *ast.Ident:
			sees = sees || l.writes[l.objectOf(n)] != ""
		case *ast.CallExpr:
			sees = sees || l.mayHaveEffect(n)
		}
		return true
	})
	return sees
}

// mayHaveEffect reports whether a call can take a step or change an outer object. That holds for a function value, and for a function
// that gets an outer pointer or interface, such as a context.
func (l *loop) mayHaveEffect(call *ast.CallExpr) bool {
	switch fn := l.objectOf(call.Fun).(type) {
	case *types.Var:
		return true
	case *types.Func:
		if isOneOf(l.calleeName(call), "pawl.Now fmt.Errorf fmt.Sprintf errors.Is regexp.Regexp.MatchString") {
			return false
		}
		if method, ok := call.Fun.(*ast.SelectorExpr); ok && isReference(receiverOf(fn)) && !l.isLocal(method.X) {
			return true
		}
		for _, arg := range call.Args {
			if isReference(l.info.TypeOf(arg)) && !l.isLocal(arg) {
				return true
			}
		}
		return firstType(fn.Signature().Params()) == "context.Context"
	}
	return false
}

func isReference(t types.Type) bool {
	switch underlying(t).(type) {
	case *types.Pointer, *types.Interface:
		return true
	}
	return false
}

func (l *loop) logs(call *ast.CallExpr) bool {
	fn := l.objectOf(call.Fun)
	return fn != nil && fn.Pkg() != nil && (below(fn.Pkg(), telemetry) || strings.HasPrefix(nameOf(fn), "fmt.Print"))
}
