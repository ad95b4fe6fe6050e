package wording

import "strings"

// WithoutRemedies shortens the message with which release 0.9 or earlier parked a nondeterministic replay, for a row of a table. It returns
// any other message whole.
func WithoutRemedies(message string) string {
	cause, _, _ := strings.Cut(message, ". Deploy code that fits,") // stored text: those releases wrote it
	return cause
}
