package crash

import (
	"context"
	"sync"
)

// monitor guards fields for which goroutines wait. Its zero value is ready for use.
type monitor struct {
	mu      sync.Mutex
	changed chan struct{} // closed by the next update; nil while no goroutine waits
}

// update changes the guarded fields, and wakes the waiting goroutines.
func (m *monitor) update(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
	if m.changed != nil {
		close(m.changed)
		m.changed = nil
	}
}

// read calls look with the lock held.
func (m *monitor) read(look func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	look()
}

// await calls condition with the lock held, after each update, until it returns true or
// ctx ends.
func (m *monitor) await(ctx context.Context, condition func() bool) error {
	for ctx.Err() == nil {
		m.mu.Lock()
		if condition() {
			m.mu.Unlock()
			return nil
		}
		if m.changed == nil {
			m.changed = make(chan struct{})
		}
		changed := m.changed
		m.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}
