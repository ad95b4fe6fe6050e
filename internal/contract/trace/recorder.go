package trace

import (
	"slices"
	"sync"
)

// Recorder records the events of one life of a process. It is called with locks
// held, by many goroutines at once: it must not block for long, nor call back into
// its callers.
type Recorder interface {
	// Record records events that happen at once: those of one record, or a single
	// one. The recorder must not keep the slice, but may keep the events and their
	// contents.
	Record(events ...Event)
	// Seen returns the position of the newest record in the trace that no later
	// open has undone. An opening traces the records above it when it replays them.
	Seen() uint64
}

// Source is an engine (engine.Engine) that records a trace: the dispatchers that
// join it record into the same.
type Source interface {
	// Trace returns the recorder; nil if recording is off.
	Trace() Recorder
}

// Of returns the recorder of an engine; nil if it has none or recording is off.
func Of(engine any) Recorder {
	if s, ok := engine.(Source); ok {
		return s.Trace()
	}
	return nil
}

// seen computes Recorder.Seen.
type seen uint64

func (s *seen) note(e *Event) {
	switch {
	case e.Kind == Open:
		*s = min(*s, seen(e.At))
	case e.Kind.Record() && !e.More:
		*s = seen(e.At)
	}
}

// Memory keeps a trace in memory, over any number of lives. The zero Memory is
// empty. It is safe for concurrent use.
type Memory struct {
	mu     sync.Mutex
	events []Event
	seen   seen
}

// Record implements Recorder, for a life that does not end before the trace.
func (m *Memory) Record(events ...Event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.record(events)
}

func (m *Memory) record(events []Event) {
	for i := range events {
		m.seen.note(&events[i])
	}
	m.events = append(m.events, events...)
}

// Seen implements Recorder.
func (m *Memory) Seen() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return uint64(m.seen)
}

// Events returns the events recorded so far.
func (m *Memory) Events() []Event {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.events)
}

// Life returns a recorder for the first life of a process, which can be killed.
func (m *Memory) Life() *Life { return &Life{m: m} }

// Life records the events of one process into a Memory, until it is killed.
type Life struct {
	m    *Memory
	dead bool // guarded by m.mu
}

// Kill ends the life for the trace: later events of its process are not recorded.
// While snapshot runs, recording blocks, and with it all actions that are traced.
// So snapshot copies the state that a process killed at this moment leaves behind.
// Kill returns the next life.
func (l *Life) Kill(snapshot func()) *Life {
	l.m.mu.Lock()
	defer l.m.mu.Unlock()
	l.dead = true
	snapshot()
	return l.m.Life()
}

// Record implements Recorder.
func (l *Life) Record(events ...Event) {
	l.m.mu.Lock()
	defer l.m.mu.Unlock()
	if !l.dead {
		l.m.record(events)
	}
}

// Seen implements Recorder.
func (l *Life) Seen() uint64 { return l.m.Seen() }
