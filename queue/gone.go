package queue

import "time"

// finder is a Dir that can check whether its files can still be found under their names.
type finder interface {
	// Found reports whether the path by which the directory was opened, joined with
	// name, still leads to f; a nil f means the directory itself.
	Found(name string, f File) (bool, error)
}

// lookEvery is the time between two checks that the queue's files are still in their place.
const lookEvery = 300 * time.Millisecond

// watchFiles ends the queue when its files, or a directory above them, are deleted or
// moved. The open files would continue working, but the next process to open the queue
// would not find the entries appended since.
func (q *Queue) watchFiles(dir finder) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-q.quit:
			return
		case <-tick.C:
		}
		name, found := q.found(dir)
		if found {
			continue
		}
		q.gone.Store(true)
		if !q.readOnly {
			err := q.fail(name, ErrGone)
			q.cfg.Logger.Error("queue: no more entries are taken", "path", q.path, "error", err)
		}
		q.waiting.wake()
		return
	}
}

// found looks for the current cycle, or, if the queue is open for reading, for the
// directory. After an error of the file system it returns true, since the files may
// still be in their place.
func (q *Queue) found(dir finder) (name string, found bool) {
	if q.readOnly {
		found, err := dir.Found("", nil)
		return "", found || err != nil
	}
	q.prep.mu.Lock() // otherwise the cycle could be replaced while it is empty
	defer q.prep.mu.Unlock()
	q.w.Lock()
	s := q.w.seg
	f, _, err := s.acquire(func() (File, []byte, error) { return q.openSegment(s) })
	q.w.Unlock()
	if err != nil {
		return s.name, true
	}
	defer q.release(s)
	found, err = dir.Found(s.name, f)
	q.w.Lock()
	defer q.w.Unlock()
	return s.name, found || err != nil || q.w.seg != s // the cycle has ended: retention may have deleted it
}
