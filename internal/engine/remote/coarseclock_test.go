package remote

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The clock of Windows often stands still during an attempt, as virtual time does. The engine takes a duration of 0 to mean that no code has run.
func TestAnAttemptWithinOneTickHasRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		effects := &engine.Effects{Began: time.Now()} //nolint:forbidigo // virtual time
		if c := finishing(engine.Attempt{}, effects, &engine.Outcome{}); c.Ran <= 0 {
			t.Errorf("the attempt has run for %d ns", c.Ran)
		}
	})
}
