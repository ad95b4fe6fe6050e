package queue

// pager is a File whose system may cache it in pages that are larger than a small flush.
type pager interface {
	// UseSmallPages makes the system cache the mapping from off on in its smallest pages. Drop ends that for its range.
	UseSmallPages(m []byte, off int64) error
}

// mapToAppend maps a cycle to which entries are appended from off on.
//
// A flush writes each changed page whole. When Linux reads ahead, it makes pages of up to 2 MiB (large folios),
// so a flush of 200 bytes would write that much. Without flushes that callers wait for, large pages are faster.
func (q *Queue) mapToAppend(f File, name string, size, off int64) ([]byte, error) {
	m, err := mapCycle(f, size, true)
	q.useSmallPages(f, name, m, off)
	return m, err
}

// useSmallPages is called again before pages are loaded, since another program may have read the file meanwhile.
func (q *Queue) useSmallPages(f File, name string, m []byte, off int64) {
	if p, ok := f.(pager); ok && m != nil && q.cfg.Durability != Process {
		q.warn("choose the page size of cycle", name, p.UseSmallPages(m, off))
	}
}
