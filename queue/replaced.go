package queue

// forget drops a cycle of a read-only queue whose file has been replaced; the next look-up
// opens the new one.
func (q *Queue) forget(s *segment) {
	if !q.readOnly {
		return
	}
	q.set.Lock()
	if q.set.segs[s.cycle] == s {
		delete(q.set.segs, s.cycle)
	}
	q.set.Unlock()
}

// stillThere reports whether the file of a cycle is the one that was opened. It returns true
// for a released cycle, because a tailer reads that to its end.
func (q *Queue) stillThere(s *segment) (bool, error) {
	o, f, _, err := openCycle(q.dir, q.path, s.cycle, false)
	switch {
	case err == nil:
		return o.salt == s.salt && o.cuts == s.cuts, f.Close()
	case isMissing(err):
		return s.cycle < q.firstCycle(), nil
	}
	return false, err
}

// checkReplaced finds out whether the cycle in which a tailer of another process waits, or the
// one before it, has been replaced because entries of it were set aside. The old mapping does
// not show that. A tailer that has read nothing of the cycle continues in the new one;
// otherwise the error is ErrSetAside.
func (t *Tailer) checkReplaced() error {
	s := t.c.s
	if s == nil {
		return t.checkLeft()
	}
	if there, err := t.q.stillThere(s); err != nil || there {
		return err
	}
	unread := t.c.off == dataStart
	t.leave()
	t.q.forget(s)
	t.q.letGo(s)
	if unread || t.readsCopy() {
		return nil
	}
	return ErrSetAside
}

// checkLeft checks the cycle that the tailer has read to its end, before it reads the next one.
func (t *Tailer) checkLeft() error {
	s := t.left
	if s == nil || !t.q.readOnly || t.readsCopy() {
		return nil
	}
	there, err := t.q.stillThere(s)
	if err == nil && !there {
		t.q.forget(s)
		t.q.letGo(s)
		err = ErrSetAside
	}
	return err
}
