package store

import (
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// Loss is the data that a damaged file makes unreadable.
type Loss struct {
	// Entries lists the entries of the ledger whose values are lost in a blob file.
	Entries []engine.Key
	// IsTable is true for a table. The keys of a damaged block cannot be read, so First and Last are the bounds of the whole table.
	IsTable     bool
	First, Last []byte
}

// LossIn returns the loss in a file, or nil if the file is intact again, is no longer needed, or is damaged only in deleted values.
func (s *Store) LossIn(ctx context.Context, file string) (*Loss, error) {
	name := s.Files().PathBase(file)
	if path.Ext(name) == storefs.BlobExt {
		return s.lossInBlobFile(ctx, name)
	}
	levels, err := s.DB.SSTables()
	for _, tables := range levels {
		for _, t := range tables {
			if t.BackingSSTNum.String()+storefs.TableExt != name {
				continue
			}
			f, err := s.Files().Open(file)
			if isDamaged := errors.Is(err, fs.ErrNotExist) || err == nil && checkFile(ctx, name, f) != nil; !isDamaged {
				return nil, err
			}
			return &Loss{IsTable: true, First: t.Smallest.UserKey, Last: t.Largest.UserKey}, nil
		}
	}
	return nil, err
}

// lossInBlobFile reads all keys of the value log, and the values that are in one file.
func (s *Store) lossInBlobFile(ctx context.Context, name string) (*Loss, error) {
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.Values}, UpperBound: []byte{keys.Values + 1}})
	if err != nil {
		return nil, ReadFailed(err)
	}
	var fileID uint64
	for f := range s.DB.DebugCurrentVersion().BlobFiles.All() {
		if f.Physical.FileNum.String()+storefs.BlobExt == name {
			fileID = uint64(f.FileID)
		}
	}
	var loss Loss
	for ok := fileID != 0 && it.First(); ok && err == nil; ok = it.Next() {
		if where := it.LazyValue().Fetcher; where != nil && uint64(where.BlobFileID) == fileID {
			if _, err = follow(it, it.Key()); storefs.DamageIn(err) != nil {
				loss.Entries, err = append(loss.Entries, entryOf(it.Key())), nil
			}
		}
		err = errors.Join(err, context.Cause(ctx))
	}
	if err = errors.Join(err, ReadFailed(it.Close())); err != nil || loss.Entries == nil {
		return nil, err
	}
	return &loss, nil
}
