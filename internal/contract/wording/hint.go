package wording

import "strings"

// The worker that parks an invocation knows the situation and the user's language. It adds its advice to the error as further causes, so
// the error's own message stays short for tables and logs.
const (
	// CodeHint is the code of the cause with a sentence around ErrorInHint, and with the likeliest fixes in its further lines.
	CodeHint = "hint"
	// CodeRemedy is the code of each cause with a rarer remedy. Its further lines are commands.
	CodeRemedy = "remedy"
	// ErrorInHint stands for the error's own message.
	ErrorInHint = "{error}"
)

// IsParked follows the name of the invocation at the beginning of the error that a client receives.
const IsParked = " is parked: "

// Nondeterministic begins the message of a run whose code does not match its recorded steps.
const Nondeterministic = "nondeterministic replay: "

// Explain puts the message of an error into its hint. The fixes are lines, and may be empty.
func Explain(hint, message string) (summary, fixes string) {
	summary, fixes, _ = strings.Cut(hint, "\n")
	return strings.Replace(summary, ErrorInHint, strings.TrimSuffix(message, "."), 1), fixes
}
