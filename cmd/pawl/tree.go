package main

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// tree prints an invocation with its callees; the invocation that was asked for is marked.
func (c *cli) tree(t *v1.Tree, depth int) {
	mark := "  "
	if t.Asked {
		mark = "> "
	}
	fmt.Fprintf(c.out, "%s%s%s %s %s\n", mark, strings.Repeat("  ", depth), t.ID, visible(t.Type+"/"+t.Actor+" "+t.Method),
		c.paint(statusColour(t.Status), string(t.Status)))
	for i := range t.Children {
		c.tree(&t.Children[i], depth+1)
	}
}
