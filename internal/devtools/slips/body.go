package slips

import (
	"go/ast"
	"go/types"
)

// body has the parts of a function that matter to a walk, without those of the function literals in it.
type body struct {
	found   []finding
	calls   []visit
	results []ast.Expr
}

// scan reads a function's block once for all walks.
func (x *index) scan(block *ast.BlockStmt) *body {
	if b := x.scanned[block]; b != nil {
		return b
	}
	b := new(body)
	x.scanned[block] = b
	ast.PreorderStack(block, nil, func(n ast.Node, parents []ast.Node) bool {
		if s := x.slipAt(n, parents); s.Kind != "" {
			b.found = append(b.found, finding{slip: s, at: n.Pos()})
		}
		switch n := n.(type) {
		case *ast.FuncLit, *ast.GoStmt:
			return false
		case *ast.ReturnStmt:
			b.results = append(b.results, n.Results...)
		case *ast.RangeStmt:
			if _, ok := underlying(x.info.TypeOf(n.X)).(*types.Signature); ok {
				b.calls = append(b.calls, visit{n.X, use{at: n.Pos()}})
			}
		case *ast.CallExpr:
			at := n.Pos()
			if s, ok := n.Fun.(*ast.SelectorExpr); ok {
				at = s.Sel.Pos() // a chain of calls can have many lines
			}
			b.calls = append(b.calls, visit{n.Fun, use{site: n, at: at}})
		}
		return true
	})
	return b
}

// slipAt returns the slip that a node is by its form, or the zero value. The first of the parents is the function's block.
func (x *index) slipAt(n ast.Node, parents []ast.Node) slip {
	switch n := n.(type) {
	case *ast.GoStmt:
		return slip{Kind: thread, Subject: "the go statement"}
	case *ast.RangeStmt:
		if x.isMap(n.X) && !x.loopIgnoresOrder(n, parents[0]) {
			return slip{Kind: order, Subject: "the range over the map " + types.ExprString(n.X)}
		}
	case *ast.CallExpr:
		if name := x.calleeName(n); isOneOf(name, "maps.Keys maps.Values maps.All") && !x.consumerIgnoresOrder(parents) {
			return slip{Kind: order, Subject: name}
		}
	case *ast.Ident:
		if v, ok := x.info.Uses[n].(*types.Var); ok && v.Name() == "Reader" && v.Pkg().Path() == "crypto/rand" {
			return slip{Kind: random, Subject: nameOf(v)}
		}
	}
	return slip{}
}
