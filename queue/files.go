package queue

import "sync"

// FileEvent reports that this process has created, released or deleted a cycle file.
type FileEvent struct {
	Kind  FileEventKind
	Cycle uint32
	Path  string
}

// FileEventKind is the kind of a FileEvent.
type FileEventKind int

const (
	// FileCreated: the file has its name, and its space is allocated. It may
	// stay empty: Close deletes a prepared cycle that was not needed.
	FileCreated FileEventKind = iota
	// FileReleased: the cycle is sealed, and this queue has its file neither
	// open nor mapped. Reading the cycle opens the file again.
	FileReleased
	// FileDeleted: the file is deleted, and the directory flushed. It is the last
	// event of a file: one that is deleted while it is in use gets no FileReleased.
	FileDeleted
)

// String returns the name used in logs.
func (k FileEventKind) String() string {
	switch k {
	case FileCreated:
		return "created"
	case FileReleased:
		return "released"
	case FileDeleted:
		return "deleted"
	}
	return "unknown"
}

// fileTeller passes events to Config.OnFile, outside the queue's locks.
type fileTeller struct {
	mu struct {
		sync.Mutex
		list []FileEvent
	}
	kick chan struct{} // one slot
}

// tell queues an event for Config.OnFile.
func (q *Queue) tell(kind FileEventKind, s *segment) {
	if q.cfg.OnFile == nil {
		return
	}
	t := &q.teller
	t.mu.Lock()
	if !s.deleted {
		s.deleted = kind == FileDeleted
		t.mu.list = append(t.mu.list, FileEvent{Kind: kind, Cycle: s.cycle, Path: q.filePath(s.name)})
	}
	t.mu.Unlock()
	kick(t.kick)
}

// tellFiles calls Config.OnFile until the queue closes; Close passes on the remaining events.
func (q *Queue) tellFiles() {
	for {
		select {
		case <-q.quit:
			return
		case <-q.teller.kick:
		}
		q.tellNoted()
	}
}

func (q *Queue) tellNoted() {
	t := &q.teller
	t.mu.Lock()
	list := t.mu.list
	t.mu.list = nil
	t.mu.Unlock()
	for _, e := range list {
		q.cfg.OnFile(e)
	}
}

// release drops a reference to a cycle.
func (q *Queue) release(s *segment) {
	closed, err := s.release()
	q.closedFile(s, closed, err)
}

// letGo closes the file of a cycle as soon as nothing uses it.
func (q *Queue) letGo(s *segment) {
	closed, err := s.letGo()
	q.closedFile(s, closed, err)
}

func (q *Queue) closedFile(s *segment, closed bool, err error) {
	if closed && s.sealed.Load() {
		q.tell(FileReleased, s)
	}
	q.warn("close cycle", s.name, err)
}
