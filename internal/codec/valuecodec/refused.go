package valuecodec

import (
	"errors"
	"regexp"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A decoder often quotes the value that it refuses. If a release no longer reads a recorded value, that text would reach logs, notices and
// the output of a check. So it loses the value when it leaves the code. The code itself gets the whole text, since an open run may have
// recorded that text as the input of a step.

// refusedValue is the error of a decoder.
type refusedValue struct{ error }

func (e refusedValue) Unwrap() error { return e.error }

// quotedValue matches quoted texts, and the numbers in the errors of encoding/json. Its first form is the name of a field.
var quotedValue = regexp.MustCompile(`unknown field "[^"]*"|"(\\.|[^"\\])*"|\bnumber -?\d\S*|\bnumber (.+? )??into Go\b`)

// WithoutValues returns the text of a decoder's error without the values that it quotes.
func WithoutValues(err error) string {
	return quotedValue.ReplaceAllStringFunc(err.Error(), func(match string) string {
		switch {
		case strings.HasPrefix(match, "unknown field"):
			return match
		case strings.HasSuffix(match, " into Go"): // a key of a map, or a quoted number, may be any text
			return "number into Go"
		case strings.HasPrefix(match, "number"):
			return "number"
		}
		return "..."
	})
}

// IsRefusal reports whether err wraps the error of a decoder, as [BadPayload] marks it.
func IsRefusal(err error) bool { return errors.As(err, new(refusedValue)) }

// HideValues removes from f, the encoding of err, the values in a decoder's error that err wraps.
func HideValues(f *engine.Failure, err error) {
	if refused, ok := errors.AsType[refusedValue](err); ok {
		replaceInMessages(f, refused.Error(), WithoutValues(refused))
	}
}

func replaceInMessages(f *engine.Failure, old, text string) {
	f.Message = strings.ReplaceAll(f.Message, old, text)
	for _, cause := range f.Causes {
		replaceInMessages(cause, old, text)
	}
}
