package wording

import "strings"

// WithoutRemedies shortens the message of a replay that differs to its cause, for a row of a table or a line of a log. It returns any
// other message whole.
func WithoutRemedies(message string) string {
	cause, _, _ := strings.Cut(message, ". Deploy code that fits,")
	return cause
}
