package history

import (
	"sync"
	"time"
)

// Recorder collects a history, with times of the monotonic clock of one process. It is
// safe for concurrent use.
type Recorder struct {
	began time.Time

	mu      sync.Mutex
	history History
}

// NewRecorder starts a recording.
func NewRecorder() *Recorder { return &Recorder{began: time.Now()} }

// Now returns the time since the beginning. Call it before an operation is sent, and
// again when its answer has arrived.
func (r *Recorder) Now() time.Duration { return time.Since(r.began) }

// Operation records o, and returns the number of operations.
func (r *Recorder) Operation(o Operation) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.Operations = append(r.history.Operations, o)
	return len(r.history.Operations)
}

// Event records an event at the current time.
func (r *Recorder) Event(what string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.Events = append(r.history.Events, Event{What: what, At: r.Now()})
}

// History returns the recording. Nothing may be recorded afterwards.
func (r *Recorder) History() *History {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &r.history
}
