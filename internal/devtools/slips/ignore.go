package slips

import (
	"go/ast"
	"go/token"
	"regexp"

	"golang.org/x/tools/go/analysis"
)

var ignoreComment = regexp.MustCompile(`/[/*]\s*pawl:ignore\b[^\pL\pN]*(.*)`)

// ignores holds the comments "pawl:ignore" of a package.
type ignores struct {
	fset    *token.FileSet
	reasons map[line]string // by the line to which a comment applies
}

type line struct {
	file   string
	number int
}

func findIgnores(pass *analysis.Pass) ignores {
	g := ignores{pass.Fset, map[line]string{}}
	for _, file := range pass.Files {
		for _, group := range file.Comments {
			for _, comment := range group.List {
				if m := ignoreComment.FindStringSubmatch(comment.Text); m != nil {
					g.reasons[g.target(file, comment)] = m[1]
				}
			}
		}
	}
	return g
}

// target returns the line of a comment if code begins there, and otherwise the next line.
func (g ignores) target(file *ast.File, comment *ast.Comment) line {
	own := g.lineOf(comment.Pos())
	for n := range ast.Preorder(file) {
		if n.Pos() != comment.Pos() && g.lineOf(n.Pos()) == own {
			return own
		}
	}
	return line{own.file, own.number + 1}
}

func (g ignores) lineOf(pos token.Pos) line {
	at := g.fset.Position(pos)
	return line{at.Filename, at.Line}
}

func (g ignores) silences(pos token.Pos) bool {
	return len(g.reasons) > 0 && g.reasons[g.lineOf(pos)] != ""
}

// hint returns the end of the message for a finding that a comment has failed to silence, or "".
func (g ignores) hint(pos token.Pos) string {
	if _, ok := g.reasons[g.lineOf(pos)]; ok {
		return " (the comment pawl:ignore needs a reason)"
	}
	return ""
}
