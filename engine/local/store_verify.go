package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// VerifyState checks every block of the tables of the state in a data directory, also while its engine
// runs. It returns the number of bytes that it has checked.
func VerifyState(ctx context.Context, dir string) (int64, error) {
	return verifyTables(ctx, filepath.Join(dir, "state"), time.Minute)
}

// verifyTables skips a table that has no end yet, if it was written to within the time unfinished.
func verifyTables(ctx context.Context, dir string, unfinished time.Duration) (bytes int64, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	options := &pebble.Options{}
	options.EnsureDefaults()
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".sst" {
			continue
		}
		if ctx.Err() != nil {
			return bytes, context.Cause(ctx)
		}
		path := filepath.Join(dir, entry.Name())
		n, err := verifyTable(ctx, path, options.MakeReaderOptions(), unfinished)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a compaction has removed it
			return bytes, fmt.Errorf("%s is damaged: %w", path, err)
		}
		bytes += n
	}
	return bytes, nil
}

func verifyTable(ctx context.Context, path string, o sstable.ReaderOptions, unfinished time.Duration) (int64, error) {
	f, err := vfs.Default.Open(path)
	if err != nil {
		return 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return 0, errors.Join(err, f.Close())
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return 0, errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(ctx, readable, o)
	if err != nil {
		if unfinished > 0 && time.Since(info.ModTime()) < unfinished {
			err = nil
		}
		return 0, errors.Join(err, readable.Close())
	}
	return info.Size(), errors.Join(r.ValidateBlockChecksums(), r.Close())
}
