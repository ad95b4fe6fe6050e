package wording

import "strings"

// Prefix begins the text of every error with a code.
const Prefix = "pawl: "

// Unprefixed returns the text of an error without the Prefix, also where a wrapped error has it. Use it for a text that
// becomes part of another one.
func Unprefixed(text string) string {
	return strings.ReplaceAll(strings.TrimPrefix(text, Prefix), ": "+Prefix, ": ")
}

// Coded returns "code: cause". It does not repeat a code with which the cause begins.
func Coded(code, cause string) string {
	cause = Unprefixed(cause)
	if cause == "" || cause == code {
		return code
	}
	return code + ": " + strings.TrimPrefix(cause, code+": ")
}
