package queue

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"syscall"
)

// The process that appends does not tell its readers what it has flushed. All processes share the pages of a file, so a reader flushes them itself.

// flushAsReader is WaitDurable for a queue that is open for reading.
func (q *Queue) flushAsReader(i Index) error {
	q.flush.reading.Lock()
	defer q.flush.reading.Unlock()
	durable, last := q.Durable(), q.Last()
	switch {
	case q.closed.Load():
		return fmt.Errorf("wait for entry %s of queue %s: %w", i, q.path, ErrClosed)
	case q.failed.Load() != nil:
		return q.failed.Load()
	case i <= durable:
		return nil
	case i > last:
		return fmt.Errorf("wait for entry %s of queue %s: %w: the last one is %s", i, q.path, ErrNotFound, last)
	}
	for cycle := max(durable.Cycle(), q.firstCycleSeen(), 1); cycle <= last.Cycle(); cycle++ {
		if s, _ := q.lookup(cycle); s != nil && s.sealed.Load() {
			continue
		}
		if err := q.flushCycleAsReader(cycleName(cycle)); err != nil {
			failed := &FlushError{Path: q.filePath(cycleName(cycle)), Durable: durable, Err: err}
			q.failWith(failed)
			return failed
		}
	}
	q.durable.Store(uint64(last))
	return nil
}

// flushCycleAsReader flushes one file. A file that retention has deleted needs no flush, and neither does one on a file system that takes no writes.
func (q *Queue) flushCycleAsReader(name string) error {
	f, err := q.dir.Open(name, runtime.GOOS == "windows") // Windows cannot flush a file that is open for reading only
	if isMissing(err) {
		return nil
	} else if err != nil {
		return err
	}
	if err = cmp.Or(flushMappedPages(f), f.Sync()); errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.EINVAL) {
		err = nil
	}
	return errors.Join(err, f.Close())
}

// flushMappedPages flushes what the appender has written through its mapping. Only Linux promises that Sync includes those pages.
func flushMappedPages(f File) error {
	size, err := f.Size()
	if err != nil || size == 0 {
		return err
	}
	m, err := f.Map(size, false)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	} else if err != nil {
		return err
	}
	return errors.Join(f.Flush(m, 0, size), f.Unmap(m))
}
