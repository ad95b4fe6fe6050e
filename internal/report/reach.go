package report

import (
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Reach counts the callees and the delegates that end with an invocation, by their path from it. A path has a line
// for each level, such as "delegate Order.Charge\ncall Bank.Pay". Sorted paths are a tree in preorder.
type Reach map[string]int

// mostLevels bounds a path. Deeper invocations are counted at that level.
const mostLevels = 20

// Below returns the path of a request that is a "call" or a "delegate" of one with a path.
func Below(path, link string, r *engine.Request) string {
	if strings.Count(path, "\n") == mostLevels-1 {
		path = path[:strings.LastIndexByte(path, '\n')]
	}
	if path != "" {
		path += "\n"
	}
	return path + link + " " + strings.ReplaceAll(r.Actor.Type+"."+r.Method, "\n", " ")
}
