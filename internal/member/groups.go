package member

import (
	"fmt"
	"os"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// setGroups lets PAWL_SHARDS=1 keep each tree of invocations in its group, as the parameter shards=1 does. Tests and pawl dev need
// the variable, since they make their own engine.
func setGroups(c *dispatch.Config) error {
	switch text := os.Getenv("PAWL_SHARDS"); text {
	case "":
	case "1":
		c.Groups = true
	default:
		return fmt.Errorf("PAWL_SHARDS is %q, and can only be 1: for several shards add shards=N to the URL of the engine", text)
	}
	return nil
}
