package completed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A flipped bit in an index would hide a key, and its request would run again. So each index has a second, small file with
// checksums. An index without that file, as release 0.9 wrote it, is not checked.
//
//	the checksum of the index's header | crc32c of its bloom filter | crc32c of its entries and their order
const (
	sumsEnding = ".sum"
	sumsSize   = 3 * 4
)

// section is a part of an index file that has a checksum.
type section int

const (
	bloomSection section = iota
	entrySection
)

// checker checks each section of an index when that is first read, so an opening still reads only the header.
type checker struct {
	isChecked [2]atomic.Bool
	busy      chan struct{} // one slot, filled during a check; a wait for a mutex would stop virtual time
	// rebuild returns the content that the journal gives for the index. It is nil if the index is checked already.
	rebuild func() ([]byte, error)
	sums    func() []byte
	rebuilt atomic.Pointer[bytes.Reader] // replaces a damaged file
}

// writeSums needs no flush: an index whose checksums are lost is not checked.
func writeSums(fs vfs.FS, path string, header []byte, bloom, entries uint32) error {
	f, err := fs.Create(path+sumsEnding, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	le := binary.LittleEndian
	_, err = f.Write(le.AppendUint32(le.AppendUint32(slices.Clone(header[20:24]), bloom), entries))
	return errors.Join(err, f.Close())
}

// readSums returns the checksums of the sections of an index with a header, or nil if there are none.
func readSums(fs vfs.FS, path string, header []byte) []byte {
	f, err := fs.Open(path + sumsEnding)
	if err != nil {
		return nil
	}
	defer f.Close()
	b := make([]byte, sumsSize)
	if _, err := f.ReadAt(b, 0); err != nil || !bytes.Equal(b[:4], header[20:24]) { // another release has written the index since
		return nil
	}
	return b[4:]
}

// readAt reads from a section. If the section is damaged, the whole index is made again from the journal. mu is held for reading.
func (x *indexFile) readAt(in section, b []byte, off int64) error {
	if x.rebuild != nil && !x.isChecked[in].Load() {
		if err := x.check(in); err != nil {
			return err
		}
	}
	var from io.ReaderAt = x.mu.f
	if r := x.rebuilt.Load(); r != nil {
		from = r
	}
	_, err := from.ReadAt(b, off)
	return err
}

func (x *indexFile) check(in section) error {
	x.busy <- struct{}{}
	defer func() { <-x.busy }()
	if x.isChecked[in].Load() || x.rebuilt.Load() != nil {
		return nil
	}
	if isIntact, err := x.isIntact(in); err != nil {
		return err
	} else if !isIntact {
		content, err := x.rebuild()
		if err != nil {
			return fmt.Errorf("%s is damaged: %w", x.path, err)
		}
		x.rebuilt.Store(bytes.NewReader(content))
	}
	x.isChecked[in].Store(true)
	return nil
}

func (x *indexFile) isIntact(in section) (bool, error) {
	sums := x.sums()
	if sums == nil {
		return true, nil
	}
	from, size := int64(indexHeader), int64(x.bloomBytes)
	if in == entrySection {
		from, size = x.base, int64(x.n)*(indexEntry+indexOrder)
	}
	sum := crc32.New(castagnoli)
	_, err := io.CopyBuffer(sum, io.NewSectionReader(x.mu.f, from, size), make([]byte, min(max(size, 1), 1<<20)))
	return sum.Sum32() == binary.LittleEndian.Uint32(sums[4*in:]), err
}

// checkWith makes the index check its sections. All returns its entries from the journal.
func (x *indexFile) checkWith(fs vfs.FS, cycle uint32, all func() ([]Entry, error)) {
	header := x.header(cycle)
	x.busy, x.sums = make(chan struct{}, 1), func() []byte { return readSums(fs, x.path, header) }
	x.rebuild = func() ([]byte, error) {
		entries, err := all()
		if err != nil {
			return nil, err
		}
		_ = fs.Remove(x.path) // the next opening writes the index again; a file that stays is found damaged again
		memory := vfs.NewMem()
		y, err := writeIndex(memory, "index", cycle, entries, x.upto)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(y.header(cycle), header) {
			return nil, errors.Join(errors.New("the journal gives another index: restart the engine"), y.close())
		}
		content, err := io.ReadAll(io.NewSectionReader(y.mu.f, 0, y.base+int64(y.n)*(indexEntry+indexOrder)))
		return content, errors.Join(err, y.close())
	}
}
