package postgres

// The processes that the tests start are this program too.
func init() { upkeepSpeed = 10 }
