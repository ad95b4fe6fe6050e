package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/blob"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// DamageAdvice says what to do about a damaged file of a store on a shelf.
const DamageAdvice = "put back the file from a replica or a backup of the servers and restart the leader, or fill an empty engine with pawl restore"

// checkFile checks the checksums of all blocks of a table or a blob file, and closes the file.
func checkFile(ctx context.Context, name string, f vfs.File) error {
	file, err := sstable.NewSimpleReadable(f)
	switch {
	case err != nil:
		return errors.Join(err, f.Close())
	case filepath.Ext(name) == storefs.BlobExt:
		return checkBlobFile(ctx, file)
	}
	return checkTable(ctx, file)
}

func checkTable(ctx context.Context, table objstorage.Readable) error {
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewReader(ctx, table, o.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, table.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}

// The index block of a blob file has a header, and a column with the offset of each block and the end of the last block.
const blobIndexHeader, blobOffsetsColumn = 4, 1

// checkBlobFile reads the index itself, since Pebble offers only a hexadecimal dump of all blocks.
func checkBlobFile(ctx context.Context, file objstorage.Readable) (err error) {
	r, err := blob.NewFileReader(ctx, file, blob.FileReaderOptions{})
	if err != nil {
		return errors.Join(err, file.Close())
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	index, err := r.ReadIndexBlock(ctx, block.NoReadEnv, nil)
	if err != nil {
		return err
	}
	defer index.Release()
	columns := colblk.DecodeBlock(index.BlockData(), blobIndexHeader)
	offsets := colblk.DecodeColumn(&columns, blobOffsetsColumn, columns.Rows()+1, colblk.DataTypeUint, colblk.DecodeUnsafeUints)
	for i := range columns.Rows() {
		values, err := r.ReadValueBlock(ctx, block.NoReadEnv, nil, block.Handle{Offset: offsets.At(i), Length: offsets.At(i+1) - offsets.At(i) - block.TrailerLen})
		if err != nil {
			return err
		}
		values.Release()
	}
	return nil
}

// verify checks that a store has all files that its manifest names, and their checksums. It returns their size.
func verify(ctx context.Context, list func() (listing, error)) (bytes int64, _ error) {
	l, names, err := listComplete(list)
	if err != nil {
		return 0, err
	}
	for _, name := range names {
		if ctx.Err() != nil {
			return bytes, context.Cause(ctx)
		}
		f, err := l.open(name)
		if errors.Is(err, fs.ErrNotExist) { // a compaction has removed the file
			continue
		} else if err != nil {
			return bytes, err
		}
		if err := checkFile(context.WithoutCancel(ctx), name, f); err != nil {
			return bytes, &storefs.Damage{Path: filepath.Join(l.dir, name), Cause: err.Error()}
		}
		bytes += l.sizes[name]
	}
	return bytes, nil
}

// VerifyDirectory checks the store in a directory. An engine may run meanwhile. Damage is reported as a *storefs.Damage.
func VerifyDirectory(ctx context.Context, dir string) (bytes int64, _ error) {
	return verify(ctx, func() (listing, error) {
		l := listing{dir, map[string]int64{}, func(name string) (vfs.File, error) { return vfs.Default.Open(filepath.Join(dir, name)) }}
		entries, err := os.ReadDir(dir)
		for _, entry := range entries {
			if info, err := entry.Info(); err == nil { // else a compaction has removed the file
				l.sizes[entry.Name()] = info.Size()
			}
		}
		return l, err
	})
}

// VerifyShelf checks the store on a shelf. A leader may run meanwhile. If ctx ends, the error is its cause.
func VerifyShelf(ctx context.Context, s shelf.Shelf) error {
	const dir = "/state"
	_, err := verify(ctx, func() (listing, error) {
		files, err := s.Files(ctx)
		byName := map[string]shelf.File{}
		l := listing{dir, map[string]int64{}, func(name string) (vfs.File, error) { return readWhole(ctx, s, byName[name]) }}
		for _, f := range files {
			if name, isOfStore := strings.CutPrefix(f.Name, dir+"/"); isOfStore {
				l.sizes[name], byName[name] = f.Size, f
			}
		}
		return l, err
	})
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	} else if storefs.DamageIn(err) != nil {
		return fmt.Errorf("%w; %s", err, DamageAdvice)
	}
	return err
}

// readWhole returns a copy of a file in memory. Its error matches fs.ErrNotExist if the file has been deleted since it was listed.
func readWhole(ctx context.Context, s shelf.Shelf, f shelf.File) (vfs.File, error) {
	content := make([]byte, 0, f.Size)
	for int64(len(content)) < f.Size {
		p, err := s.Read(ctx, f.ID, int64(len(content)), min(4<<20, int(f.Size)-len(content)))
		if err != nil {
			return nil, err
		}
		if len(p) == 0 {
			if files, err := s.Files(ctx); err != nil || !slices.Contains(files, f) {
				return nil, cmp.Or(err, fs.ErrNotExist)
			}
			return nil, &storefs.Damage{Path: f.Name, Cause: shelf.ErrHole.Error()}
		}
		content = append(content, p...)
	}
	return vfs.NewMemFile(content), nil
}
