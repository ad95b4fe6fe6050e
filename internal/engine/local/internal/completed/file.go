package completed

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/sys/durable"
)

// An index file, all numbers little-endian:
//
//	magic "pawlidx2" | cycle u32 | entries u32 | bloom bytes u32 | crc32c u32 of
//	the header with 0 here | upto u64 | least and greatest drawn id, 16 B each
//	bloom filter of the derived ids
//	entries: id (hi u64, lo u64), position u64, by id, then by position
//	order: for each, as they stand in the journal, the number of its entry, u32
//
// Upto is the record up to which the outcomes of the cycle are in it.
const (
	indexMagic  = "pawlidx2"
	indexHeader = 8 + 4*4 + 8 + 32
	indexEntry  = 24
	indexOrder  = 4
	bloomBits   = 10 // per derived id
	bloomHashes = 7
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// indexFile is an index file that is open for reading.
type indexFile struct {
	checker
	path        string
	upto        engine.Position
	n           int
	bloomBytes  int
	bloom       atomic.Pointer[[]byte] // nil until a derived id is looked up, so that opening reads no keys
	least, most engine.ID              // of the drawn ids; most is zero if there are none
	base        int64                  // offset of the entries
	// The last user closes the file: a look-up may run when the cycle goes.
	mu struct {
		sync.RWMutex
		f vfs.File
	}
}

func writeIndex(fs vfs.FS, path string, cycle uint32, all []Entry, upto engine.Position) (*indexFile, error) {
	all, order := byID(all)
	x := &indexFile{path: path, upto: upto, n: len(all)}
	drawn := sort.Search(len(all), func(i int) bool { return all[i].ID.Derived() })
	bloom := x.makeBloom(all[drawn:])
	if drawn > 0 {
		x.least, x.most = all[0].ID, all[drawn-1].ID
	}
	h, name := x.header(cycle), fs.PathBase(path)
	// The directory needs no flush, since the journal gives a lost index again.
	err := durable.Put(storefs.Dir(fs, fs.PathDir(path)), name+".tmp", name, func(f io.Writer) error {
		w := bufio.NewWriterSize(f, 256<<10)
		_, _ = w.Write(h) // the writer keeps the first error for Flush
		_, _ = w.Write(bloom)
		sum := crc32.New(castagnoli)
		return errors.Join(writeEntries(io.MultiWriter(w, sum), all, order), w.Flush(), writeSums(fs, path, h, crc32.Checksum(bloom, castagnoli), sum.Sum32()))
	})
	if err == nil {
		x.mu.f, err = fs.Open(path)
	}
	if err != nil {
		return nil, fmt.Errorf("write index %s: %w", path, err)
	}
	x.base = int64(len(h) + x.bloomBytes)
	return x, nil
}

func writeEntries(to io.Writer, all []Entry, order []uint32) error {
	w := bufio.NewWriter(to) // it keeps the first error for Flush
	var b [indexEntry]byte
	var pacer pace.Pacer
	for i, c := range all {
		pacer.Each(i)
		binary.LittleEndian.PutUint64(b[:], c.ID.Hi)
		binary.LittleEndian.PutUint64(b[8:], c.ID.Lo)
		binary.LittleEndian.PutUint64(b[16:], uint64(c.At))
		_, _ = w.Write(b[:])
	}
	for _, n := range order {
		_, _ = w.Write(binary.LittleEndian.AppendUint32(b[:0], n))
	}
	return w.Flush()
}

// byID sorts a copy by id, then by position. Order says where each has come.
func byID(all []Entry) (sorted []Entry, order []uint32) {
	from := make([]uint32, len(all))
	for i := range from {
		from[i] = uint32(i)
	}
	var pacer pace.Pacer
	compared := 0
	slices.SortFunc(from, func(i, j uint32) int {
		compared++
		pacer.Each(compared)
		return cmp.Or(all[i].ID.Compare(all[j].ID), cmp.Compare(i, j))
	})
	sorted, order = make([]Entry, len(all)), make([]uint32, len(all))
	for i, n := range from {
		pacer.Each(i)
		sorted[i], order[n] = all[n], uint32(i)
	}
	return sorted, order
}

func (x *indexFile) header(cycle uint32) []byte {
	h := append(make([]byte, 0, indexHeader), indexMagic...)
	le := binary.LittleEndian
	h = le.AppendUint32(h, cycle)
	h = le.AppendUint32(h, uint32(x.n))
	h = le.AppendUint32(h, uint32(x.bloomBytes))
	h = le.AppendUint32(h, 0)
	h = le.AppendUint64(h, uint64(x.upto))
	for _, id := range []engine.ID{x.least, x.most} {
		h = le.AppendUint64(le.AppendUint64(h, id.Hi), id.Lo)
	}
	le.PutUint32(h[20:], crc32.Checksum(h, castagnoli))
	return h
}

func openIndex(fs vfs.FS, path string, cycle uint32) (_ *indexFile, err error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open index: %w", err)
	}
	x := &indexFile{path: path}
	x.mu.f = f
	if err := x.read(cycle); err != nil {
		return nil, errors.Join(fmt.Errorf("open index %s: %w", path, err), f.Close())
	}
	return x, nil
}

var errBadIndex = errors.New("not an index of this cycle")

func (x *indexFile) read(cycle uint32) error {
	h := make([]byte, indexHeader)
	if _, err := x.mu.f.ReadAt(h, 0); err != nil {
		return err
	}
	le := binary.LittleEndian
	crc := le.Uint32(h[20:])
	le.PutUint32(h[20:], 0)
	if string(h[:8]) != indexMagic || le.Uint32(h[8:]) != cycle || crc32.Checksum(h, castagnoli) != crc {
		return errBadIndex
	}
	x.n = int(le.Uint32(h[12:]))
	x.bloomBytes = int(le.Uint32(h[16:]))
	x.upto = engine.Position(le.Uint64(h[24:]))
	x.least = engine.ID{Hi: le.Uint64(h[32:]), Lo: le.Uint64(h[40:])}
	x.most = engine.ID{Hi: le.Uint64(h[48:]), Lo: le.Uint64(h[56:])}
	x.base = int64(indexHeader + x.bloomBytes)
	st, err := x.mu.f.Stat()
	if err != nil {
		return err
	}
	if st.Size() != x.base+int64(x.n)*(indexEntry+indexOrder) {
		return errBadIndex
	}
	return nil
}

func (x *indexFile) makeBloom(derived []Entry) []byte {
	x.bloomBytes = (len(derived)*bloomBits + 7) / 8
	bloom := make([]byte, x.bloomBytes)
	for _, c := range derived {
		for i := range uint64(bloomHashes) {
			bit := x.bit(c.ID, i)
			bloom[bit/8] |= 1 << (bit % 8)
		}
	}
	x.bloom.Store(&bloom)
	return bloom
}

// bit is the i-th of an id: derived ids are hashes already.
func (x *indexFile) bit(id engine.ID, i uint64) uint64 {
	return (id.Hi + i*(id.Lo|1)) % uint64(x.bloomBytes*8)
}

// may reports whether the id can be in the file. mu is held, and the file is open.
func (x *indexFile) may(id engine.ID) (bool, error) {
	if !id.Derived() {
		return !x.most.IsZero() && id.Compare(x.least) >= 0 && id.Compare(x.most) <= 0, nil
	}
	if x.bloomBytes == 0 {
		return false, nil
	}
	bloom := x.bloom.Load()
	if bloom == nil {
		bloom = new(make([]byte, x.bloomBytes))
		if err := x.readAt(bloomSection, *bloom, indexHeader); err != nil {
			return false, fmt.Errorf("read index: %w", err)
		}
		x.bloom.Store(bloom)
	}
	for i := range uint64(bloomHashes) {
		if bit := x.bit(id, i); (*bloom)[bit/8]&(1<<(bit%8)) == 0 {
			return false, nil
		}
	}
	return true, nil
}

// find gives the newest position of an id, 0 if it is not there.
func (x *indexFile) find(id engine.ID) (at engine.Position, err error) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.mu.f == nil {
		return 0, nil // the cycle has gone
	}
	if may, err := x.may(id); !may {
		return 0, err
	}
	var b [indexEntry]byte
	// The first entry behind those of the id.
	i := sort.Search(x.n, func(i int) bool {
		if err == nil {
			err = x.readAt(entrySection, b[:], x.base+int64(i)*indexEntry)
		}
		return err != nil || decodeEntry(b[:]).ID.Compare(id) > 0
	})
	if err == nil && i > 0 {
		err = x.readAt(entrySection, b[:], x.base+int64(i-1)*indexEntry)
	}
	if err != nil {
		return 0, fmt.Errorf("read index: %w", err)
	}
	if c := decodeEntry(b[:]); i > 0 && c.ID == id {
		return c.At, nil
	}
	return 0, nil
}

func decodeEntry(b []byte) Entry {
	le := binary.LittleEndian
	return Entry{engine.ID{Hi: le.Uint64(b), Lo: le.Uint64(b[8:])}, engine.Position(le.Uint64(b[16:]))}
}

// errIndexGone: the file was closed, since its cycle is no longer kept.
var errIndexGone = errors.New("the index is gone")

// nth gives the i-th entry in the order of the journal.
func (x *indexFile) nth(i int) (Entry, error) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.mu.f == nil {
		return Entry{}, errIndexGone
	}
	var b [indexEntry]byte
	err := x.readAt(entrySection, b[:indexOrder], x.base+int64(x.n)*indexEntry+int64(i)*indexOrder)
	if err == nil {
		err = x.readAt(entrySection, b[:], x.base+int64(binary.LittleEndian.Uint32(b[:]))*indexEntry)
	}
	if err != nil {
		return Entry{}, fmt.Errorf("read index: %w", err)
	}
	return decodeEntry(b[:]), nil
}

// all reads every entry, in the order of the journal.
func (x *indexFile) all() ([]Entry, error) {
	b := make([]byte, x.n*(indexEntry+indexOrder))
	if err := x.readAt(entrySection, b, x.base); err != nil {
		return nil, fmt.Errorf("read index: %w", err)
	}
	all := make([]Entry, x.n)
	order := b[x.n*indexEntry:]
	for i := range all {
		n := int(binary.LittleEndian.Uint32(order[i*indexOrder:]))
		if n >= x.n {
			return nil, fmt.Errorf("read index: %w", errBadIndex)
		}
		all[i] = decodeEntry(b[n*indexEntry:])
	}
	return all, nil
}

func (x *indexFile) close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.mu.f == nil {
		return nil
	}
	f := x.mu.f
	x.mu.f = nil
	return f.Close()
}
