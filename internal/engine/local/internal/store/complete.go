package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// This file checks that a store has all files that its manifest names, each with its whole size. Pebble checks that only for tables.

// isMissing names both causes, since Pebble reads a damaged manifest up to the damage, and then asks for files that were deleted long ago.
const isMissing = "it is missing, or the MANIFEST that names it has lost its end"

// CheckBlobFiles returns a *storefs.Damage if a blob file of an open store is missing or has another size.
func CheckBlobFiles(db *pebble.DB, files vfs.FS, dir string) error {
	for f := range db.DebugCurrentVersion().BlobFiles.All() {
		path := files.PathJoin(dir, f.Physical.FileNum.String()+storefs.BlobExt)
		damage := &storefs.Damage{Path: path, Cause: isMissing, Size: f.Physical.Size}
		switch info, err := files.Stat(path); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case uint64(info.Size()) == f.Physical.Size:
			continue
		default:
			damage.Cause = fmt.Sprintf("it has %d bytes in place of %d", info.Size(), f.Physical.Size)
		}
		if now, _ := db.DebugCurrentVersion().BlobFiles.Lookup(f.FileID); now == f.Physical.FileNum { // else a compaction has removed the file
			return damage
		}
	}
	return nil
}

// checkMarker returns a *storefs.Damage if a directory has tables, and no marker that names their manifest. Pebble would begin an
// empty store there, and delete the tables.
func checkMarker(files vfs.FS, dir string) error {
	const marker = "marker.manifest."
	names, _ := files.List(dir) // a new store has no directory
	hasTables := slices.ContainsFunc(names, func(name string) bool { return path.Ext(name) == storefs.TableExt })
	if hasTables && !slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, marker) }) {
		return &storefs.Damage{Path: files.PathJoin(dir, marker+"*.MANIFEST-*"), Cause: "it is missing"}
	}
	return nil
}

// nameMissingTable turns Pebble's error for a table that is missing or short into a *storefs.Damage. It returns other errors as they are.
func nameMissingTable(err error, files vfs.FS, dir string) error {
	var level int
	var number string // the error has no type, and begins as in "L6: 000012: "
	if n, _ := fmt.Sscanf(err.Error(), "L%d: %s", &level, &number); n < 2 {
		return err
	}
	damage := &storefs.Damage{Path: files.PathJoin(dir, strings.TrimSuffix(number, ":")+storefs.TableExt)}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		damage.Cause = isMissing
	case strings.Contains(err.Error(), "object size mismatch"):
		damage.Cause = "it has another size than the manifest says"
	default:
		return err
	}
	return damage
}

// OpenToRead opens a store that no engine has open, and checks that it is complete. It changes no file.
func OpenToRead(files vfs.FS, dir string, logger pebble.Logger) (*pebble.DB, error) {
	if err := checkMarker(files, dir); err != nil {
		return nil, err
	}
	quiet := &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}} // the read returns the error
	db, err := pebble.Open(dir, &pebble.Options{FS: files, ReadOnly: true, Logger: logger, EventListener: quiet})
	if err != nil {
		return nil, nameMissingTable(err, files, dir)
	}
	if err := CheckBlobFiles(db, files, dir); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// listing has the files of a store that another process may have open.
type listing struct {
	dir   string
	sizes map[string]int64                    // by the name in dir
	open  func(name string) (vfs.File, error) // its error matches fs.ErrNotExist if the file is gone
}

// A running engine adds and removes files during each look. So a fault counts only if it is the same in several listings in a row.
const sameFaults, mostListings = 3, 20

// listComplete returns a listing that has all files of its manifest, and the names of those files.
func listComplete(list func() (listing, error)) (l listing, names []string, err error) {
	var last string
	for looks, same := 0, 0; looks < mostListings; looks++ {
		if l, err = list(); err != nil {
			return l, nil, err
		}
		if names, err = l.liveFiles(); err == nil {
			return l, names, nil
		}
		if same++; err.Error() != last {
			last, same = err.Error(), 1
		}
		if same == sameFaults {
			return l, nil, err
		}
	}
	return l, nil, errors.New("the files of the state change too quickly for a check: try again")
}

// liveFiles returns the tables and the blob files that the manifest names. It opens a copy in memory, which has only their sizes.
func (l listing) liveFiles() (names []string, _ error) {
	files := sizedFS{vfs.NewMem(), l.sizes}
	for name := range l.sizes {
		if err := l.copyTo(files, name); err != nil {
			return nil, err
		}
	}
	db, err := OpenToRead(files, l.dir, silent{})
	switch {
	case storefs.DamageIn(err) != nil:
		return nil, err
	case len(l.sizes) == 0, errors.Is(err, pebble.ErrDBDoesNotExist): // no engine has opened the directory yet
		return nil, nil
	case err != nil:
		return nil, &storefs.Damage{Path: files.PathJoin(l.dir, "MANIFEST-* or OPTIONS-*"), Cause: err.Error()}
	}
	levels, err := db.SSTables()
	for _, t := range slices.Concat(levels...) {
		names = append(names, t.BackingSSTNum.String()+storefs.TableExt)
	}
	for f := range db.DebugCurrentVersion().BlobFiles.All() {
		names = append(names, f.Physical.FileNum.String()+storefs.BlobExt)
	}
	slices.Sort(names)
	return slices.Compact(names), errors.Join(err, db.Close())
}

// copyTo makes a file in memory. It stays empty unless an opening reads it.
func (l listing) copyTo(files vfs.FS, name string) error {
	if err := files.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	to, err := files.Create(files.PathJoin(l.dir, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if isRead := strings.HasPrefix(name, "MANIFEST-") || strings.HasPrefix(name, "OPTIONS-"); !isRead {
		return to.Close()
	}
	from, err := l.open(name)
	if err == nil {
		_, err = io.Copy(to, io.LimitReader(from, l.sizes[name]))
		err = errors.Join(err, from.Close())
	}
	return errors.Join(err, to.Close())
}

// sizedFS reports the sizes of a listing.
type sizedFS struct {
	vfs.FS
	sizes map[string]int64
}

// Stat implements vfs.FS.
func (s sizedFS) Stat(name string) (vfs.FileInfo, error) {
	info, err := s.FS.Stat(name)
	if size, isListed := s.sizes[s.PathBase(name)]; isListed && err == nil {
		info = sizedInfo{info, size}
	}
	return info, err
}

type sizedInfo struct {
	vfs.FileInfo
	size int64
}

func (i sizedInfo) Size() int64 { return i.size }

// silent is the logger of a store whose calls return their errors.
type silent struct{}

func (silent) Infof(string, ...any)  {}
func (silent) Errorf(string, ...any) {}
func (silent) Fatalf(string, ...any) {}
