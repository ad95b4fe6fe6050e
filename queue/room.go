package queue

// room asks the helper to prepare for an entry.
type room struct {
	bytes int64
	made  chan struct{} // closed when the helper has tried
}

// AwaitRoom returns when the pages and the file for an entry of n bytes are prepared, so that its
// Append and some small ones after it do not wait for the file system. It reserves nothing, and
// leaves errors to Append. It is for a caller that appends large entries under a lock of its own.
func (q *Queue) AwaitRoom(n int) {
	if q.readOnly || n > q.w.maxEntry || q.hasRoom(int64(n)+touchAhead/2) {
		return
	}
	wish := room{int64(n), make(chan struct{})}
	select {
	case q.wishes <- wish:
	case <-q.quit:
	}
	select {
	case <-wish.made:
	case <-q.quit:
	}
}

// hasRoom reports whether n bytes in front of the appender are prepared.
func (q *Queue) hasRoom(n int64) bool {
	w := &q.w
	w.Lock()
	defer w.Unlock()
	if q.closed.Load() {
		return true
	}
	end := w.off + n
	if end > w.seg.size && w.next == nil {
		return false
	}
	return w.seg.mu.m == nil || w.seg.touched.Load() >= min(end, w.seg.size)
}
