package store

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/queue"
)

// A copy of the data directory of a running engine is made file by file, so its journal may
// be older than its store, and its store may lack files. So two earlier states lie beside the
// store, which do not change. They share its files. A copying that takes less time than lies
// between them has one that is whole and that its journal reaches, and opening continues from
// there:
//
//	DIR/state-earlier/MARKER/   as of the checkpoint of that record, 16 hexadecimal digits
//	DIR/state-unusable/         the state that an earlier one has replaced
const (
	EarlierName  = "state-earlier"
	UnusableName = "state-unusable"
	keptEarlier  = 2
)

// Earlier knows the earlier states. Only the goroutine that makes checkpoints uses it.
type Earlier struct {
	fs      vfs.FS
	dir     string
	Markers []engine.Position // name the states that exist, the oldest first
	bytes   int64             // is the size of the journal since the newest state
	made    time.Time         // is when the newest state was made; zero if that is not known
}

// FindEarlierStates lists the earlier states of a data directory.
func FindEarlierStates(files vfs.FS, dir string) *Earlier {
	x := &Earlier{fs: files, dir: files.PathJoin(dir, EarlierName)}
	names, _ := files.List(x.dir) // if there are none yet
	for _, name := range names {
		if m, err := strconv.ParseUint(name, 16, 64); err == nil && len(name) == 16 {
			x.Markers = append(x.Markers, engine.Position(m))
		}
	}
	slices.Sort(x.Markers)
	return x
}

// Path returns the directory of the state with a marker.
func (x *Earlier) Path(marker engine.Position) string {
	return x.fs.PathJoin(x.dir, fmt.Sprintf("%016x", uint64(marker)))
}

// Keep keeps the state of a checkpoint that has just been made, if it is time: there is one
// for each third of the journal's retention. Bytes is the size of the journal since the last checkpoint.
func (x *Earlier) Keep(db *pebble.DB, marker engine.Position, bytes int64, now time.Time, retain time.Duration, retainBytes int64) error {
	x.bytes += bytes
	if len(x.Markers) > 0 && (slices.Contains(x.Markers, marker) || x.bytes < retainBytes/3 && now.Sub(x.made) < retain/3) {
		return nil
	}
	if err := x.make(db, marker); err != nil {
		return fmt.Errorf("keep the state for copies: %w", err)
	}
	x.bytes, x.made = 0, now
	x.Markers = append(x.Markers, marker)
	for len(x.Markers) > keptEarlier {
		if err := x.fs.RemoveAll(x.Path(x.Markers[0])); err != nil {
			return fmt.Errorf("remove an earlier state: %w", err)
		}
		x.Markers = x.Markers[1:]
	}
	return nil
}

// make makes one under another name first, so that it is whole under its own.
func (x *Earlier) make(db *pebble.DB, marker engine.Position) error {
	path := x.Path(marker)
	if err := x.fs.RemoveAll(path + ".new"); err != nil {
		return err
	}
	err := db.Checkpoint(path + ".new")
	if err == nil {
		err = x.fs.Rename(path+".new", path)
	}
	if err != nil {
		return errors.Join(err, x.fs.RemoveAll(path+".new"))
	}
	return nil
}

// Oldest is the first cycle of the journal that an earlier state needs.
func (x *Earlier) Oldest(marker engine.Position) uint32 {
	if len(x.Markers) > 0 {
		marker = min(marker, x.Markers[0])
	}
	return queue.Index(marker).Cycle()
}

// RemoveAll removes all earlier states.
func (x *Earlier) RemoveAll() error {
	for ; len(x.Markers) > 0; x.Markers = x.Markers[1:] {
		if err := x.fs.RemoveAll(x.Path(x.Markers[0])); err != nil {
			return err
		}
	}
	return nil
}
