package engine

// Idle says that an attempt runs no code, since it only waits.
type Idle uint8

// The ways in which an attempt is idle.
const (
	// Sleeps is an attempt that waits in memory for an action attempt. If its worker fails before that is due,
	// the attempt is not lost, and counts as a rest.
	Sleeps Idle = iota + 1
	// Rests is an attempt that has ended to save memory. Unlike after Session.Retry, the next attempt
	// finds the failed calls and actions, and the count of action attempts.
	Rests
	// Suspends is an attempt of a workflow's run that has ended, since it waits for all of Progress.Awaits. The request
	// leaves its actor, and the engine delivers it anew when one of those is answered or due, or after a cancel.
	Suspends
)
