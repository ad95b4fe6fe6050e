package postgres

import "time"

// The processes that the tests start are this program too.
func init() { upkeepSpeed, longHindrance = 10, 10*time.Second }
