package local

import (
	"fmt"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/tracing"
	"github.com/pawl-go/pawl/queue"
)

// tracer records the engine's actions, if a trace is asked for. The events of a record come
// from its bytes, in one place, so that none is forgotten.
type tracer struct {
	trace.Recorder
	file *trace.Writer // if the engine has opened it

	mu        sync.Mutex
	committed engine.Position // the newest commit event
}

// openTrace gives the tracer that the settings ask for; nil for none.
func openTrace(s *settings) (*tracer, error) {
	switch {
	case s.Trace != nil:
		return &tracer{Recorder: s.Trace}, nil
	case s.traceFile == "":
		return nil, nil
	case s.copies.on: // until it takes over
		return &tracer{Recorder: &standbyTrace{}}, nil
	}
	w, err := trace.Create(s.traceFile)
	if err != nil {
		return nil, err
	}
	return &tracer{Recorder: w, file: w}, nil
}

// close ends a trace that the engine has opened.
func (t *tracer) close() error {
	if t.file == nil {
		return nil
	}
	return t.file.Close()
}

// Trace implements trace.Source.
func (e *Engine) Trace() trace.Recorder {
	if e.trace == nil {
		return nil
	}
	return e.trace.Recorder
}

// traceAppended traces the record in w, which was just appended at p. mu is
// held.
func (e *Engine) traceAppended(w *record.Encoder, p engine.Position) {
	if err := tracing.Record(e.trace, e.mu.flow, w.Whole(), p, w.Maker); err != nil {
		panic(err) // the record was just encoded
	}
}

// traceOpen traces that the engine has replayed its journal.
func (e *Engine) traceOpen() {
	e.trace.Record(trace.Event{Kind: trace.Open, At: uint64(e.mu.flow.Last), AtOnce: e.processOnly(), Name: trace.Text(e.set.App), Kept: e.gathering != nil})
}

// traceReplayed traces a record whose process has died before it did.
func (e *Engine) traceReplayed(b []byte, at engine.Position) error {
	if uint64(at) <= e.trace.Seen() {
		return nil
	}
	return tracing.Record(e.trace, e.mu.flow, b, at, record.Maker{Replayed: true})
}

// traceable refuses a trace that lacks records which are not replayed: those up to
// marker, of a checkpoint or applied as a standby.
func (t *tracer) traceable(marker engine.Position) error {
	if seen := t.Seen(); uint64(marker) > seen {
		return fmt.Errorf("the trace ends at record %v, but the records up to %v are no longer in the journal: start a trace with fresh data, "+
			"or continue the trace file of this data; replicated hosts share one file",
			queue.Index(seen), queue.Index(marker))
	}
	return nil
}

// traceCommit traces how far the commit index is. The events stand in its
// order; none is before the records it covers.
func (e *Engine) traceCommit() {
	t := e.trace
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := e.commitIndex(); p > t.committed && !e.processOnly() {
		t.committed = p
		t.Record(trace.Event{Kind: trace.Commit, At: uint64(p)})
	}
}

// refused traces that op of an attempt, or of a client, was refused since it
// does not count any more. mu is held.
func (s *session) refused(op string, by engine.Attempt, err error) error {
	if s.e.trace == nil {
		return err
	}
	if code := engine.CodeOf(err); code == engine.ErrFenced || code == engine.ErrEnded {
		s.e.trace.Record(trace.Event{Kind: trace.Refuse, Session: s.m.Number, Attempt: by.Traced(), Op: op, Code: string(code)})
	}
	return err
}

// standbyTrace keeps the events of the last record that a standby has applied. The hosts
// share one file, in which only the source writes: a standby opens it when it takes
// over. Its predecessor has traced each record before it made the next, so all that can
// be missing in the file is the last one.
type standbyTrace struct {
	mu     sync.Mutex
	last   []trace.Event
	before uint64 // the record before the last
}

// Record implements trace.Recorder, for the events of a record.
func (s *standbyTrace) Record(events ...trace.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.before, s.last = s.at(), slices.Clone(events)
}

func (s *standbyTrace) at() uint64 {
	if len(s.last) == 0 {
		return s.before
	}
	return s.last[0].At
}

// Seen implements trace.Recorder: every record is new here.
func (s *standbyTrace) Seen() uint64 { return 0 }

// continueTrace opens the file that the standby's predecessor has written, and adds the
// last record if it is missing. A file that lacks more is rejected by the next replay.
func (e *Engine) continueTrace(marker engine.Position) error {
	standby, ok := e.trace.Recorder.(*standbyTrace)
	if !ok {
		return nil
	}
	w, err := trace.Create(e.set.traceFile)
	if err != nil {
		return err
	}
	e.trace = &tracer{Recorder: w, file: w}
	if seen := w.Seen(); max(standby.before, uint64(marker)) <= seen && standby.at() > seen {
		w.Record(standby.last...)
	}
	return nil
}
