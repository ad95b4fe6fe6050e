// Package commitmark is the file in which the host of a replicated queue tells readers in other processes how far
// they may read. The host is its only writer.
//
// The file has five words of 8 bytes, little endian, in the order of the fields of [State]. Each word is stored by
// itself, so the death of the host leaves none of them torn. The host stores Committed after the words that belong
// to it, and readers load it first.
package commitmark

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/pawl-go/pawl/internal/sys/durable"
	"github.com/pawl-go/pawl/queue/disk"
)

// Name is the name of the file in the directory of a queue.
const Name = "replica.committed"

// Unlimited is State.Committed of a queue without acknowledgements, in which each entry is committed at once.
const Unlimited = math.MaxUint64

// State is the content of the file. Its indexes are values of queue.Index.
type State struct {
	// Committed is the last entry that the host knows to be committed.
	Committed uint64
	// Openings counts how often the host has opened the queue. Before each opening it may have replaced cycle files.
	Openings uint64
	// Retractions counts how often entries up to Committed were taken back, as after a take-over by force.
	// Kept is the last entry that stayed the last time.
	Retractions, Kept uint64
	// Skipped is the last entry that the source had deleted when this copy began anew, or 0.
	Skipped uint64
}

// The offsets of the words.
const (
	atCommitted = 8 * iota
	atOpenings
	atRetractions
	atKept
	atSkipped
	fileBytes
)

// File is the open file. Its methods may be called concurrently, but only one goroutine at a time may change it.
type File struct {
	mu      sync.RWMutex // Close holds it for writing
	file    disk.File    // nil once it is closed
	mapping []byte       // nil on a file system that maps no files
}

// Open opens the file for reading. It returns nil if the directory has none.
func Open(dir disk.Dir) (*File, error) {
	f, err := open(dir, false)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return f, err
}

// Create opens the file for the host, which must hold the lock of the queue. It creates a file that is missing or
// too short, with nothing committed.
func Create(dir disk.Dir) (*File, error) {
	f, err := open(dir, true)
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errShort) {
		return f, err
	}
	if err := durable.Put(durable.OfQueue(dir), Name+".new", Name, durable.Bytes(make([]byte, fileBytes))); err != nil {
		return nil, fmt.Errorf("create %s: %w", Name, err)
	}
	return open(dir, true)
}

var errShort = errors.New("the file is too short: start the host of the queue, which writes it again")

func open(dir disk.Dir, write bool) (*File, error) {
	f, err := dir.Open(Name, write)
	if err != nil {
		return nil, err
	}
	size, err := f.Size()
	if err == nil && size < fileBytes {
		err = errShort
	}
	var mapping []byte
	if err == nil {
		mapping, err = f.Map(fileBytes, write)
	}
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return nil, errors.Join(fmt.Errorf("open %s: %w", Name, err), f.Close())
	}
	return &File{file: f, mapping: mapping}, nil
}

// Load returns the content. The error matches fs.ErrClosed after Close.
func (f *File) Load() (s State, err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.file == nil {
		return s, fs.ErrClosed
	}
	if f.mapping != nil {
		return State{f.load(atCommitted), f.load(atOpenings), f.load(atRetractions), f.load(atKept), f.load(atSkipped)}, nil
	}
	b := make([]byte, fileBytes)
	if _, err = f.file.ReadAt(b[:atOpenings], 0); err == nil {
		_, err = f.file.ReadAt(b[atOpenings:], atOpenings)
	}
	if err != nil {
		return s, fmt.Errorf("read %s: %w", Name, err)
	}
	word := func(at int) uint64 { return binary.LittleEndian.Uint64(b[at:]) }
	return State{word(atCommitted), word(atOpenings), word(atRetractions), word(atKept), word(atSkipped)}, nil
}

// Commit stores State.Committed. It does not flush: a power cut leaves an earlier value, which is safe.
func (f *File) Commit(committed uint64) error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.store(atCommitted, committed)
}

// Store stores the whole content, and flushes it.
func (f *File) Store(s State) error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	err := errors.Join(f.store(atSkipped, s.Skipped), f.store(atKept, s.Kept), f.store(atRetractions, s.Retractions),
		f.store(atOpenings, s.Openings), f.store(atCommitted, s.Committed))
	switch {
	case err != nil:
	case f.mapping != nil:
		err = f.file.Flush(f.mapping, 0, fileBytes)
	default:
		err = f.file.Sync()
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", Name, err)
	}
	return nil
}

func (f *File) word(at int) *uint64 { return (*uint64)(unsafe.Pointer(&f.mapping[at])) }

func (f *File) load(at int) uint64 { return littleEndian(atomic.LoadUint64(f.word(at))) }

func (f *File) store(at int, value uint64) error {
	switch {
	case f.file == nil:
		return fs.ErrClosed
	case f.mapping != nil:
		atomic.StoreUint64(f.word(at), littleEndian(value))
		return nil
	}
	_, err := f.file.WriteAt(binary.LittleEndian.AppendUint64(nil, value), int64(at))
	return err
}

// littleEndian converts a word between the byte order of the processor and that of the file.
func littleEndian(word uint64) uint64 {
	var b [8]byte
	binary.NativeEndian.PutUint64(b[:], word)
	return binary.LittleEndian.Uint64(b[:])
}

// Close closes the file. It does nothing if f is nil or closed.
func (f *File) Close() (err error) {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.file == nil {
		return nil
	}
	if f.mapping != nil {
		err = f.file.Unmap(f.mapping)
	}
	err = errors.Join(err, f.file.Close())
	f.file, f.mapping = nil, nil
	return err
}
