package fit

import (
	"os"
	"strings"
	"unicode"
)

// ChangedOnPurpose returns the names in PAWL_CHECK_IGNORE.
func ChangedOnPurpose() []string {
	return strings.FieldsFunc(os.Getenv("PAWL_CHECK_IGNORE"), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}
