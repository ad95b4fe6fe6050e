package engine

// Idle says that an attempt runs no code, since all its actions wait for a try or a permit.
type Idle uint8

// The ways in which an attempt is idle.
const (
	// Sleeps is an attempt that waits in memory for a try. If its component fails before that is due,
	// the attempt is not lost, and counts as a rest.
	Sleeps Idle = iota + 1
	// Rests is an attempt that has ended to save memory. Unlike after Session.Retry, the next attempt
	// finds the failed calls and actions, and the count of tries.
	Rests
)
