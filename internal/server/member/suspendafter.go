package member

import (
	"fmt"
	"os"

	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// setSuspendAfter lets the variable PAWL_SUSPEND_AFTER decide for how long the runs of workflows wait in memory.
func setSuspendAfter(c *dispatch.Config) error {
	text := os.Getenv("PAWL_SUSPEND_AFTER")
	if text == "" {
		return nil
	}
	d, err := human.Duration(text)
	if err != nil || d < 0 {
		return fmt.Errorf("PAWL_SUSPEND_AFTER is %q: write a duration such as 0, 30s or 2m", text)
	}
	c.Linger = max(d, dispatch.LingerInTests)
	return nil
}
