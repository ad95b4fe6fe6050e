package slips

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// loop judges whether the rounds of a range over a map commute. It accepts only forms that it knows: sums of integers, maxima, flags, sets,
// entries under the round's key, slices that are sorted afterwards, and searches with one fixed result.
type loop struct {
	*index
	stmt     *ast.RangeStmt
	function ast.Node
	reads    []ast.Expr
	writes   map[types.Object]string // the one operation by which the loop changes each outer variable
	exit     string                  // the one statement that leaves the loop early
	needsAll bool                    // an early exit would leave a partial result
}

// ownEntry is the operation that changes only the entry of a map under the round's key.
const ownEntry = "entry"

func (x *index) loopIgnoresOrder(stmt *ast.RangeStmt, function ast.Node) bool {
	if isBlank(stmt.Key) && isBlank(stmt.Value) {
		return true
	}
	l := &loop{index: x, stmt: stmt, function: function, writes: map[types.Object]string{}}
	return stmt.Tok == token.DEFINE && l.commute(stmt.Body) && (l.exit == "" || !l.needsAll && len(l.writes) <= 1) &&
		!slices.ContainsFunc(l.reads, l.seesOtherRounds)
}

func (l *loop) commute(list ...ast.Stmt) bool {
	return !slices.ContainsFunc(list, func(s ast.Stmt) bool { return s != nil && !l.commutes(s) })
}

func (l *loop) commutes(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.BlockStmt:
		return l.commute(s.List...)
	case *ast.IfStmt:
		if target, value := extremum(s); target != nil {
			return l.read(value) && l.accumulate(target, types.ExprString(s.Cond))
		}
		return l.read(s.Cond) && l.commute(s.Init, s.Body, s.Else)
	case *ast.SwitchStmt:
		return l.read(s.Tag) && l.commute(s.Init, s.Body)
	case *ast.CaseClause:
		return l.read(s.List...) && l.commute(s.Body...)
	case *ast.RangeStmt:
		return l.read(s.X) && l.commute(s.Body)
	case *ast.IncDecStmt:
		return l.accumulate(s.X, token.ADD_ASSIGN.String())
	case *ast.AssignStmt:
		return l.assignmentCommutes(s)
	case *ast.BranchStmt:
		return s.Label == nil && (s.Tok != token.BREAK || l.leave("break"))
	case *ast.ReturnStmt:
		results := &ast.CallExpr{Fun: ast.NewIdent("return"), Args: s.Results}
		return l.read(s.Results...) && !slices.ContainsFunc(s.Results, l.varies) && l.leave(types.ExprString(results))
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		if ok && l.calleeName(call) == "delete" && len(call.Args) == 2 {
			return l.accumulate(&ast.IndexExpr{X: call.Args[0], Index: call.Args[1]}, "delete")
		}
		return ok && l.logs(call)
	}
	return false
}

func (l *loop) assignmentCommutes(s *ast.AssignStmt) bool {
	if !slices.ContainsFunc(s.Lhs, func(e ast.Expr) bool { return !isBlank(e) && !l.isLocal(e) }) {
		return l.read(s.Rhs...)
	}
	target, value := s.Lhs[0], s.Rhs[0]
	if len(s.Lhs) > 1 {
		return false
	}
	if l.isOwnEntry(target) {
		return l.read(value) && l.accumulate(target, ownEntry)
	}
	for _, f := range []string{"append", "min", "max"} {
		if args := l.updateBy(s, f); args != nil {
			return l.read(args...) && l.accumulate(target, f) && (f != "append" || l.sortedBeforeUse(l.objectOf(target), l.stmt.End(), l.function))
		}
	}
	switch s.Tok {
	case token.ASSIGN:
		l.needsAll = l.needsAll || l.varies(target)
		return l.read(value) && !l.varies(value) && l.write(target, "="+types.ExprString(value))
	case token.ADD_ASSIGN, token.SUB_ASSIGN: // the rounding of floats depends on the order
		number, ok := underlying(l.info.TypeOf(target)).(*types.Basic)
		return ok && number.Info()&types.IsInteger != 0 && l.read(value) && l.accumulate(target, token.ADD_ASSIGN.String())
	case token.OR_ASSIGN, token.AND_ASSIGN, token.XOR_ASSIGN:
		return l.read(value) && l.accumulate(target, s.Tok.String())
	}
	return false
}

// extremum recognizes "if value > target { target = value }", with any comparison of sizes. Otherwise it returns nil.
func extremum(s *ast.IfStmt) (target, value ast.Expr) {
	cond, ok := s.Cond.(*ast.BinaryExpr)
	if !ok || !isOneOf(cond.Op.String(), "< <= > >=") || s.Init != nil || s.Else != nil || len(s.Body.List) != 1 {
		return nil, nil
	}
	if set, ok := s.Body.List[0].(*ast.AssignStmt); ok && set.Tok == token.ASSIGN && len(set.Lhs) == 1 {
		if t, v := set.Lhs[0], set.Rhs[0]; same(cond.X, t) && same(cond.Y, v) || same(cond.X, v) && same(cond.Y, t) {
			return t, v
		}
	}
	return nil, nil
}

// read keeps expressions until all writes are known, and returns true.
func (l *loop) read(list ...ast.Expr) bool {
	l.reads = append(l.reads, list...)
	return true
}

// write notes a change of target, and reports whether all its changes have the same operation.
func (l *loop) write(target ast.Expr, operation string) bool {
	if l.isLocal(target) {
		return true
	}
	if l.isOwnEntry(target) {
		operation = ownEntry
	} else if entry, ok := target.(*ast.IndexExpr); ok {
		l.read(entry.Index)
	}
	obj := l.objectOf(target)
	before := l.writes[obj]
	l.writes[obj] = operation
	return obj != nil && (before == "" || before == operation)
}

// accumulate is write for a result that needs all rounds.
func (l *loop) accumulate(target ast.Expr, operation string) bool {
	l.needsAll = true
	return l.write(target, operation)
}

// leave notes an early exit, and reports whether all exits are alike.
func (l *loop) leave(exit string) bool {
	before := l.exit
	l.exit = exit
	return before == "" || before == exit
}
