package pawl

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

// withoutValues returns the text of a decoder's error without the values that it quotes.
func withoutValues(err error) string {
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

// failureWithoutValues is failureOf without the values in a refusedValue that err wraps.
func failureWithoutValues(err error) *engine.Failure {
	f := failureOf(err)
	if refused, ok := errors.AsType[refusedValue](err); ok {
		replaceInMessages(f, refused.Error(), withoutValues(refused))
	}
	return f
}

func replaceInMessages(f *engine.Failure, old, text string) {
	f.Message = strings.ReplaceAll(f.Message, old, text)
	for _, cause := range f.Causes {
		replaceInMessages(cause, old, text)
	}
}

// faultOfDecoding returns ErrBadPayload without values for such an error, and any other error as it is.
func faultOfDecoding(err error) error {
	if _, ok := errors.AsType[refusedValue](err); ok {
		return errorOf(failureWithoutValues(err))
	}
	return err
}
