// Package wording names workflows and undo functions as their authors do, in all texts for people: logs, errors, the tables
// of the command line, and the timelines of tests.
//
// The engine stores a workflow or an undo function as an actor type with one reserved method. Records, JSON and metrics have that
// method, and so do the names of steps, which commands take as arguments. The console has the same rules in its names.js.
package wording

import (
	"regexp"
	"strings"
)

// reserved has the word for engine.WorkflowMethod and engine.UndoMethod. Package engine imports this package.
var reserved = map[string]string{"@workflow": "workflow", "@undo": "undo"}

// IsReserved reports whether a method stands for a workflow or an undo function.
func IsReserved(method string) bool { return reserved[method] != "" }

// Method returns the name of a method beside its actor: "Ship", "workflow" or "undo".
func Method(method string) string {
	if IsReserved(method) {
		return reserved[method]
	}
	return method
}

// Code returns "Order.Ship", or only the name of a workflow or an undo function.
func Code(typ, method string) string {
	if IsReserved(method) {
		return typ
	}
	return typ + "." + method
}

// Call returns "Order/17.Ship", "order/17" for a run, or the name of an undo function, whose id says nothing to people.
func Call(typ, id, method string) string {
	if reserved[method] == "undo" {
		return typ
	}
	return Code(typ+"/"+id, method)
}

// reservedInText matches a reserved method behind its type or its actor, and the character that follows.
var reservedInText = regexp.MustCompile(`\.@(?:workflow|undo)([^\w"#]|$)`)

// Plain removes the reserved methods from a message of Pawl. The quoted name of a step stays.
func Plain(text string) string {
	if !strings.Contains(text, ".@") {
		return text
	}
	return reservedInText.ReplaceAllString(text, "$1")
}
