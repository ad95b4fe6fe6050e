package trace

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"sync"
)

// Writer records into a file. Record hands the events to the operating system in
// one write before it returns, so they survive the death of the process (not that
// of the machine). A Writer is safe for concurrent use.
//
// After a failed write it records nothing more, so that a trace has no gaps. Err
// and Close return the error.
type Writer struct {
	mu   sync.Mutex
	f    *os.File
	buf  []byte
	seen seen
	err  error
}

// Create opens a file for recording, and creates it if it is missing. An existing
// trace is continued: an incomplete event or record at its end is dropped. Create
// returns a *CorruptError for a file that is not a trace. If another Writer still
// has the file open, as a deposed leader may, Create continues in a copy, and the
// later events of that Writer are dropped. On Windows that case is not supported.
func Create(path string) (*Writer, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err == nil && !reserve(f) {
		f, err = replace(f)
	}
	if err != nil {
		return nil, fmt.Errorf("open trace: %w", err)
	}
	w := &Writer{f: f}
	if err := w.resume(path); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return w, nil
}

// replace closes a file, and returns a copy that has taken its name.
func replace(old *os.File) (*os.File, error) {
	defer old.Close()
	f, err := os.CreateTemp(filepath.Dir(old.Name()), ".trace-*")
	if err != nil {
		return nil, err
	}
	reserve(f)
	if _, err = io.Copy(f, old); err == nil {
		err = os.Rename(f.Name(), old.Name())
	}
	if err != nil {
		return nil, errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	return f, nil
}

// resume reads the end of the file, truncates an incomplete record there, and seeks
// to the end.
func (w *Writer) resume(path string) error {
	size, err := w.f.Seek(0, io.SeekEnd)
	if err != nil {
		return fmt.Errorf("continue trace: %w", err)
	}
	for part := int64(64 << 10); ; part *= 4 {
		end, ok, err := w.readEnd(path, max(0, size-part), size)
		switch {
		case err != nil:
			return err
		case !ok && part < size:
			continue
		}
		if err := w.f.Truncate(end); err != nil {
			return fmt.Errorf("continue trace: %w", err)
		}
		if _, err := w.f.Seek(end, io.SeekStart); err != nil {
			return fmt.Errorf("continue trace: %w", err)
		}
		return nil
	}
}

// readEnd reads the file from an offset on. It sets seen, and returns the offset
// after the last complete record or single event; ok is false if it has found no
// record.
func (w *Writer) readEnd(path string, from, size int64) (end int64, ok bool, err error) {
	in := newLines(io.NewSectionReader(w.f, from, size-from), path)
	if from > 0 {
		in.end, in.line = from, unknownLine
		if err := in.read(); err != nil { // the rest of a line
			return 0, false, skipEOF(err)
		}
	}
	w.seen = seen(math.MaxUint64)
	var last Event
	for {
		e, err := in.next(&last)
		if c, isCorrupt := errors.AsType[*CorruptError](err); errors.Is(err, io.EOF) || isCorrupt && c.Cut {
			break
		}
		if err != nil {
			return 0, false, err
		}
		w.seen.note(&e)
		ok = ok || e.Kind.Record() && !e.More
		if last = e; !e.More {
			end = in.end
		}
	}
	if !ok {
		w.seen = 0
	}
	return end, ok, nil
}

func skipEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// Record implements Recorder.
func (w *Writer) Record(events ...Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return
	}
	w.buf = w.buf[:0]
	for i := range events {
		w.seen.note(&events[i])
		w.buf = append(events[i].Append(w.buf), '\n')
	}
	if _, err := w.f.Write(w.buf); err != nil {
		w.err = fmt.Errorf("write trace: nothing is recorded any more: %w", err)
	}
}

// Seen implements Recorder.
func (w *Writer) Seen() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return uint64(w.seen)
}

// Err returns the error that has ended the recording, or nil.
func (w *Writer) Err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

// Close closes the file. It returns the error of Err too.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	err := errors.Join(w.err, w.f.Close())
	if w.err == nil {
		w.err = os.ErrClosed
	}
	return err
}
