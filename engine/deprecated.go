package engine

const (
	// StatusPending selects the same invocations as StatusQueued. No invocation has it.
	//
	// Deprecated: Use [StatusQueued].
	StatusPending Status = "pending"
	// StatusError selects the same invocations as StatusFailed. No invocation has it.
	//
	// Deprecated: Use [StatusFailed].
	StatusError Status = "error"
)

// Current returns the successor of a deprecated status, and any other status unchanged.
func (s Status) Current() Status {
	switch s {
	case StatusPending:
		return StatusQueued
	case StatusError:
		return StatusFailed
	}
	return s
}
