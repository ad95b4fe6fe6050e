package dispatch

import (
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/rules/fate"
)

func TestASlowAttemptNamesItsRemedy(t *testing.T) {
	for want, b := range map[string]Backoff{
		"timeout of 5m0s ends a hanging call only if you pass signal()":                                   {},
		"exceeds its timeout of 10s. The next attempt cannot start until that code returns, so pass sign": {Timeout: 10 * time.Second},
		"exceeds its timeout of 5s":                                       {Timeout: time.Hour, ProgressTimeout: 5 * time.Second},
		"timeout of 1h0m0s ends a hanging call only if you pass signal()": {Timeout: time.Hour},
	} {
		a := &Action{Backoff: b, Language: fate.TypeScript}
		a.defaultTimeout.Store(int64(fate.DefaultLimit(a.policy(), a.failed)))
		if got := a.whySlow(); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
