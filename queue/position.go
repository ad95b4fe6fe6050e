package queue

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

// PositionOptions are the settings of a Position.
type PositionOptions struct {
	// Start is the position of a new name: 0 is the start of the queue, Last()+1
	// its end. It is ignored if the name has a position already.
	Start Index
	// HoldBack keeps retention and ReleaseBefore from deleting the cycle of the
	// position, and all later cycles. It is stored with the position and
	// applies while the position is closed too: remove a position that is no
	// longer needed (RemovePosition), or the disk fills up.
	HoldBack bool
}

// Position is a place in a queue that is stored under a name, for a named tailer
// or for a copy on another host. It is the index of the first entry that has not
// been processed. Its methods may be called concurrently.
type Position struct {
	q    *Queue
	name string
	lock io.Closer
	mu   struct {
		sync.Mutex
		file   File
		header positionHeader
		slot   positionSlot
		slots  int   // number of slots written: the next one goes to the other place
		failed error // error of a flush
	}
}

// OpenPosition opens the position of that name, and creates it if it is missing.
// A name has 1 to 64 letters, digits, dots, dashes and underscores, and begins
// with a letter or a digit. OpenPosition locks the name: if it is open already,
// here or in another process, the error is a *LockedError. If the file is
// damaged, it is a *PositionError. On a queue of OpenReadOnly it matches
// ErrReadOnly (see OpenReader).
//
// If a power cut has cost the queue entries that were processed already, the
// position is behind the end of the queue. OpenPosition then sets it back to the
// end.
func (q *Queue) OpenPosition(name string, o PositionOptions) (*Position, error) {
	fail := func(err error) (*Position, error) {
		return nil, fmt.Errorf("open position %q of queue %s: %w", name, q.path, err)
	}
	if err := checkName(name); err != nil {
		return fail(err)
	}
	switch {
	case q.closed.Load():
		return fail(ErrClosed)
	case q.readOnly && !q.positions:
		return fail(fmt.Errorf("%w; use OpenReader", ErrReadOnly))
	}
	lock, err := q.lockName(name)
	if err != nil {
		return fail(err)
	}
	p := &Position{q: q, name: name, lock: lock}
	if err := p.load(o); err != nil {
		return fail(errors.Join(err, p.Close()))
	}
	return p, nil
}

func checkName(name string) error {
	ok := len(name) > 0 && len(name) <= 64
	for i, c := range []byte(name) {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		ok = ok && (letter || i > 0 && strings.IndexByte("._-", c) >= 0)
	}
	if !ok {
		return fmt.Errorf("bad name: want 1 to 64 letters, digits, dots, dashes and underscores, and a letter or a digit first")
	}
	return nil
}

// load reads the file, and creates it if it is missing.
func (p *Position) load(o PositionOptions) error {
	fileName := p.name + positionSuffix
	f, err := p.q.dir.Open(fileName, true)
	if errors.Is(err, fs.ErrNotExist) {
		if err := p.create(o); err != nil {
			return err
		}
		f, err = p.q.dir.Open(fileName, true)
	}
	if err != nil {
		return err
	}
	p.mu.file = f
	st, err := readPosition(f, p.q.filePath(fileName))
	if err != nil {
		return err
	}
	p.mu.header, p.mu.slot, p.mu.slots = st.header, st.slot, st.newest+1
	last, err := p.q.lastGiven()
	if err != nil {
		return err
	}
	if beyond(st.slot.next, last) {
		p.q.warnBeyond(fileName, st.slot.next, last)
		if err := p.Set(last + 1); err != nil {
			return err
		}
	}
	if st.header.holdBack != o.HoldBack {
		p.mu.header.holdBack = o.HoldBack
		_, err = f.WriteAt(p.mu.header.encode(), 0)
	}
	return err
}

// create writes the file under a temporary name and renames it once it is complete.
func (p *Position) create(o PositionOptions) error {
	now := p.q.cfg.Now().UnixNano()
	b := make([]byte, positionBytes)
	copy(b, positionHeader{holdBack: o.HoldBack, created: now}.encode())
	copy(b[slotOffset(0):], positionSlot{count: 1, next: o.Start, at: now}.encode())
	name := p.name + positionSuffix
	return full(durable.Replace(durable.OfQueue(p.q.dir), name+tempSuffix, name, durable.Bytes(b)), p.q.filePath(name), positionBytes)
}

// Index returns the index of the first entry that has not been processed, or 0
// at the start of the queue.
func (p *Position) Index() Index {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.mu.slot.next
}

// Set moves the position, forwards or backwards: next is the index of the first
// entry that has not been processed. The new position survives the death of the
// process at once. It survives a power cut after Sync, or after the next flush
// of the operating system; until then an older position may come back.
func (p *Position) Set(next Index) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.usable(); err != nil {
		return fmt.Errorf("set position %q of queue %s: %w", p.name, p.q.path, err)
	}
	if next == p.mu.slot.next {
		return nil
	}
	slot := positionSlot{count: p.mu.slot.count + 1, next: next, at: p.q.cfg.Now().UnixNano()}
	if _, err := p.mu.file.WriteAt(slot.encode(), slotOffset(p.mu.slots)); err != nil {
		return fmt.Errorf("set position %q of queue %s: %w", p.name, p.q.path, err)
	}
	p.mu.slot = slot
	p.mu.slots++
	return nil
}

// usable returns the reason why the position cannot be moved any more, or nil. mu is held.
func (p *Position) usable() error {
	switch {
	case p.mu.file == nil:
		return ErrClosed
	case p.q.gone.Load():
		return ErrGone
	}
	return nil
}

// Sync makes the position survive a power cut. An error is final, because a
// later Sync could succeed without having written the position. Close the
// position and open it again to find out which position is on the disk.
func (p *Position) Sync() error {
	p.mu.Lock()
	defer p.mu.Unlock() // held during the flush, so that Close waits for it
	err := p.usable()
	if err == nil {
		err = p.mu.failed
	}
	if err == nil {
		err = p.mu.file.Sync()
		p.mu.failed = err
	}
	if err != nil {
		return fmt.Errorf("sync position %q of queue %s: %w", p.name, p.q.path, err)
	}
	return nil
}

// Close releases the name; the position remains stored. A second Close does nothing.
func (p *Position) Close() error {
	p.mu.Lock()
	f, lock := p.mu.file, p.lock
	p.mu.file, p.lock = nil, nil
	p.mu.Unlock()
	var err error
	if f != nil {
		err = f.Close()
	}
	if lock != nil {
		err = errors.Join(err, lock.Close())
	}
	return err
}

// lockName locks the name of a position.
func (q *Queue) lockName(name string) (io.Closer, error) {
	return takeLock(q.dir, name+positionLock, q.filePath(name+positionSuffix), q.cfg.Now())
}
