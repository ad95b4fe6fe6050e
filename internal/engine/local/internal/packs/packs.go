// Package packs keeps the chunks of large values in files that are only appended to, so that a chunk is written once and passes
// neither the journal nor the store (decision 257). It serves an engine whose files are as safe as its journal.
//
// A pack has nothing but frames. The ledger has the [Place] of each, so only the engine knows which frames are in use. It moves those
// out of a pack that is mostly unused, and then removes the pack.
package packs

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// packBytes is the size at which a pack ends. Values that are written together mostly lapse together, so a pack is usually removed whole.
const packBytes = 16 << 20

const dir = "/values"

// Pack names a pack. Later packs mostly have higher numbers.
type Pack uint64

// Path returns the name of the file.
func (p Pack) Path() string { return fmt.Sprintf("%s/%016x%s", dir, uint64(p), shelf.PackExt) }

// Place says where a frame is.
type Place struct {
	Pack         Pack
	Offset, Size uint32
	sum          uint32
}

// placeMark begins an encoded Place, and no frame of Zstandard.
const placeMark, placeBytes = 1, 1 + 8 + 3*4

// Encode returns the stored form.
func (p Place) Encode() []byte {
	b := binary.BigEndian.AppendUint64(append(make([]byte, 0, placeBytes), placeMark), uint64(p.Pack))
	for _, n := range [...]uint32{p.Offset, p.Size, p.sum} {
		b = binary.BigEndian.AppendUint32(b, n)
	}
	return b
}

// PlaceIn decodes the entry of a chunk. It reports false if the entry is the frame itself.
func PlaceIn(entry []byte) (Place, bool) {
	if len(entry) != placeBytes || entry[0] != placeMark {
		return Place{}, false
	}
	number := func(i int) uint32 { return binary.BigEndian.Uint32(entry[9+4*i:]) }
	return Place{Pack(binary.BigEndian.Uint64(entry[1:])), number(0), number(1), number(2)}, true
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Packs has the packs of one tenure. It is safe for concurrent use.
type Packs struct {
	files vfs.FS
	draw  func() Pack

	appending chan struct{} // one slot, which guards open and size. An append may wait for the shelf, and a wait for a mutex stops virtual time
	open      vfs.File      // nil if the next append begins a pack
	size      uint32

	mu      sync.Mutex
	newest  Pack         // the pack that is open; 0 for none
	users   map[Pack]int // the reads, and the appends whose places are not on record yet
	backups int
}

// New returns the packs among some files. Draw returns a number that no pack has had.
func New(files vfs.FS, draw func() Pack) *Packs {
	return &Packs{files: files, draw: draw, appending: make(chan struct{}, 1), users: map[Pack]int{}}
}

// Append writes a frame to the shelf, and then calls record with its place. Concurrent calls share a write.
func (x *Packs) Append(frame []byte, record func(Place) error) error {
	x.appending <- struct{}{}
	f, place, err := x.write(frame)
	<-x.appending
	if f != nil {
		defer x.leave(place.Pack)
	}
	if err == nil {
		err = f.Sync()
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", place.Pack.Path(), err)
	}
	place.sum = crc32.Checksum(frame, castagnoli)
	return record(place)
}

// write returns no file if it has not become a user of a pack.
func (x *Packs) write(frame []byte) (_ vfs.File, place Place, err error) {
	x.mu.Lock()
	if x.newest == 0 || x.size >= packBytes {
		place.Pack, x.newest, x.size = x.draw(), 0, 0
		if x.open, err = x.files.Create(place.Pack.Path(), vfs.WriteCategoryUnspecified); err != nil {
			x.mu.Unlock()
			return nil, place, err
		}
		x.newest = place.Pack
	}
	place = Place{Pack: x.newest, Offset: x.size, Size: uint32(len(frame))}
	x.users[place.Pack]++
	x.mu.Unlock()
	x.size += place.Size
	_, err = x.open.Write(frame)
	return x.open, place, err
}

func (x *Packs) leave(p Pack) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.users[p]--; x.users[p] == 0 {
		delete(x.users, p)
	}
}

// Read returns a frame. The error is a *storefs.Damage if the pack lacks it, as it does once the frame has moved to another pack.
func (x *Packs) Read(p Place) ([]byte, error) {
	x.mu.Lock()
	x.users[p.Pack]++
	x.mu.Unlock()
	defer x.leave(p.Pack)
	f, err := x.files.Open(p.Pack.Path())
	frame := make([]byte, p.Size)
	if err == nil {
		_, err = f.ReadAt(frame, int64(p.Offset))
		err = errors.Join(err, f.Close())
	}
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, io.EOF), errors.Is(err, shelf.ErrHole):
		return nil, &storefs.Damage{Path: p.Pack.Path(), Cause: shelf.ErrHole.Error()}
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", p.Pack.Path(), err)
	case crc32.Checksum(frame, castagnoli) != p.sum:
		return nil, &storefs.Damage{Path: p.Pack.Path(), Cause: "a chunk has a wrong checksum"}
	}
	return frame, nil
}

// Has reports whether a pack reaches to the end of a frame. It reads nothing.
func (x *Packs) Has(p Place) bool { return x.Size(p.Pack) >= int64(p.Offset)+int64(p.Size) }

// Size returns the size of a pack, or 0 if there is none.
func (x *Packs) Size(p Pack) int64 {
	info, err := x.files.Stat(p.Path())
	if err != nil {
		return 0
	}
	return info.Size()
}

// List returns all packs, the oldest first.
func (x *Packs) List() (all []Pack, _ error) {
	names, err := x.files.List(dir)
	for _, name := range names {
		if n, err := strconv.ParseUint(strings.TrimSuffix(path.Base(name), shelf.PackExt), 16, 64); err == nil {
			all = append(all, Pack(n))
		}
	}
	slices.Sort(all)
	return all, err
}

// IsOpen reports whether a pack takes the next frame.
func (x *Packs) IsOpen(p Pack) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.newest == p
}

// Seal lets a pack take no further frame. It reports whether the pack is idle, so that the places of all its frames are on record.
func (x *Packs) Seal(p Pack) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.newest == p {
		x.newest = 0
	}
	return x.users[p] == 0
}

// Remove removes a sealed pack, and reports false if a read or a backup may need it.
func (x *Packs) Remove(p Pack) (bool, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.users[p] > 0 || x.backups > 0 {
		return false, nil
	}
	return true, x.files.Remove(p.Path())
}

// KeepAll lets no pack be removed until its result is called.
func (x *Packs) KeepAll() (end func()) {
	add := func(n int) {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.backups += n
	}
	add(1)
	return func() { add(-1) }
}
