package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/blob"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/engine/shelf"
)

// DamageAdvice says what to do about a damaged file of a store on a shelf.
const DamageAdvice = "the actors in its damaged part cannot run; put back the file from a replica or a backup of the servers, or fill an empty engine with pawl restore"

// fileKind is a kind of file of the store that has checksums.
type fileKind struct {
	end string // the magic number with which a complete file ends
	// check checks the checksums of all blocks of a file, and closes it. Opened is false if its end cannot be read.
	check func(context.Context, objstorage.Readable) (opened bool, err error)
}

// fileKinds has these kinds by their extensions.
var fileKinds = map[string]fileKind{
	".sst":  {"\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3", checkTable},
	".blob": {"\xf0\x9f\xaa\xb3\xf0\x9f\xa6\x80", checkBlobFile},
}

func checkTable(ctx context.Context, table objstorage.Readable) (opened bool, err error) {
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewReader(ctx, table, o.MakeReaderOptions())
	if err != nil {
		return false, errors.Join(err, table.Close())
	}
	return true, errors.Join(r.ValidateBlockChecksums(), r.Close())
}

// The index block of a blob file has a header, and a column with the offset of each block and the end of the last block.
const blobIndexHeader, blobOffsetsColumn = 4, 1

// checkBlobFile reads the index itself, since Pebble offers only a hexadecimal dump of all blocks.
func checkBlobFile(ctx context.Context, file objstorage.Readable) (opened bool, err error) {
	r, err := blob.NewFileReader(ctx, file, blob.FileReaderOptions{})
	if err != nil {
		return false, errors.Join(err, file.Close())
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	index, err := r.ReadIndexBlock(ctx, block.NoReadEnv, nil)
	if err != nil {
		return true, err
	}
	defer index.Release()
	columns := colblk.DecodeBlock(index.BlockData(), blobIndexHeader)
	offsets := colblk.DecodeColumn(&columns, blobOffsetsColumn, columns.Rows()+1, colblk.DataTypeUint, colblk.DecodeUnsafeUints)
	for i := range columns.Rows() {
		values, err := r.ReadValueBlock(ctx, block.NoReadEnv, nil, block.Handle{Offset: offsets.At(i), Length: offsets.At(i+1) - offsets.At(i) - block.TrailerLen})
		if err != nil {
			return true, err
		}
		values.Release()
	}
	return true, nil
}

// VerifyTables checks the tables and the blob files in a directory. It skips a file that has no end yet, if it was written to within the time unfinished.
func VerifyTables(ctx context.Context, dir string, unfinished time.Duration) (bytes int64, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	for _, entry := range entries {
		if _, hasChecksums := fileKinds[filepath.Ext(entry.Name())]; !hasChecksums {
			continue
		}
		if ctx.Err() != nil {
			return bytes, context.Cause(ctx)
		}
		path := filepath.Join(dir, entry.Name())
		n, err := verifyFile(ctx, path, unfinished)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a compaction has removed it
			return bytes, fmt.Errorf("%s is damaged: %w", path, err)
		}
		bytes += n
	}
	return bytes, nil
}

func verifyFile(ctx context.Context, path string, unfinished time.Duration) (int64, error) {
	f, err := vfs.Default.Open(path)
	if err != nil {
		return 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return 0, errors.Join(err, f.Close())
	}
	table, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return 0, errors.Join(err, f.Close())
	}
	opened, err := fileKinds[filepath.Ext(path)].check(ctx, table)
	if !opened && unfinished > 0 && time.Since(info.ModTime()) < unfinished {
		return 0, nil
	}
	return info.Size(), err
}

// VerifyShelf checks the checksums of the files of the store on a shelf. A keeper may run meanwhile. If ctx ends,
// the error is its cause.
func VerifyShelf(ctx context.Context, s shelf.Shelf, files []shelf.File) error {
	for _, f := range files {
		kind, hasChecksums := fileKinds[filepath.Ext(f.Name)]
		if !hasChecksums {
			continue
		}
		content, err := readWhole(ctx, s, f)
		if err != nil {
			return errors.Join(context.Cause(ctx), err)
		}
		// A file gets its last bytes when it is complete. One that lacks them is being written or was deleted.
		if int64(len(content)) < f.Size || !bytes.HasSuffix(content, []byte(kind.end)) {
			continue
		}
		table, err := sstable.NewSimpleReadable(vfs.NewMemFile(content))
		if err == nil {
			_, err = kind.check(context.WithoutCancel(ctx), table)
		}
		if err != nil {
			return fmt.Errorf("file %s of the saved state (id %s) is damaged: %s (%w)", f.Name, f.ID, DamageAdvice, err)
		}
	}
	return nil
}

func readWhole(ctx context.Context, s shelf.Shelf, f shelf.File) ([]byte, error) {
	content := make([]byte, 0, f.Size)
	for int64(len(content)) < f.Size {
		p, err := s.Read(ctx, f.ID, int64(len(content)), min(4<<20, int(f.Size)-len(content)))
		if err != nil || len(p) == 0 {
			return content, err
		}
		content = append(content, p...)
	}
	return content, nil
}
