package member

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

func TestSuspendAfterTakesDays(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "7d")
	var c dispatch.Config
	if err := setSuspendAfter(&c); err != nil || c.Linger != 7*24*time.Hour {
		t.Errorf("%v, %v", c.Linger, err)
	}
}
