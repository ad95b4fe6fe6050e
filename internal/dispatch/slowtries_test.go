package dispatch

import (
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/fate"
)

func TestASlowTryNamesItsRemedy(t *testing.T) {
	for want, b := range map[string]Backoff{
		"give the action a time-out, and pass signal()":                                       {},
		"has outlived its time-out of 10s. The next try has to wait for that code: pass sign": {Timeout: 10 * time.Second},
		"has outlived its time-out of 5s":                                                     {Timeout: time.Hour, ProgressTimeout: 5 * time.Second},
		"time-out of 1h0m0s ends a hanging call only if you pass signal()":                    {Timeout: time.Hour},
	} {
		if got := (&Action{Backoff: b, Language: fate.TypeScript}).whySlow(); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
