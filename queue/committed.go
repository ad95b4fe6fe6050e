package queue

import (
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/queue/internal/commitmark"
)

// The copy of a replicated queue holds entries that a take-over may still take back. Its host publishes in a file
// (package commitmark) how far the entries are committed, and readers in other processes stop there.

// commits is a reader's view of that file.
type commits struct {
	file atomic.Pointer[commitmark.File] // nil: the queue has none, or Config.Uncommitted is set
	// openings is the State.Openings to which the open cycles belong.
	openings atomic.Uint64
	changing sync.Mutex // held while file or openings change
}

// openCommits opens the file, if the reader wants it and the queue has it.
func (q *Queue) openCommits() error {
	c := &q.commits
	if !q.readOnly || q.cfg.Uncommitted || c.file.Load() != nil {
		return nil
	}
	c.changing.Lock()
	defer c.changing.Unlock()
	if c.file.Load() != nil || q.closed.Load() {
		return nil
	}
	f, err := commitmark.Open(q.dir)
	c.file.Store(f)
	return err
}

func (q *Queue) closeCommits() error {
	q.commits.changing.Lock()
	defer q.commits.changing.Unlock()
	return q.commits.file.Load().Close()
}

// commitState reads the file. Without one, everything is committed. If the host may have replaced cycle files, the
// queue closes those that it has open, since they still show the entries that were set aside.
func (q *Queue) commitState() (commitmark.State, error) {
	c := &q.commits
	f := c.file.Load()
	if f == nil {
		return commitmark.State{Committed: commitmark.Unlimited}, nil
	}
	s, err := f.Load()
	if errors.Is(err, fs.ErrClosed) {
		err = ErrClosed
	}
	if err != nil || s.Openings <= c.openings.Load() {
		return s, err
	}
	c.changing.Lock()
	defer c.changing.Unlock()
	if s.Openings > c.openings.Load() {
		q.reader.reset()
		for _, seg := range q.snapshot() {
			q.forget(seg)
			q.letGo(seg)
		}
		c.openings.Store(s.Openings)
	}
	return s, nil
}

// lastCommitted is Last of a queue that is open for reading.
func (q *Queue) lastCommitted() Index {
	s, err := q.commitState()
	switch {
	case errors.Is(err, ErrClosed):
		return q.reader.last(q)
	case err != nil:
		q.warn("read", commitmark.Name, err)
	}
	return min(q.reader.last(q), Index(s.Committed))
}

// lastHeld returns the last entry in the files, committed or not.
func (q *Queue) lastHeld() Index {
	if !q.readOnly {
		return Index(q.last.Load())
	}
	if _, err := q.commitState(); !errors.Is(err, ErrClosed) {
		q.warn("read", commitmark.Name, err)
	}
	return q.reader.last(q)
}

// lastGiven returns the highest index that a position can have passed. A copy that has begun anew is empty for a while.
// Its positions have to stay where they are, so that their tailers learn which entries they have missed.
func (q *Queue) lastGiven() (Index, error) {
	f, err := commitmark.Open(q.dir)
	if f == nil {
		q.warn("read", commitmark.Name, err)
		return q.lastHeld(), nil
	}
	s, err := f.Load()
	return max(q.lastHeld(), Index(s.Skipped)), errors.Join(err, f.Close())
}

// removeCommits removes the file from a former copy that is opened as an ordinary queue.
func (q *Queue) removeCommits() error {
	f, err := q.dir.Open(commitmark.Name, false)
	if err != nil {
		if isMissing(err) {
			return nil
		}
		return err
	}
	return errors.Join(f.Close(), q.dir.Remove(commitmark.Name))
}

// followCommits brings the tailer up to date with the file. The error says that entries which the tailer has returned
// were taken back, or that the next ones have never reached this copy.
func (t *Tailer) followCommits() error {
	s, err := t.q.commitState()
	if err != nil {
		return err
	}
	before := t.commits
	t.commits = s
	if s.Openings != before.Openings {
		t.c.leave()
		t.left = nil
	}
	retractions := s.Retractions - before.Retractions
	switch skipped := Index(s.Skipped); {
	case t.want.Cycle() == 0:
	case t.want <= skipped:
		return fmt.Errorf("%w: this copy was away for longer than the source keeps entries, and has none up to %s", ErrReleased, skipped)
	case before.Openings != 0 && (retractions > 1 || retractions == 1 && t.want > Index(s.Kept)+1):
		return ErrSetAside
	case t.want.Cycle() == skipped.Cycle():
		t.want = NewIndex(skipped.Cycle()+1, 0)
	}
	return nil
}

// readsCopy reports whether the tailer learns from the file, and not from the cycles, that entries were set aside.
func (t *Tailer) readsCopy() bool { return t.q.commits.file.Load() != nil }

// withheld reports whether the tailer waits in front of something that is written, but not committed.
func (t *Tailer) withheld() bool {
	if !t.readsCopy() || t.c.m == nil {
		return false
	}
	there, _ := t.c.watch(0) // the next read reports an error
	return there
}
