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
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/engine/shelf"
)

const (
	tableExt = ".sst"
	tableEnd = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3" // the magic number of a table of the store

	DamageAdvice = "the actors in its damaged part cannot run; put back the file from a replica or a backup of the servers, or fill an empty engine with pawl restore"
)

// checkTable checks the checksums of all blocks of a table, and closes it. Opened is false if its end cannot be read.
func checkTable(ctx context.Context, table objstorage.Readable) (opened bool, err error) {
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewReader(ctx, table, o.MakeReaderOptions())
	if err != nil {
		return false, errors.Join(err, table.Close())
	}
	return true, errors.Join(r.ValidateBlockChecksums(), r.Close())
}

// VerifyTables skips a table that has no end yet, if it was written to within the time unfinished.
func VerifyTables(ctx context.Context, dir string, unfinished time.Duration) (bytes int64, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != tableExt {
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
	opened, err := checkTable(ctx, table)
	if !opened && unfinished > 0 && time.Since(info.ModTime()) < unfinished {
		return 0, nil
	}
	return info.Size(), err
}

// VerifyShelf checks the checksums of the tables of the store on a shelf. A keeper may run meanwhile. If ctx ends,
// the error is its cause.
func VerifyShelf(ctx context.Context, s shelf.Shelf, files []shelf.File) error {
	for _, f := range files {
		if filepath.Ext(f.Name) != tableExt {
			continue
		}
		content, err := readWhole(ctx, s, f)
		if err != nil {
			return errors.Join(context.Cause(ctx), err)
		}
		// A table gets its last bytes when it is complete. One that lacks them is being written or was deleted.
		if int64(len(content)) < f.Size || !bytes.HasSuffix(content, []byte(tableEnd)) {
			continue
		}
		table, err := sstable.NewSimpleReadable(vfs.NewMemFile(content))
		if err == nil {
			_, err = checkTable(context.WithoutCancel(ctx), table)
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
